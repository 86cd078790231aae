/** The requests of clients as `cluster.recordRequests()` returns them. */
import type { NamedPartition } from '../log/partition-state.js';

/** Of a record of requests, until the host takes them from the broker. Older ones are forgotten. */
export const MAX_UNTAKEN_REQUESTS = 10_000;

export interface ArrivedRequest {
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly broker: number;
  /** Kafka's name, such as 'Produce'. */
  readonly api: string;
  readonly version: number;
  readonly clientId: string | null;
  /** Identifies the connection in the whole cluster. */
  readonly connection: string;
  /** The name of the listener at which it arrived. */
  readonly listener: string;
  /** The request with Kafka's names of its fields. Bytes are replaced by their number. */
  readonly request: Readonly<Record<string, unknown>>;
}

/** A request in a record. */
export interface ClientRequest extends ArrivedRequest {
  /** Null: the client wanted none, or the connection was closed before there was one. */
  readonly answer: Readonly<Record<string, unknown>> | null;
  readonly answeredAt: number;
  /** The id of the fault that hit it. */
  readonly fault: number | null;
  /** The connection was closed first, so the client has not received `answer`. */
  readonly closed: boolean;
  /** Kafka's name of the first error that the client has received in the answer. */
  readonly error: string | null;
  /** Only a Produce has some. */
  readonly batches: readonly RecordedBatch[];
  /** Only a Fetch has some. */
  readonly delivered: readonly DeliveredRange[];
  /** Only in ShareFetch and ShareAcknowledge. */
  readonly shared?: readonly SharedRange[];
  /** Only OffsetCommit and TxnOffsetCommit have some. */
  readonly commits: readonly (NamedPartition & { readonly offset: number; readonly error: string | null })[];
}

/** Messages that a member of a share group has acknowledged with `deeds`, or else has been delivered. */
export interface SharedRange extends DeliveredRange {
  readonly deeds: readonly ('accepted' | 'released' | 'rejected' | 'renewed')[];
  /** 0 in an acknowledgement. */
  readonly deliveryCount: number;
}

export interface RecordedBatch extends NamedPartition {
  /** -1: the producer is not idempotent. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly sequence: number;
  readonly count: number;
  /** One for the key and value of each message. Empty if they cannot be read, or the record has too many. */
  readonly digests: readonly string[];
  /** One for the key of each message that has a digest. Null: it has no key. */
  readonly keyDigests?: readonly (string | null)[];
  /** Those of its first messages, as text. */
  readonly keys?: readonly (string | null)[];
  /** Where the leader has written it, even if the client has not learned that. Null: nowhere, or it is not known. */
  readonly offset: number | null;
  /** The error that the client has received for it. */
  readonly error: string | null;
}

/** The offsets of the messages in a response, without `to` itself. */
export interface DeliveredRange extends NamedPartition {
  readonly from: number;
  readonly to: number;
}
