/**
 * The simulated users: they propose operations to any node that accepts them, repeat some, read through any node, and
 * check the results. A read must include every entry that was committed before it was issued. Its index proves that.
 */
import { must } from '../base/errors/assert.ts';
import { drawChance, drawInteger, type Random } from '../base/random/random.ts';
import type { ReadResults } from '../consensus/engine.ts';
import { packPayloads } from '../consensus/raft/entries.ts';
import type { ReadResponse } from '../consensus/raft/messages.ts';
import { sealOpening } from '../consensus/state-machine/envelope.ts';
import { noteAction, repeat, type Action } from './actions.ts';
import { watchDeferred } from './checks/delay-checks.ts';
import { findRecord } from './checks/history.ts';
import { demand } from './checks/violation.ts';
import { digestBytes } from './digest.ts';
import { lastWrittenIndex } from './disk/disk.ts';
import { countFault } from './faults.ts';
import { clientOf, type SimulatedNode } from './simulated-node.ts';
import { deliver, deliverRead } from './inputs.ts';
import { writeProposal } from './proposal.ts';
import { happened, log, type World } from './world.ts';

/** The session as a client of the cluster keeps it: see `Envelope`. */
interface SimulatedSession {
  readonly id: string;
  sequence: number;
  /** How many entries were proposed since the session was last opened. The opening entry may get lost. */
  sinceOpened: number;
}

interface Write {
  readonly session: SimulatedSession;
  readonly sequence: number;
  readonly operation: number;
  readonly requestId: string | undefined;
  readonly bytes: Uint8Array;
}

interface Read {
  readonly position: number;
  readonly instanceId: number;
  /** The commit index and the latest proposal when the read was issued. */
  readonly committed: number;
  readonly proposals: number;
}

export interface Clients {
  /** Each proposal is one attempt at an operation. */
  proposals: number;
  operations: number;
  reads: number;
  readonly sessions: readonly SimulatedSession[];
  /** The latest writes, which may be repeated. */
  readonly recent: Write[];
  /** For each open proposal, the position and incarnation of the node that accepted it. */
  readonly unanswered: Map<number, { readonly position: number; readonly instanceId: number }>;
  /** The proposals that were marked as deferrable. */
  readonly deferrable: Set<number>;
  /** By id, the reads that wait for their node, and those that wait for its store to apply `index`. */
  readonly reading: Map<number, Read>;
  readonly confirmed: Map<number, Read & { readonly index: number }>;
  readonly acknowledged: Set<number>;
  readsConfirmed: number;
  stopped: boolean;
}

/** How often a read goes to a node that believes it leads. If it is mistaken, it must not confirm the read. */
const LEADER_READ_RATE = 0.5;
/** How often the host asks a node to flush its commits before a read, as `waitForHealthy()` does. */
const FLUSH_RATE = 0.02;
const STALE_ADMISSION_RATE = 0.03;
/**
 * Clients wait while the leader has more uncommitted entries than this, so that they never offer more than the cluster
 * can handle.
 */
const MAXIMUM_BACKLOG = 60;
const SESSIONS = 2;
const OPENED_EVERY = 20;
/** How many writes of a session can still be repeated. Older ones are forgotten. */
const RECENT_WRITES = 4;
const REQUEST_ID_RATE = 0.02;

export function createClients(): Clients {
  const sessions = Array.from({ length: SESSIONS }, (_, position) => ({
    id: String.fromCharCode(position + 1).repeat(16),
    sequence: 0,
    sinceOpened: OPENED_EVERY,
  }));
  return {
    proposals: 0,
    operations: 0,
    reads: 0,
    sessions,
    recent: [],
    unanswered: new Map(),
    deferrable: new Set(),
    reading: new Map(),
    confirmed: new Map(),
    acknowledged: new Set(),
    readsConfirmed: 0,
    stopped: false,
  };
}

/** For proposals that no client makes. */
export function nextNumbers(clients: Clients): { attempt: number; operation: number } {
  clients.proposals += 1;
  clients.operations += 1;
  return { attempt: clients.proposals, operation: clients.operations };
}

