/**
 * Simulated transactional producers. Each transaction writes one batch to each of some partitions, and is then
 * committed or aborted. Two of them may share a transactional id, and fence each other. Readers of committed messages
 * must see a transaction whole or not at all, in agreement with the response to its producer.
 */
import { must } from '../../base/errors/assert.ts';
import type { Api } from '../../kafka/protocol/api.ts';
import { initProducerId, produce } from '../../kafka/protocol/schemas/records.ts';
import { addPartitionsToTxn, endTxn } from '../../kafka/protocol/schemas/transactions.ts';
import { ErrorCode } from '../../kafka/protocol/error-codes.ts';
import type { Draft, Fields } from '../../kafka/protocol/fields.ts';
import { batchOf, type KeyedMessage } from '../../kafka/protocol/records.ts';
import type { ProducerEpoch } from '../../metadata/transactions/transaction.ts';
import { drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { noteAction, repeat, type Action } from '../actions.ts';
import { demand } from '../checks/violation.ts';
import { happened, log } from '../world.ts';
import { drawMessages } from './batches.ts';
import { isQuiet, type BrokerWorld } from './broker-world.ts';
import { ask, connect, connectToAny, drawTarget, isOver, type Connection, type Target } from './clients.ts';
import { deleteRetentionOf } from './plan.ts';

interface Write {
  readonly target: Target;
  readonly content: string;
  readonly messages: readonly KeyedMessage[];
  isAdded: boolean;
  isWritten: boolean;
}

/** 'unknown': the producer was fenced, or lost its connection, before it learned the outcome. */
type Outcome = 'open' | 'committed' | 'aborted' | 'unknown';

interface SimulatedTransaction {
  readonly writes: readonly Write[];
  readonly commits: boolean;
  outcome: Outcome;
  /** Whether EndTxn was sent, so that it may take effect. */
  isEnding: boolean;
}

export interface Transactor {
  readonly id: number;
  readonly transactionalId: string;
  /** Whether the producer adds its partitions before it writes and keeps its epoch, as before KIP-890. */
  readonly isOld: boolean;
  readonly transactions: SimulatedTransaction[];
  identity: ProducerEpoch | null;
  /** The next sequence number, by partition. */
  readonly sequences: Map<string, number>;
  /** Null if no request is pending. */
  pending: { readonly connection: Connection; readonly askedAtMs: number } | null;
}

const MAX_WRITES = 3;
const COMMIT_RATE = 0.7;
/** How often a producer ends abruptly, and its successor begins. */
const RESTART_RATE = 0.02;
const TIMEOUT_MS = 20_000;

export function createTransactor(random: Random, id: number): Transactor {
  return {
    id,
    transactionalId: `x${drawChance(random, 0.3) ? 0 : id}`,
    isOld: drawChance(random, 0.4),
    transactions: [],
    identity: null,
    sequences: new Map(),
    pending: null,
  };
}

export function startTransactors(world: BrokerWorld, transactors: readonly Transactor[]): void {
  if (transactors.length === 0) return;
  repeat(world, 'transactors', world.plan.produceEveryMs / 2, (action) => {
    const transactor = transactors[drawInteger(action.random, 0, transactors.length)];
    if (transactor !== undefined && !isQuiet(world)) act(world, transactor, action);
    return true;
  });
}

function act(world: BrokerWorld, transactor: Transactor, action: Action): void {
  const { random } = action;
  const { pending } = transactor;
  if (pending !== null && !isOver(world, pending.connection, pending.askedAtMs)) return;
  transactor.pending = null;
  const isActive = world.phase === 'faults';
  if (isActive && drawChance(random, RESTART_RATE)) restart(transactor);
  const open = openOf(transactor);
  if (open !== undefined) goOn(world, transactor, open, random);
  else if (isActive && transactor.identity === null) begin(world, transactor, random);
  else if (isActive) beginTransaction(world, transactor, action);
}

function goOn(world: BrokerWorld, transactor: Transactor, open: SimulatedTransaction, random: Random): void {
  const next = open.writes.find(({ isWritten }) => !isWritten);
  if (next === undefined || open.isEnding) end(world, transactor, open, random);
  else if (transactor.isOld && !next.isAdded) add(world, transactor, next, random);
  else write(world, transactor, next, random);
}

function openOf({ transactions }: Transactor): SimulatedTransaction | undefined {
  const last = transactions.at(-1);
  return last?.outcome === 'open' ? last : undefined;
}

/** Restarts the producer. Its open transaction is aborted, unless EndTxn was already sent. */
function restart(transactor: Transactor): void {
  const open = openOf(transactor);
  if (open !== undefined) open.outcome = open.isEnding ? 'unknown' : 'aborted';
  transactor.identity = null;
  transactor.sequences.clear();
}

interface Request<Asked extends Fields, Answer extends Fields> {
  /** Null if there is none, and the producer tries again. */
  readonly connection: Connection | null;
  readonly api: Api<Asked, Answer>;
  readonly message: Draft<Asked>;
  readonly version: number;
}

function request<Asked extends Fields, Answer extends Fields>(
  world: BrokerWorld,
  transactor: Transactor,
  { connection, ...asked }: Request<Asked, Answer>,
  answered: (response: Draft<Answer>) => void,
): void {
  if (connection === null) return;
  const pending = { connection, askedAtMs: world.queue.nowMs };
  transactor.pending = pending;
  ask(world, connection, asked, (response) => {
    if (transactor.pending !== pending) return;
    transactor.pending = null;
    answered(response);
  });
}

function begin(world: BrokerWorld, transactor: Transactor, random: Random): void {
  const { transactionalId } = transactor;
  const message = { transactionalId, transactionTimeoutMs: TIMEOUT_MS, producerId: -1, producerEpoch: -1 };
  const asked = { connection: connectToAny(world, random), api: initProducerId, message, version: 5 };
  request(world, transactor, asked, ({ errorCode, producerId, producerEpoch }) => {
    happened(world, 'transactor', transactor.id, errorCode);
    if (errorCode === ErrorCode.NONE) transactor.identity = { producerId, producerEpoch };
  });
}

function beginTransaction(world: BrokerWorld, transactor: Transactor, action: Action): void {
  const { random } = action;
  const { id, transactions } = transactor;
  const targets = Array.from({ length: drawInteger(random, 1, MAX_WRITES + 1) }, () => drawTarget(world, random));
  const distinct = new Map(targets.map((target) => [nameOf(target), target]));
  const writes = Array.from(distinct.values(), (target, position) => {
    const content = `x${id}:${transactions.length}:${position}`;
    return { target, content, messages: drawMessages(random, content, 1), isAdded: false, isWritten: false };
  });
  const commits = drawChance(random, COMMIT_RATE);
  transactions.push({ writes, commits, outcome: 'open', isEnding: false });
  noteAction(world, action, () => `transactor ${id} begins transaction ${transactions.length - 1}`);
}

function nameOf({ topic, partition }: Target): string {
  return `${topic}-${partition}`;
}

function add(world: BrokerWorld, transactor: Transactor, next: Write, random: Random): void {
  const { transactionalId } = transactor;
  const { topic, partition } = next.target;
  const identity = must(transactor.identity, 'a producer');
  const message = { transactionalId, ...identity, topics: [{ name: topic, partitions: [partition] }] };
  const asked = { connection: connectToAny(world, random), api: addPartitionsToTxn, message, version: 3 };
  request(world, transactor, asked, ({ results }) => {
    const { partitionErrorCode: error = ErrorCode.NONE } = results[0]?.resultsByPartition[0] ?? {};
    if (error === ErrorCode.NONE) next.isAdded = true;
    else failIfFenced(world, transactor, error);
  });
}

function write(world: BrokerWorld, transactor: Transactor, next: Write, random: Random): void {
  const { transactionalId, sequences, isOld } = transactor;
  const { target, messages } = next;
  const identity = must(transactor.identity, 'a producer');
  const connection = connect(world, random, target, null);
  if (connection === null) return;
  const baseSequence = sequences.get(nameOf(target)) ?? 0;
  const records = batchOf(messages, {
    ...identity,
    baseSequence,
    isTransactional: true,
    timestamp: Math.floor(world.queue.nowMs),
  });
  const partitionData = [{ index: target.partition, records }];
  const topicData = [{ name: target.topic, topicId: connection.topicId, partitionData }];
  const message = { transactionalId, acks: -1, timeoutMs: TIMEOUT_MS, topicData };
  const asked = { connection, api: produce, message, version: isOld ? 11 : 13 };
  request(world, transactor, asked, ({ responses }) => {
    const { errorCode = ErrorCode.NONE } = responses[0]?.partitionResponses[0] ?? {};
    happened(world, 'transacted', transactor.id, errorCode);
    if (errorCode !== ErrorCode.NONE) failIfFenced(world, transactor, errorCode);
    else {
      next.isWritten = true;
      sequences.set(nameOf(target), baseSequence + 1);
    }
  });
}

function end(world: BrokerWorld, transactor: Transactor, open: SimulatedTransaction, random: Random): void {
  const { transactionalId, isOld, id } = transactor;
  const connection = connectToAny(world, random);
  if (connection === null) return;
  open.isEnding = true;
  const message = { transactionalId, ...must(transactor.identity, 'a producer'), committed: open.commits };
  const asked = { connection, api: endTxn, message, version: isOld ? 4 : 5 };
  request(world, transactor, asked, (response) => {
    const { errorCode, producerId = -1, producerEpoch = -1 } = response;
    log(
      world,
      () => `transactor ${id} hears of the end of transaction ${transactor.transactions.length - 1}: ${errorCode}`,
    );
    if (errorCode !== ErrorCode.NONE) {
      failIfFenced(world, transactor, errorCode);
      return;
    }
    open.outcome = open.commits ? 'committed' : 'aborted';
    if (isOld) return;
    transactor.identity = { producerId, producerEpoch };
    transactor.sequences.clear();
  });
}

const TEMPORARY: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);

