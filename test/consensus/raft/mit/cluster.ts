/**
 * Servers as in the MIT 6.5840 lab, in virtual time: the shipped core, loop, log files and snapshots, a network that
 * can be cut, and can lose, delay and reorder messages, and crashes. There is no clock and no thread, so a virtual
 * second takes only as long as its events. All along it checks that any two servers apply the same entry at each index,
 * in order, and that each term has one leader.
 */
import { assert, must } from '../../../../src/base/errors/assert.ts';
import {
  createRandom,
  drawChance,
  drawFraction,
  drawInteger,
  type Random,
} from '../../../../src/base/random/random.ts';
import { payloadBytes } from '../../../../src/consensus/raft/entries.ts';
import type { RaftState } from '../../../../src/consensus/raft/state.ts';
import type { RaftLimits } from '../../../../src/consensus/raft/limits.ts';
import { firstLogIndex, lastLogIndex, termAt } from '../../../../src/consensus/raft/log.ts';
import type {
  Input,
  RaftMessage,
  SnapshotRead,
  SnapshotWrite,
  TimerCommand,
} from '../../../../src/consensus/raft/messages.ts';
import { Quiescence } from '../../../../src/consensus/raft/quiescence.ts';
import type { TurnEffect } from '../../../../src/consensus/raft/turn.ts';
import { createEventQueue, happenNext, schedule, type EventQueue } from '../../../../src/simulation/event-queue.ts';
import {
  addNode,
  configurationOf,
  createNetwork,
  memberOf,
  nodeOf,
  readContent,
  textPayloads,
  turn,
  writeContent,
  type Network,
} from '../support/network.ts';
import {
  crashFiles,
  createServer,
  noteApplied,
  openServerFiles,
  readSnapshot,
  storageOf,
  writeSnapshot,
  type Server,
} from './server.ts';

export interface Cluster {
  readonly network: Network;
  readonly clock: EventQueue;
  readonly random: Random;
  readonly servers: readonly Server[];
  readonly limits: Partial<RaftLimits>;
  /** A snapshot is taken after this many applied entries; null for none. */
  readonly snapshotEntries: number | null;
  /** Servers may send fewer heartbeats while nothing happens. */
  mayQuiesce: boolean;
  /** Messages may be lost, or late by up to 26 ms. */
  unreliable: boolean;
  /** Two of three answers are late by seconds. */
  longReordering: boolean;
  /** The number of requests of all servers, and their bytes. */
  requests: number;
  bytes: number;
  alarmsSet: number;
  readonly appliedAnywhere: Map<number, string>;
  readonly leaders: Map<number, number>;
}

export interface ClusterOptions {
  readonly unreliable?: boolean;
  readonly snapshotEntries?: number;
  readonly mayQuiesce?: boolean;
}

/** A second, as in the lab: long enough for an election, whatever the random time-outs. */
export const ELECTION_MS = 1000;
const durations = { electionTimeoutMs: 250, heartbeatIntervalMs: 50 };
/** The average delay on a reliable network. */
const LINE_MS = 2;
/** The size of a message without its entries. */
const MESSAGE_BYTES = 100;

export function createCluster(count: number, options: ClusterOptions = {}): Cluster {
  const ids = Array.from({ length: count }, (_, place) => place + 1);
  const bootstrap = configurationOf(ids);
  const cluster: Cluster = {
    network: createNetwork([]),
    clock: createEventQueue(),
    random: createRandom(count),
    servers: ids.map((id) => createServer(id, bootstrap)),
    limits: { trailingEntries: 0, maxRetainedBytes: 500, snapshotChunkBytes: 256 },
    snapshotEntries: options.snapshotEntries ?? null,
    mayQuiesce: options.mayQuiesce ?? false,
    unreliable: options.unreliable ?? false,
    longReordering: false,
    requests: 0,
    bytes: 0,
    alarmsSet: 0,
    appliedAnywhere: new Map(),
    leaders: new Map(),
  };
  for (const id of ids) startServer(cluster, id);
  return cluster;
}

export function serverOf({ servers }: Cluster, id: number): Server {
  return must(servers[id - 1], `server ${id}`);
}

export function isUp({ network }: Cluster, id: number): boolean {
  return network.nodes.has(id);
}

export function stateOf({ network }: Cluster, id: number): RaftState {
  return nodeOf(network, id).state;
}

export function idsOf({ servers }: Cluster): number[] {
  return servers.map(({ id }) => id);
}

