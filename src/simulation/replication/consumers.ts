/** Simulated consumers. Each reads one partition from its beginning, and sometimes asks for its end. */
import type { AbortedTransaction } from '../../kafka/broker/log/log-transactions.ts';
import { partitionKey, type PartitionKey } from '../../kafka/broker/log/partition-state.ts';
import { ErrorCode } from '../../kafka/protocol/error-codes.ts';
import { fetch, listOffsets, offsetForLeaderEpoch } from '../../kafka/protocol/schemas/records.ts';
import { drawChance, drawInteger } from '../../base/random/random.ts';
import { repeat, type Action } from '../actions.ts';
import { demand } from '../checks/violation.ts';
import { happened } from '../world.ts';
import { messagesIn, splitBatches, type PlacedBatch } from './batches.ts';
import { isQuiet, type BrokerWorld } from './broker-world.ts';
import { ask, connect, isOver, type Connection, type Target } from './clients.ts';
import { mayBeGone } from './last-messages.ts';
import { deleteRetentionOf } from './plan.ts';
import { ledgerOf } from './watch.ts';

export interface Consumer {
  readonly target: Target;
  /** The messages that a `read_committed` consumer has seen. Null for other consumers. */
  readonly visible: Set<string> | null;
  connection: Connection | null;
  offset: number;
  /** The leader epoch of the last batch that it has read. -1: there was none. */
  epoch: number;
  /** When the pending request was sent, or null if there is none. */
  askedAtMs: number | null;
  /** The end offset that was last reported to this consumer. */
  latest: number;
}

const END_RATE = 0.2;
const LATEST = -1;
const MAX_BYTES = 1_000;
const MAX_WAIT_MS = 500;

export function createConsumer(target: Target, visible: Set<string> | null): Consumer {
  return { target, visible, connection: null, offset: 0, epoch: -1, askedAtMs: null, latest: 0 };
}

export function startConsumers(world: BrokerWorld, consumers: readonly Consumer[]): void {
  repeat(world, 'consumers', world.plan.consumeEveryMs / consumers.length, (action) => {
    const consumer = consumers[drawInteger(action.random, 0, consumers.length)];
    if (consumer !== undefined && !isQuiet(world)) act(world, consumer, action);
    return true;
  });
}

function act(world: BrokerWorld, consumer: Consumer, { random }: Action): void {
  const { connection: last, target, askedAtMs } = consumer;
  if (last !== null && askedAtMs !== null && !isOver(world, last, askedAtMs)) return;
  const next = connect(world, random, target, last);
  if (next === null) return;
  if (next.topicId !== last?.topicId) {
    consumer.offset = 0;
    consumer.latest = 0;
    consumer.epoch = -1;
  }
  consumer.connection = next;
  consumer.askedAtMs = world.queue.nowMs;
  if (last !== null && next.leaderEpoch > last.leaderEpoch) validate(world, consumer, next, last.leaderEpoch);
  else if (drawChance(random, END_RATE)) askForEnd(world, consumer, next);
  else read(world, consumer, next);
}

/** Asks a new leader whether the log was truncated. Before its first message, it knows only the last leader's epoch. */
function validate(world: BrokerWorld, consumer: Consumer, connection: Connection, lastLeaderEpoch: number): void {
  const {
    target: { topic, partition },
    offset,
    epoch,
  } = consumer;
  const partitions = [
    { partition, currentLeaderEpoch: connection.leaderEpoch, leaderEpoch: epoch === -1 ? lastLeaderEpoch : epoch },
  ];
  ask(world, connection, { api: offsetForLeaderEpoch, message: { topics: [{ topic, partitions }] } }, ({ topics }) => {
    const { errorCode, leaderEpoch = -1, endOffset = -1 } = topics[0]?.partitions[0] ?? {};
    if (consumer.connection === connection) consumer.askedAtMs = null;
    if (errorCode !== ErrorCode.NONE || world.plan.faultWeights.recreateTopic > 0) return;
    const describe = (): string =>
      `${topic}-${partition}: at ${offset}, it hears that epoch ${leaderEpoch} ends at ${endOffset}`;
    demand(leaderEpoch >= 0 && endOffset >= offset, 'consumer keeps its position', describe);
  });
}