export function startClients(world: World, clients: Clients): void {
  repeat(world, 'writer', world.plan.proposalIntervalMs, (action) => {
    if (!clients.stopped) propose(world, clients, action);
    return !clients.stopped;
  });
  if (world.plan.readIntervalMs === 0) return;
  repeat(world, 'reader', world.plan.readIntervalMs, (action) => {
    if (!clients.stopped) read(world, clients, action);
    return !clients.stopped;
  });
}

/** After the faults have ended, no operation may have to wait for a slow writer. */
export function startLastWriter(world: World, clients: Clients): void {
  repeat(world, 'lastWriter', world.plan.electionTimeoutMs / 4, (action) => {
    if (!clients.stopped) propose(world, clients, action);
    return !clients.stopped;
  });
}

function propose(world: World, clients: Clients, action: Action): void {
  const { random } = action;
  const { plan, history } = world;
  const admitting = world.nodes.filter((node) => (node.leadership?.admission ?? null) !== null);
  const node = admitting[drawInteger(random, 0, Math.max(1, admitting.length))];
  const stale = drawChance(random, STALE_ADMISSION_RATE);
  if (node === undefined || lastWrittenIndex(node.disk) - history.committed.length > MAXIMUM_BACKLOG) return;
  const open = must(node.leadership?.admission, 'an admission');
  const admission = stale ? open - 1 : open;
  const isDeferrable = drawChance(random, plan.deferrableRate);
  const payloads: Uint8Array[] = [];
  for (let count = drawInteger(random, 1, plan.maxProposalEntries + 1); count > 0; count -= 1) {
    const write = drawWrite(world, clients, random);
    clients.proposals += 1;
    if (isDeferrable) clients.deferrable.add(clients.proposals);
    if (stale) history.forbiddenProposals.add(clients.proposals);
    else clients.unanswered.set(clients.proposals, { position: node.position, instanceId: node.instanceId });
    payloads.push(...attempt(world, write, clients.proposals));
  }
  happened(world, 'propose', node.position, clients.proposals);
  noteAction(world, action, () => `${payloads.length} entries are proposed to node ${node.member.id}`);
  log(world, () => `client proposes up to ${clients.proposals} to node ${node.member.id} under ${admission}`);
  deliver(world, node, (raft) => {
    if (isDeferrable && world.checksProgress) watchDeferred(world, node, raft.state, admission);
    raft.receiveFromClient(
      { kind: 'propose', admission, payloads: packPayloads(payloads), isDeferrable },
      clientOf(node),
    );
  });
}

function drawWrite(world: World, clients: Clients, random: Random): Write {
  const again = drawChance(random, world.plan.retryRate);
  const known = clients.recent[drawInteger(random, 0, Math.max(1, clients.recent.length))];
  if (!again || known === undefined) return newWrite(world, clients, random);
  countFault(world.faults, 'clientRetry');
  return repeated(clients, known, random);
}

function newWrite({ workload }: World, clients: Clients, random: Random): Write {
  const session = must(clients.sessions[drawInteger(random, 0, SESSIONS)], 'a session');
  clients.operations += 1;
  session.sequence += 1;
  const { operations: operation, recent } = clients;
  const requestId = drawChance(random, REQUEST_ID_RATE) ? `request ${operation}` : undefined;
  const write = { session, sequence: session.sequence, operation, requestId, bytes: workload.operation(random) };
  recent.push(write);
  if (recent.length > RECENT_WRITES) recent.shift();
  return write;
}

/** A write with its own request id may be repeated through another session. */
function repeated(clients: Clients, write: Write, random: Random): Write {
  if (write.requestId === undefined || drawChance(random, 0.5)) return write;
  const session = must(clients.sessions[drawInteger(random, 0, SESSIONS)], 'a session');
  session.sequence += 1;
  return { ...write, session, sequence: session.sequence };
}

/** Proposes one entry or two, since a session must be opened before its first use, and is sometimes opened again. */
function attempt(world: World, { session, sequence, operation, requestId, bytes }: Write, attempt: number) {
  const { id } = session;
  const lowestUnanswered = Math.max(1, session.sequence - RECENT_WRITES);
  const fingerprint = digestBytes(bytes);
  const envelope = { session: id, sequence, lowestUnanswered, fingerprint };
  const payload = writeProposal(requestId === undefined ? envelope : { ...envelope, requestId }, {
    attempt,
    operation,
    bytes,
  });
  session.sinceOpened += 1;
  if (session.sinceOpened < OPENED_EVERY) return [payload];
  session.sinceOpened = 0;
  return [sealOpening(id, world.history.committed.length), payload];
}

