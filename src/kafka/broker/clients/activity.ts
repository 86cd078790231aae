/** A broker's record of each connection, in the form that waits and reports receive. Times are in Unix ms. */
import type { NamedPartition } from '../log/partition-state.ts';

export interface Activity {
  readonly connections: readonly ConnectionRecord[];
  /** Earlier requests may be missing, since a broker has started later or has forgotten closed connections. */
  readonly completeSince: number;
  readonly lateStarts: readonly LateStart[];
  /** When the open connections of each client id last fetched. An id may have several entries. */
  readonly fetchedAt: readonly (readonly [clientId: string, at: number])[];
  /**
   * How many messages were written since the last reset or clear, also by the helpers. A topic may have several
   * entries.
   */
  readonly written: readonly (readonly [topic: string, messages: number])[];
}

/**
 * The record of one connection. Records are not merged by client id, since clients may share an id and each has several
 * connections.
 */
export interface ConnectionRecord {
  /** Unique in the cluster. */
  readonly id: string;
  /** '' if the client sent no client id. */
  readonly clientId: string;
  /** Null while the connection is open. A closed connection has no memberships, fetch or write. */
  readonly closedAt: number | null;
  /** The last transactional id that the connection has used. */
  readonly transactionalId: string | null;
  readonly memberships: readonly Membership[];
  /** The last request as a member of a group. It stays after the member has left or disconnected. */
  readonly lastMembership: Pick<Membership, 'groupId' | 'at'> | null;
  readonly lastSync: Sync | null;
  readonly lastFetch: LastFetch | null;
  readonly lastWrite: LastWrite | null;
  readonly lastLookUp: LookUp | null;
  readonly partialSubscription: PartialSubscription | null;
  /** Topics that did not exist when the connection requested their metadata, with the time of the last response. */
  readonly missedTopics: readonly (readonly [topic: string, at: number])[];
  /** The partitions with messages or commits since the last reset or clear. */
  readonly partitions: readonly PartitionRecord[];
}

/** The outcome of a connection's last request as a member of a group. */
export interface Membership {
  readonly groupId: string;
  readonly memberId: string;
  readonly clientId: string;
  /**
   * `evicted`: the request was refused since the member was removed, other than by a reset. `misplaced`: the
   * coordinator has moved since the request. `disconnected`: the client closed the connection without being redirected.
   * `abandoned`: the client has joined on this connection as another member.
   */
  readonly state: 'joining' | 'accepted' | 'refused' | 'evicted' | 'misplaced' | 'disconnected' | 'abandoned';
  readonly at: number;
  /**
   * With `disconnected`: the broker had just closed another connection with this client id. librdkafka then closes the
   * others too, and bootstraps again.
   */
  readonly mayReconnect?: boolean;
  /** The connection's last JoinGroup without a member id, and the member that it had learned was evicted, if any. */
  readonly newJoin?: { readonly at: number; readonly replaces: string | null } | undefined;
}

/** A member of a classic group has received its assignment. */
export interface Sync {
  readonly memberId: string;
  readonly generation: number;
  readonly at: number;
}

export interface LastFetch {
  readonly at: number;
  /** The ids of the partitions that were fetched at a valid offset. */
  readonly partitions: readonly string[];
  /** The fetch positions, including those of earlier fetches. */
  readonly positions: readonly FetchPosition[];
  /** Whether the consumer skips the messages of aborted transactions. */
  readonly readsCommitted: boolean;
}

/** The offset that a connection has last asked for. */
export interface FetchPosition extends NamedPartition {
  readonly offset: number;
  /** The last time at which the connection was fetching the partition. */
  readonly at: number;
  /** This broker responds with messages, so the consumer need not look for another. */
  readonly isServed: boolean;
}

/** A Metadata request that may create topics. */
export interface LookUp {
  /** The topics that were not ready. The client will request them again. */
  readonly missed: readonly string[];
  readonly at: number;
}

/** The topics that a librdkafka consumer has looked up together. It joins its group with only those that it found. */
export interface PartialSubscription {
  readonly found: readonly string[];
  readonly missed: readonly string[];
}

export interface LastWrite {
  /** `open`: no response yet. `done`: the client will not retry. Any other value is the name of the error. */
  readonly outcome: string;
  readonly topics: readonly string[];
  readonly at: number;
}

/** What has passed through one connection for one partition. Each list has the oldest entry first. */
export interface PartitionRecord extends NamedPartition {
  readonly topicId: string;
  /** The acknowledged writes. A write whose response was dropped by a fault is not included. */
  readonly written: readonly Span[];
  readonly delivered: readonly Delivery[];
  /** Only the latest are kept. */
  readonly commits: readonly Commit[];
}

/** The messages of one response. The oldest responses are merged, and may then have gaps or repeats. */
export interface Span {
  readonly from: number;
  /** The offset after the last message. */
  readonly to: number;
  readonly count: number;
  readonly firstAt: number;
  readonly lastAt: number;
}

export interface Delivery extends Span {
  /** Null: it is unknown. A ShareFetch names its group, but a Fetch does not. */
  readonly groupId: string | null;
}

/** An offset that the broker has accepted. */
export interface Commit {
  readonly groupId: string;
  readonly offset: number;
  /** It takes effect only with its transaction. */
  readonly isTransactional: boolean;
  readonly firstAt: number;
  /** Later than `firstAt` if the client has repeated the offset. */
  readonly lastAt: number;
}

/** A consumer that started reading a partition at its end. */
export interface LateStart extends NamedPartition {
  readonly clientId: string;
  readonly offset: number;
  readonly at: number;
}