// ------------------------------------------------------------ starts and ends

/** Starts a server from the present content of its files. */
export function startServer(cluster: Cluster, id: number): void {
  const { network, limits } = cluster;
  const server = serverOf(cluster, id);
  const { stored, content } = openServerFiles(server.files);
  const node = addNode(network, { member: memberOf(id), stored, limits });
  if (content !== null) node.applied = readContent(content);
  server.appliedIndex = stored.snapshot.index;
  server.effectsLeft = Number.POSITIVE_INFINITY;
  server.quiescence = new Quiescence(durations, cluster.random);
  server.quiescence.allowQuiescence(cluster.mayQuiesce);
  setAlarms(
    cluster,
    server,
    [...node.timers].map((timer) => ({ action: 'start', timer, attempt: 0 })),
  );
}

export function crashServer(cluster: Cluster, id: number): void {
  const server = serverOf(cluster, id);
  cluster.network.nodes.delete(id);
  server.alarms.clear();
  server.instanceId += 1;
  server.chunks = [];
  crashFiles(server.files, cluster.random);
}

/** Crashes the server at one of its next effects, before it sends a message or writes. */
export function crashSoon(cluster: Cluster, id: number): void {
  serverOf(cluster, id).effectsLeft = drawInteger(cluster.random, 0, 5);
}

export function disconnect(cluster: Cluster, ...ids: readonly number[]): void {
  for (const id of ids) serverOf(cluster, id).connected = false;
}

export function connect(cluster: Cluster, ...ids: readonly number[]): void {
  for (const id of ids) serverOf(cluster, id).connected = true;
}

/** As after a fault that only time-outs detect. */
export function forbidQuiescence(cluster: Cluster): void {
  cluster.mayQuiesce = false;
  for (const server of cluster.servers) {
    if (isUp(cluster, server.id)) setAlarms(cluster, server, must(server.quiescence, 'a pace').allowQuiescence(false));
  }
}

// ------------------------------------------------------------ time

export function elapse({ clock }: Cluster, ms: number): void {
  const untilMs = clock.nowMs + ms;
  while ((clock.heap[0]?.atMs ?? Number.POSITIVE_INFINITY) <= untilMs) happenNext(clock);
  clock.nowMs = untilMs;
}

/** Fails if the condition is not true within this much virtual time. */
export function elapseUntil(cluster: Cluster, aim: string, limitMs: number, isTrue: () => boolean): void {
  const deadlineMs = cluster.clock.nowMs + limitMs;
  while (!isTrue()) {
    assert(cluster.clock.nowMs < deadlineMs, `not within ${limitMs} ms: ${aim}`);
    elapse(cluster, 10);
  }
}

// ------------------------------------------------------------ turns

/** The index that the command gets if it is committed; null if this server does not lead. */
export function start(cluster: Cluster, id: number, text: string): number | null {
  if (!isUp(cluster, id)) return null;
  const state = stateOf(cluster, id);
  if (state.admission === null) return null;
  const index = lastLogIndex(state.log) + 1;
  const { admission } = state;
  input(cluster, serverOf(cluster, id), { kind: 'propose', admission, payloads: textPayloads(text) });
  return index;
}

function input(cluster: Cluster, server: Server, what: Input): void {
  setAlarms(cluster, server, must(server.quiescence, 'a pace').onInputs([what], stateOf(cluster, server.id).term));
  follow(cluster, server, turn(cluster.network, server.id, what));
}

/** Performs effects on time, files and the network. `turn` has done the rest. */
function follow(cluster: Cluster, server: Server, effects: readonly TurnEffect[]): void {
  cluster.network.queue = [];
  for (const effect of effects) {
    if (server.effectsLeft === 0) {
      crashServer(cluster, server.id);
      return;
    }
    server.effectsLeft -= 1;
    perform(cluster, server, effect);
  }
  storageOf(server.files).compact(firstLogIndex(stateOf(cluster, server.id).log));
  takeSnapshot(cluster, server);
  for (const effect of effects) moveSnapshot(cluster, server, effect);
}

function perform(cluster: Cluster, server: Server, effect: TurnEffect): void {
  if (effect.kind === 'send') for (const message of effect.messages) transmit(cluster, message);
  else if (effect.kind === 'persist') storageOf(server.files).persist(effect.persist);
  else if (effect.kind === 'apply') for (const run of effect.runs) noteApplied(server, run, cluster.appliedAnywhere);
  else if (effect.kind === 'timers') setAlarms(cluster, server, effect.timers);
  else if (effect.kind === 'leadership' && effect.leadership.role === 'leader') noteLeader(cluster, server);
}