/** After any other error, a producer begins again. */
function failIfFenced(world: BrokerWorld, transactor: Transactor, error: number): void {
  log(world, () => `transactor ${transactor.id} gets error ${error}`);
  if (!TEMPORARY.has(error)) restart(transactor);
}

/** Describes transactions that are not over. */
export function* openTransactions(transactors: readonly Transactor[]): Generator<string, void, void> {
  for (const transactor of transactors) {
    if (openOf(transactor) !== undefined) yield `transactor ${transactor.id} has an open transaction`;
  }
}

/**
 * `visible`: everything that readers of committed messages have seen. Compaction may remove a committed message before
 * they read it, but no reader sees an aborted one.
 */
export function checkTransactions(
  { plan }: BrokerWorld,
  transactors: readonly Transactor[],
  visible: ReadonlySet<string>,
): void {
  for (const { id, transactions } of transactors) {
    for (const [number, { writes: all, outcome }] of transactions.entries()) {
      const writes = all.filter(({ target }) => {
        return outcome === 'aborted' || deleteRetentionOf(plan, target.topic) === null;
      });
      const seen = writes.filter(({ content }) => visible.has(content)).length;
      const wanted = { open: [], committed: [writes.length], aborted: [0], unknown: [0, writes.length] }[outcome];
      demand(
        wanted.some((count) => count === seen),
        'transactions are whole',
        () => `transaction ${number} of transactor ${id} is ${outcome}, and ${seen} of ${writes.length} are visible`,
      );
    }
  }
}
