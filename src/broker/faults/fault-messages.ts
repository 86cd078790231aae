/** What the host and a broker tell each other about faults. Types only. */
import type { NamedPartition } from '../log/partition-state.js';
import type { ArrivedRequest } from './recorded-requests.js';

/** What shall happen to some requests of clients. See `RequestFault`. A selector that is null selects all. */
export interface Disturbance {
  readonly id: number;
  readonly apis: readonly string[] | null;
  readonly clientId: string | null;
  readonly group: string | null;
  readonly transactionalId: string | null;
  readonly topic: string | null;
  readonly partition: number | null;
  readonly offset: number | null;
  /** The host decides about each selected request. */
  readonly asks: boolean;
  /** Each request that is hit waits for the host. */
  readonly holds: boolean;
  readonly delayMs: number;
  readonly errorCode: number | null;
  readonly disconnects: boolean;
  /** Null: it depends on the error. */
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
  /** The verdict about a request for which the broker has asked. */
  readonly isWanted: boolean;
}

/** A request that a fault has selected. */
export interface CaughtRequest extends ArrivedRequest {
  /** Those that the fault selects. */
  readonly partitions: readonly CaughtPartition[];
}

export interface CaughtPartition extends NamedPartition {
  /** Where a Produce would write, where a Fetch reads, or what is committed. Null: another API, or another leader. */
  readonly offset: number | null;
  /** The number of messages in a Produce. Otherwise 0. */
  readonly count: number;
}
