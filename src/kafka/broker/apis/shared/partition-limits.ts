/** Limits the partitions that Kafka requests create, since a few bytes can ask for more than a broker can hold. */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { listPartitionsOf } from '../../../../metadata/image.ts';
import type { ViewImage } from '../../../../metadata/watching/view-image.ts';
import type { Broker } from '../../broker.ts';
import type { StoreResult } from '../../../../metadata/store/broker-calls.ts';
import type { Outcome } from './outcome.ts';

export const MAX_REQUEST_PARTITIONS = 10_000;
export const MAX_CLUSTER_PARTITIONS = 30_000;
export const TOO_MANY_IN_REQUEST = `A request can create at most ${MAX_REQUEST_PARTITIONS} partitions. Add more with further requests.`;
/** Partitions whose creation timed out may still appear, so they stay reserved this long. */
const UNKNOWN_OUTCOME_MS = 5_000;

type Bucket = ViewImage['topics'][number];

/** Caches each topic bucket's partition counts, by first replica. Images share unchanged buckets. */
const counted = new WeakMap<Bucket, ReadonlyMap<number, number>>();
/** The partitions that each broker has admitted, and that its metadata may not show yet. */
const reserved = new WeakMap<Broker, number>();

function countsOf(bucket: Bucket): ReadonlyMap<number, number> {
  const known = counted.get(bucket);
  if (known !== undefined) return known;
  const counts = new Map<number, number>();
  for (const { replicas } of [...bucket.values()].flatMap((record) => listPartitionsOf(record))) {
    const id = replicas[0] ?? 0;
    counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  counted.set(bucket, counts);
  return counts;
}

/** The partitions that one request creates. */
export class PartitionReservation {
  readonly #broker: Broker;
  #existing = 0;
  #taken = 0;
  #isOutcomeUnknown = false;

  constructor(broker: Broker) {
    this.#broker = broker;
    // Partitions on brokers that exist only in the metadata have no logs.
    for (const counts of broker.image.topics.map(countsOf)) {
      for (const id of broker.runningIds) this.#existing += counts.get(id) ?? 0;
    }
  }

  /** Returns the refusal if there is no room for this many more. The store refuses counts below 1. */
  take(count: number): Outcome | null {
    if (count < 1) return null;
    const errorCode = ErrorCode.INVALID_PARTITIONS;
    if (this.#taken + count > MAX_REQUEST_PARTITIONS) return { errorCode, errorMessage: TOO_MANY_IN_REQUEST };
    const pending = (reserved.get(this.#broker) ?? 0) + count;
    if (this.#existing + pending > MAX_CLUSTER_PARTITIONS) {
      return {
        errorCode,
        errorMessage: `The cluster can have at most ${MAX_CLUSTER_PARTITIONS} partitions. Delete topics first.`,
      };
    }
    reserved.set(this.#broker, pending);
    this.#taken += count;
    return null;
  }

  noteOutcome(response: StoreResult): void {
    this.#isOutcomeUnknown ||= 'error' in response && response.error.code === 'OutcomeUnknown';
  }

  /** Must be called once, when the response is sent. */
  release(): void {
    const broker = this.#broker;
    const free = (): void => void reserved.set(broker, (reserved.get(broker) ?? 0) - this.#taken);
    if (this.#isOutcomeUnknown) broker.deadlines.add(broker.shell.now() + UNKNOWN_OUTCOME_MS, free);
    else free();
  }
}
