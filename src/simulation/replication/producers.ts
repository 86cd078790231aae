/**
 * Simulated producers. An idempotent producer repeats unacknowledged batches, up to five in order. Any other sends each
 * batch once, whatever happens to it.
 */
import { produce } from '../../kafka/protocol/schemas/records.ts';
import { ErrorCode } from '../../kafka/protocol/error-codes.ts';
import { must } from '../../base/errors/assert.ts';
import { drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { noteAction, repeat, type Action } from '../actions.ts';
import { demand } from '../checks/violation.ts';
import { happened, log } from '../world.ts';
import { batchOf, type KeyedMessage } from '../../kafka/protocol/records.ts';
import { drawMessages } from './batches.ts';
import { isQuiet, type BrokerWorld } from './broker-world.ts';
import { ask, connect, drawTarget, isOver, type Connection, type Target } from './clients.ts';
import { partitionKey } from '../../kafka/broker/log/partition-state.ts';
import { ledgerOf } from './watch.ts';

interface Batch {
  readonly content: string;
  readonly messages: readonly KeyedMessage[];
  readonly timestamp: number;
  readonly baseSequence: number;
}

export interface Producer {
  readonly id: number;
  readonly isIdempotent: boolean;
  readonly acks: number;
  readonly target: Target;
  /** The unacknowledged batches, in order. */
  readonly waiting: Batch[];
  connection: Connection | null;
  /** When the oldest unanswered request was sent. */
  askedAtMs: number;
  /** The producer must find the leader, and then repeat the waiting batches. */
  isLost: boolean;
  /**
   * Whether the leader has accepted a batch. Until then only the first one is sent: a leader that does not know the
   * producer accepts any sequence, even that of the second batch.
   */
  isKnown: boolean;
  batches: number;
  nextSequence: number;
}

const MAX_IN_FLIGHT = 5;
const TIMEOUT_MS = 20_000;
const MAX_RECORDS = 4;

export function createProducer(world: BrokerWorld, random: Random, id: number): Producer {
  const isIdempotent = drawChance(random, 0.7);
  return {
    id,
    isIdempotent,
    acks: isIdempotent || drawChance(random, 0.5) ? -1 : 1,
    target: drawTarget(world, random),
    waiting: [],
    connection: null,
    askedAtMs: 0,
    isLost: true,
    isKnown: false,
    batches: 0,
    nextSequence: 0,
  };
}

export function startProducers(world: BrokerWorld, producers: readonly Producer[]): void {
  repeat(world, 'producers', world.plan.produceEveryMs, (action) => {
    const producer = producers[drawInteger(action.random, 0, producers.length)];
    if (producer !== undefined && !isQuiet(world)) act(world, producer, action);
    return true;
  });
}

function act(world: BrokerWorld, producer: Producer, action: Action): void {
  const { random } = action;
  const { waiting, isIdempotent, target } = producer;
  if (!findLeader(world, producer, random)) return;
  if (world.phase !== 'faults' || waiting.length >= (isIdempotent ? MAX_IN_FLIGHT : 1)) return;
  const count = drawInteger(random, 1, MAX_RECORDS);
  const content = `${producer.id}:${producer.batches}`;
  const messages = drawMessages(random, content, count);
  const timestamp = Math.floor(world.queue.nowMs);
  const batch = { content, messages, timestamp, baseSequence: producer.nextSequence };
  producer.batches += 1;
  producer.nextSequence += count;
  waiting.push(batch);
  noteAction(world, action, () => `producer ${producer.id} sends ${batch.content} to ${target.topic}`);
  if (producer.isKnown || waiting[0] === batch) send(world, producer, batch);
}

/**
 * Returns false if no leader can be found. A new leader first receives the batches that the previous one did not
 * acknowledge.
 */
function findLeader(world: BrokerWorld, producer: Producer, random: Random): boolean {
  const { connection, waiting, target } = producer;
  if (connection !== null && waiting.length > 0 && isOver(world, connection, producer.askedAtMs)) lose(producer);
  if (!producer.isLost) return true;
  const next = connect(world, random, target, connection);
  if (next === null) return false;
  producer.connection = next;
  producer.isLost = false;
  producer.isKnown = false;
  if (waiting[0] !== undefined) send(world, producer, waiting[0]);
  return true;
}

function lose(producer: Producer): void {
  producer.isLost = true;
  if (!producer.isIdempotent) producer.waiting.length = 0;
}

function send(world: BrokerWorld, producer: Producer, batch: Batch): void {
  const connection = must(producer.connection, 'a connection');
  const { id, isIdempotent, acks, target, waiting } = producer;
  const { content, messages, timestamp, baseSequence } = batch;
  const { topicId } = connection;
  if (waiting[0] === batch) producer.askedAtMs = world.queue.nowMs;
  const idempotence = isIdempotent ? { producerId: id, producerEpoch: 0, baseSequence } : {};
  const records = batchOf(messages, { timestamp, ...idempotence });
  const topicData = [{ name: target.topic, topicId, partitionData: [{ index: target.partition, records }] }];
  const message = { acks, timeoutMs: TIMEOUT_MS, topicData };
  ask(world, connection, { api: produce, message }, ({ responses }) => {
    const response = responses[0]?.partitionResponses[0];
    if (response === undefined || producer.connection !== connection || producer.isLost) return;
    const { errorCode, baseOffset } = response;
    happened(world, 'produced', id, errorCode);
    log(world, () => `producer ${id} hears of ${content}: error ${errorCode}, offset ${baseOffset}`);
    if (errorCode === ErrorCode.NONE) acknowledge(world, producer, batch, baseOffset);
    else {
      demand(
        errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER || waiting[0] !== batch,
        'batches once and in order',
        () => `${content} is refused, and all before it was acknowledged`,
      );
      lose(producer);
    }
  });
}

function acknowledge(world: BrokerWorld, producer: Producer, batch: Batch, baseOffset: number): void {
  const { acks, waiting, target, connection } = producer;
  waiting.splice(waiting.indexOf(batch), 1);
  producer.askedAtMs = world.queue.nowMs;
  if (connection === null) return;
  if (!producer.isKnown) for (const next of waiting) send(world, producer, next);
  producer.isKnown = true;
  if (acks !== -1) return;
  const key = partitionKey(connection.topicId, target.partition);
  const content = ledgerOf(world, key).contentAt(baseOffset);
  demand(
    content === batch.content,
    'acknowledged message is committed',
    () => `${key}: ${batch.content} is acknowledged at offset ${baseOffset}, where ${String(content)} is committed`,
  );
}
