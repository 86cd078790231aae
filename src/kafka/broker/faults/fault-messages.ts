/** The messages about faults between the host and a broker. Types only. */
import type { NamedPartition } from '../log/partition-state.ts';
import type { ArrivedRequest } from './recorded-requests.ts';

/** A request fault as brokers receive it. See `RequestFault`. A null selector matches everything. */
export interface Disturbance {
  readonly id: number;
  readonly apis: readonly string[] | null;
  readonly clientId: string | null;
  readonly group: string | null;
  readonly transactionalId: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly offset: number | null;
  /** Whether the host must decide on each selected request. */
  readonly asks: boolean;
  /** Whether each affected request waits until the host releases it. */
  readonly holds: boolean;
  readonly delayMs: number;
  readonly errorCode: number | null;
  readonly disconnects: boolean;
  /** Whether the fault applies after the request has taken effect. Null: that depends on the error. */
  readonly afterEffect: boolean | null;
  readonly endFetchAt: number | null;
  readonly durationMs: number | null;
  /** All brokers share this memory. See `fault-counts.ts`. */
  readonly counts: BigInt64Array;
}

/** What a broker sends to the host about a fault. A request with a `ticket` waits for a `FaultReply`. */
export type FaultNotice =
  | {
      readonly kind: 'asked' | 'firedFirst' | 'fired';
      readonly fault: number;
      readonly ticket: number | null;
      readonly request: CaughtRequest;
    }
  | { readonly kind: 'answered'; readonly fault: number };

export interface FaultReply {
  readonly ticket: number;
  /** The host's decision on whether the fault applies to the request. */
  readonly isWanted: boolean;
}

/** A request that a fault has selected. */
export interface CaughtRequest extends ArrivedRequest {
  /** The request's partitions that the fault selects. */
  readonly partitions: readonly CaughtPartition[];
}

export interface CaughtPartition extends NamedPartition {
  /**
   * The offset at which a Produce would write or a Fetch reads, or the offset being committed. Null for other APIs, or
   * if another broker is the leader.
   */
  readonly offset: number | null;
  /** The number of messages in a Produce. Otherwise 0. */
  readonly count: number;
}
