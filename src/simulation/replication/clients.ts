/**
 * How simulated clients find the leader of a partition and talk to it: in order on one connection, with a delay in each
 * direction.
 */
import { dispatch } from '../../kafka/broker/connection/dispatch.ts';
import type { Api } from '../../kafka/protocol/api.ts';
import type { Draft, Fields } from '../../kafka/protocol/fields.ts';
import { topicIdOf } from '../../metadata/topic-id.ts';
import { drawInteger, type Random } from '../../base/random/random.ts';
import { schedule, wholeTicks } from '../event-queue.ts';
import type { BrokerWorld, Instance } from './broker-world.ts';
import { drawDelayMs } from './plan.ts';
import { deliver } from './turns.ts';
import { topicOf } from './watch.ts';

export interface Connection {
  readonly instance: Instance;
  readonly topicId: string;
  readonly leaderEpoch: number;
  lastArrivalMs: number;
  lastResponseMs: number;
}

export interface Target {
  readonly topic: string;
  readonly partition: number;
}

const REQUEST_TIMEOUT_MS = 30_000;
const HEADER = { apiKey: 0, correlationId: 0, clientId: null };
const NEWEST_VERSION = 13;

export function drawTarget({ plan }: BrokerWorld, random: Random): Target {
  const topic = plan.topics[drawInteger(random, 0, plan.topics.length)];
  return { topic: topic?.name ?? '', partition: drawInteger(random, 0, topic?.partitions ?? 1) };
}

/**
 * Asks any broker for the leader. Null: the broker knows no running leader, or its metadata is older than what the
 * client has seen.
 */
export function connect(
  { seats }: BrokerWorld,
  random: Random,
  { topic, partition }: Target,
  last: Connection | null,
): Connection | null {
  const image = seats[drawInteger(random, 0, seats.length)]?.instance?.broker.image;
  const info = image?.findPartition(topic, partition);
  if (image === undefined || info === undefined) return null;
  const { leader, leaderEpoch } = info;
  const instance = seats[leader - 1]?.instance ?? null;
  const topicId = topicIdOf(topicOf(image, topic));
  const isOld = topicId === last?.topicId && leaderEpoch < last.leaderEpoch;
  return instance === null || isOld ? null : { instance, topicId, leaderEpoch, lastArrivalMs: 0, lastResponseMs: 0 };
}

/** For requests that any broker answers. Null if the chosen one is not running. */
export function connectToAny({ seats }: BrokerWorld, random: Random): Connection | null {
  const instance = seats[drawInteger(random, 0, seats.length)]?.instance ?? null;
  return instance === null ? null : { instance, topicId: '', leaderEpoch: 0, lastArrivalMs: 0, lastResponseMs: 0 };
}

/** Whether the connection broke, or has been silent for too long. */
export function isOver({ queue }: BrokerWorld, { instance }: Connection, askedAtMs: number): boolean {
  return instance.slot.instance !== instance || queue.nowMs - askedAtMs > REQUEST_TIMEOUT_MS;
}

export function ask<Asked extends Fields, Answer extends Fields>(
  world: BrokerWorld,
  connection: Connection,
  {
    version = NEWEST_VERSION,
    ...request
  }: {
    readonly api: Api<Asked, Answer>;
    readonly message: Draft<Asked>;
    readonly version?: number;
  },
  answered: (response: Draft<Answer>) => void,
): void {
  const { queue, random, plan } = world;
  const after = (lastMs: number): number =>
    Math.max(lastMs, queue.nowMs + wholeTicks(drawDelayMs(random, plan.clientMs)));
  connection.lastArrivalMs = after(connection.lastArrivalMs);
  schedule(queue, connection.lastArrivalMs - queue.nowMs, () => {
    deliver(world, connection.instance, () => {
      dispatch(connection.instance.broker, { header: { ...HEADER, version }, ...request }, (response) => {
        connection.lastResponseMs = after(connection.lastResponseMs);
        schedule(queue, connection.lastResponseMs - queue.nowMs, () => answered(response as Draft<Answer>));
      });
    });
  });
}