function read(world: BrokerWorld, consumer: Consumer, connection: Connection): void {
  const { target, offset } = consumer;
  const { topicId, leaderEpoch } = connection;
  const partitions = [
    {
      partition: target.partition,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: offset,
      lastFetchedEpoch: consumer.epoch,
      partitionMaxBytes: MAX_BYTES,
    },
  ];
  const message = {
    isolationLevel: consumer.visible === null ? 0 : 1,
    maxWaitMs: MAX_WAIT_MS,
    minBytes: 1,
    maxBytes: MAX_BYTES,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic: target.topic, topicId, partitions }],
    forgottenTopicsData: [],
  };
  ask(world, connection, { api: fetch, message }, ({ responses }) => {
    const response = responses[0]?.partitions[0];
    if (response === undefined || consumer.connection !== connection) return;
    consumer.askedAtMs = null;
    const key = partitionKey(topicId, target.partition);
    demand(
      response.errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE,
      'read message stays',
      () => `${key}: a consumer has read up to offset ${offset}, which is out of range now`,
    );
    demand(!response.divergingEpoch, 'consumer keeps its position', () => `${key}: the log diverges before ${offset}`);
    const batches = [...splitBatches(response.records ?? new Uint8Array(0))];
    const aborted = new Set(response.abortedTransactions);
    for (const placed of batches) {
      follow(world, consumer, key, placed);
      see(consumer, placed, aborted);
    }
    checkMissing(world, consumer, key, { from: offset, batches });
    happened(world, 'read', target.partition, consumer.offset);
  });
}

function follow(world: BrokerWorld, consumer: Consumer, key: PartitionKey, placed: PlacedBatch): void {
  const ledger = ledgerOf(world, key);
  const { baseOffset, lastOffset } = placed;
  const isCompacted = deleteRetentionOf(world.plan, consumer.target.topic) !== null;
  // A batch that has taken over the offsets of empty ones may begin earlier, but has no message to read again.
  const offsets = messagesIn(placed.batch).map(({ offset }) => offset);
  const isPastOwn = baseOffset >= consumer.offset || offsets.every((offset) => offset < consumer.offset);
  const isNext = isCompacted ? lastOffset >= consumer.offset && isPastOwn : baseOffset === consumer.offset;
  demand(
    isNext && (ledger.has(placed) || (isCompacted && ledger.hasMore(placed))),
    'read message stays',
    () => `${key}: a consumer reads another batch at offset ${consumer.offset} than what was committed there`,
  );
  demand(
    consumer.visible === null || lastOffset < ledger.stableEnd,
    'outcome is committed before it is read',
    () => `${key}: a reader of committed transactions gets offset ${lastOffset} too early`,
  );
  consumer.offset = lastOffset + 1;
  consumer.epoch = placed.leaderEpoch;
}

/**
 * Checks the messages that a consumer skipped. In a compacted topic, it may miss one only if the key has a later
 * message.
 */
function checkMissing(
  world: BrokerWorld,
  { target, offset }: Consumer,
  key: PartitionKey,
  { from, batches }: { readonly from: number; readonly batches: readonly PlacedBatch[] },
): void {
  const deleteRetentionMs = deleteRetentionOf(world.plan, target.topic);
  if (deleteRetentionMs === null || batches.length === 0) return;
  const read = new Set(batches.flatMap(({ batch }) => messagesIn(batch).map((message) => message.offset)));
  for (const message of ledgerOf(world, key).lastMessages.within(from, offset)) {
    demand(
      read.has(message.offset) || mayBeGone(message, world.queue.nowMs, deleteRetentionMs),
      'last message of a key stays',
      () => `${key}: a consumer that reads from offset ${from} to ${offset} misses that at ${message.offset}`,
    );
  }
}

/** Leaves out aborted transactions as Kafka's consumers do. Their markers end them. */
function see({ visible }: Consumer, placed: PlacedBatch, aborted: Set<AbortedTransaction>): void {
  const { producerId, baseOffset, isControl, isTransactional, batch } = placed;
  const found = [...aborted].find((each) => each.producerId === producerId && each.firstOffset <= baseOffset);
  if (isControl && found !== undefined) aborted.delete(found);
  if (visible === null || isControl || (isTransactional && found !== undefined)) return;
  for (const { value } of messagesIn(batch)) if (value !== null) visible.add(value);
}

function askForEnd(world: BrokerWorld, consumer: Consumer, connection: Connection): void {
  const { topic, partition } = consumer.target;
  const { leaderEpoch } = connection;
  const partitions = [{ partitionIndex: partition, currentLeaderEpoch: leaderEpoch, timestamp: LATEST }];
  const isolationLevel = consumer.visible === null ? 0 : 1;
  const message = { replicaId: -1, isolationLevel, topics: [{ name: topic, partitions }] };
  ask(world, connection, { api: listOffsets, message }, ({ topics }) => {
    const response = topics[0]?.partitions[0];
    if (response === undefined || consumer.connection !== connection) return;
    consumer.askedAtMs = null;
    // The request contains no topic id, so a deleted and recreated topic would seem to shrink.
    if (response.errorCode !== ErrorCode.NONE || world.plan.faultWeights.recreateTopic > 0) return;
    const { offset = 0 } = response;
    const { latest } = consumer;
    demand(offset >= latest, 'end never goes back', () => `${topic}-${partition}: ends at ${offset} after ${latest}`);
    consumer.latest = offset;
  });
}