function read(world: World, clients: Clients, action: Action): void {
  const { random } = action;
  const atLeader = drawChance(random, LEADER_READ_RATE);
  const asked = world.nodes.filter(({ state }) => (atLeader ? state?.role === 'leader' : state !== null));
  const node = asked[drawInteger(random, 0, Math.max(1, asked.length))];
  if (node === undefined) return;
  noteAction(world, action, () => `node ${node.member.id} is read`);
  sendRead(world, clients, node, drawChance(random, FLUSH_RATE));
}

/** Returns the read's id. */
export function sendRead(world: World, clients: Clients, node: SimulatedNode, flushes = false): number {
  clients.reads += 1;
  const id = clients.reads;
  clients.reading.set(id, {
    position: node.position,
    instanceId: node.instanceId,
    committed: world.history.committed.length,
    proposals: clients.proposals,
  });
  happened(world, 'read', node.position, id);
  log(world, () => `client reads ${id} at node ${node.member.id}, committed is ${world.history.committed.length}`);
  if (flushes) deliver(world, node, (raft) => raft.flushCommits());
  deliverRead(world, node, { id, requests: [] });
  return id;
}

export function noteApplied(clients: Clients, node: SimulatedNode, proposal: number): void {
  const waiting = clients.unanswered.get(proposal);
  if (waiting?.position !== node.position || waiting.instanceId !== node.instanceId) return;
  clients.unanswered.delete(proposal);
  clients.acknowledged.add(proposal);
}

export function noteReadIndex(world: World, clients: Clients, node: SimulatedNode, result: ReadResponse): void {
  const asked = clients.reading.get(result.id);
  demand(
    asked?.position === node.position && asked.instanceId === node.instanceId,
    'honest answer',
    () => `node ${node.member.id} answers read ${result.id}, which waits for no answer there`,
  );
  clients.reading.delete(result.id);
  const { index } = result;
  log(world, () => `node ${node.member.id} answers read ${result.id} with ${index ?? 'no'}`);
  if (index === null) return;
  clients.readsConfirmed += 1;
  demand(
    index >= asked.committed && index <= world.history.committed.length,
    'linearizable read',
    () => `node ${node.member.id} reads at ${index}; ${asked.committed} was committed before`,
  );
  clients.confirmed.set(result.id, { ...asked, index });
  if (node.state?.role !== 'leader') return;
  for (let unseen = index + 1; unseen <= lastWrittenIndex(node.disk); unseen += 1) {
    const proposal = findRecord(world.history, unseen, node.state.term)?.proposal ?? 0;
    demand(
      proposal > asked.proposals || !clients.deferrable.has(proposal),
      'read sees deferred write',
      () => `node ${node.member.id} reads at ${index}, although it had deferred the write at ${unseen} before`,
    );
  }
}

export function noteReadResult({ confirmed }: Clients, { member }: SimulatedNode, { batch, index }: ReadResults): void {
  const read = confirmed.get(batch);
  confirmed.delete(batch);
  demand(
    read !== undefined && index >= read.index,
    'linearizable read',
    () => `the store of node ${member.id} reads at ${index}; its node has confirmed ${read?.index ?? 'nothing'}`,
  );
}

/** A read may stay open only if its node has crashed, or has left the cluster before it compared the read's index. */
export function areReadsAnswered({ nodes, history }: World, { confirmed }: Clients): boolean {
  return confirmed.values().every(({ position, instanceId, index }) => {
    const node = must(nodes[position], 'a node');
    const neededIndex = node.store?.hasMissedHash === true ? history.committed.length : index;
    return node.instanceId !== instanceId || node.machine.appliedIndex < neededIndex;
  });
}

/**
 * Every acknowledged entry must be in the committed sequence. That it occurs only once was checked when it was
 * committed.
 */
export function checkAcknowledged(world: World, clients: Clients): void {
  for (const proposal of clients.acknowledged) {
    demand(
      world.history.proposals.has(proposal),
      'acknowledged is committed',
      () => `proposal ${proposal} was acknowledged and is not committed`,
    );
  }
}
