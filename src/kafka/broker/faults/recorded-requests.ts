/** The requests of clients as `cluster.recordRequests()` returns them. */
import type { NamedPartition } from '../log/partition-state.ts';

/** The number of recorded requests that a broker buffers until the host collects them. Older ones are dropped. */
export const MAX_UNTAKEN_REQUESTS = 10_000;

export interface ArrivedRequest {
  /** When the request arrived, in milliseconds since the Unix epoch. */
  readonly at: number;
  readonly broker: number;
  /** The Kafka API name, such as 'Produce'. */
  readonly api: string;
  readonly version: number;
  readonly clientId: string | null;
  /** Identifies the connection in the whole cluster. */
  readonly connection: string;
  /** The name of the listener at which it arrived. */
  readonly listener: string;
  /** The request body, with Kafka's field names. Byte fields are replaced by their length. */
  readonly request: Readonly<Record<string, unknown>>;
}

/** A recorded request with its outcome. */
export interface ClientRequest extends ArrivedRequest {
  /** The response body. Null if the client expected no response, or the connection was closed before there was one. */
  readonly answer: Readonly<Record<string, unknown>> | null;
  readonly answeredAt: number;
  /** The id of the fault that hit it. */
  readonly fault: number | null;
  /** The connection was closed first, so the client has not received `answer`. */
  readonly closed: boolean;
  /** The Kafka name of the first error in the response that the client received. */
  readonly error: string | null;
  /** The batches of a Produce request. Empty for other APIs. */
  readonly batches: readonly RecordedBatch[];
  /** The messages that a Fetch returned. Empty for other APIs. */
  readonly delivered: readonly DeliveredRange[];
  /** Only in ShareFetch and ShareAcknowledge. */
  readonly shared?: readonly SharedRange[];
  /** The offsets of an OffsetCommit or TxnOffsetCommit. Empty for other APIs. */
  readonly commits: readonly (NamedPartition & { readonly offset: number; readonly error: string | null })[];
}

/** A range of messages that was delivered to a share group member, or that the member acknowledged with `deeds`. */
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
  /**
   * A digest of each message's key and value. Empty if the messages cannot be read, or the recording has reached its
   * digest limit.
   */
  readonly digests: readonly string[];
  /** A digest of the key of each message in `digests`. Null for a message without a key. */
  readonly keyDigests?: readonly (string | null)[];
  /** The keys of the batch's first messages, as strings. */
  readonly keys?: readonly (string | null)[];
  /**
   * The offset at which the leader appended the batch, even if the client never learned it. Null if it was not
   * appended, or that is unknown.
   */
  readonly offset: number | null;
  /** The error that the client received for this batch. */
  readonly error: string | null;
}

/** The offset range of the messages in a response. `to` is exclusive. */
export interface DeliveredRange extends NamedPartition {
  readonly from: number;
  readonly to: number;
}