function noteLeader(cluster: Cluster, { id }: Server): void {
  const { term } = stateOf(cluster, id);
  const known = cluster.leaders.get(term) ?? id;
  assert(known === id, `servers ${known} and ${id} both lead term ${term}`);
  cluster.leaders.set(term, id);
}

function setAlarms(cluster: Cluster, server: Server, commands: readonly TimerCommand[]): void {
  const { clock } = cluster;
  const quiescence = must(server.quiescence, 'a pace');
  for (const command of commands) {
    const { timer } = command;
    cluster.alarmsSet += 1;
    const alarm = cluster.alarmsSet;
    server.alarms.set(timer, alarm);
    const delayMs = quiescence.delayMs(command);
    if (delayMs === null) continue;
    schedule(clock, delayMs, () => {
      if (server.alarms.get(timer) === alarm) input(cluster, server, { kind: 'timer', timer });
    });
  }
}

// ------------------------------------------------------------ the network

function isAnswer({ kind }: RaftMessage): boolean {
  return kind.endsWith('Response');
}

function transmit(cluster: Cluster, message: RaftMessage): void {
  const { clock, random, unreliable, longReordering } = cluster;
  const from = serverOf(cluster, message.from.id);
  const to = serverOf(cluster, message.to.id);
  if (!isAnswer(message)) cluster.requests += 1;
  cluster.bytes += MESSAGE_BYTES;
  if (message.kind === 'appendEntries') for (const run of message.runs) cluster.bytes += payloadBytes(run);
  if (!from.connected || !to.connected) return;
  if (unreliable && drawChance(random, 0.1)) return;
  let delayMs = unreliable ? drawInteger(random, 0, 27) : LINE_MS * (0.5 + drawFraction(random));
  if (longReordering && isAnswer(message) && drawChance(random, 2 / 3)) {
    delayMs = 200 + drawInteger(random, 0, 1 + drawInteger(random, 0, 2000));
  }
  const { instanceId } = from;
  schedule(clock, delayMs, () => {
    // Messages in a server's buffers at its crash may never have been sent.
    const left = from.instanceId === instanceId || drawChance(random, 0.5);
    const arrives = left && from.connected && to.connected && isUp(cluster, to.id);
    if (arrives) input(cluster, to, { kind: 'message', message });
  });
}

// ------------------------------------------------------------ snapshots

function takeSnapshot(cluster: Cluster, server: Server): void {
  const { snapshotEntries } = cluster;
  const { snapshot, log, configurations } = stateOf(cluster, server.id);
  if (snapshotEntries === null || server.appliedIndex - snapshot.index < snapshotEntries) return;
  const index = server.appliedIndex;
  const term = must(termAt(log, index), 'its term');
  const { configuration } = must(configurations.at(-1), 'a configuration');
  const content = writeContent(nodeOf(cluster.network, server.id).applied);
  writeSnapshot(server.files, { index, term, configuration }, content);
  input(cluster, server, { kind: 'snapshotDurable', index });
}

function moveSnapshot(cluster: Cluster, server: Server, effect: TurnEffect): void {
  if (effect.kind === 'snapshotReads') for (const read of effect.snapshotReads) sendChunk(cluster, server, read);
  if (effect.kind === 'snapshotWrites') for (const write of effect.snapshotWrites) restore(cluster, server, write);
}

function sendChunk(cluster: Cluster, server: Server, { to, index: asked, offset: from, length }: SnapshotRead): void {
  const { index, content } = readSnapshot(server.files);
  const offset = index === asked ? from : 0;
  const bytes = content.slice(offset, offset + length);
  const done = offset + length >= content.length;
  input(cluster, server, { kind: 'snapshotChunk', to, index, offset, bytes, done });
}

function restore(cluster: Cluster, server: Server, { snapshot, offset, bytes, done }: SnapshotWrite): void {
  if (offset === 0) server.chunks = [];
  server.chunks.push(bytes);
  if (!done) return;
  const content = Uint8Array.from(server.chunks.flatMap((chunk) => [...chunk]));
  writeSnapshot(server.files, snapshot, content);
  nodeOf(cluster.network, server.id).applied = readContent(content);
  server.appliedIndex = snapshot.index;
  input(cluster, server, { kind: 'snapshotRestored', index: snapshot.index, ok: true });
}
