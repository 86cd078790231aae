/** What the connected clients are doing, as the waits and reports ask for it. Types only. */
import type { NamedPartition } from '../log/partition-state.js';

/** The latest requests of the consumers that are connected to one broker. Times are in Unix ms. */
export interface ConsumerActivity {
  /** When members received their assignments. */
  readonly syncs: readonly { readonly memberId: string; readonly generation: number; readonly at: number }[];
  /** One for each connection. `partitions`: the ids of those that it requested at a valid offset. */
  readonly fetches: readonly {
    readonly clientId: string;
    readonly partitions: readonly string[];
    readonly at: number;
    readonly positions: readonly FetchPosition[];
  }[];
  readonly memberships: readonly Membership[];
  readonly writes: readonly LastWrite[];
  readonly lateStarts: readonly LateStart[];
  /** How many messages were written since the last reset. */
  readonly written: number;
}

/** A consumer has begun to read a partition at its end. */
export interface LateStart extends NamedPartition {
  readonly clientId: string;
  readonly offset: number;
  readonly at: number;
}

export interface LastWrite {
  readonly clientId: string;
  /** `open`: it has no response yet. `done`: it will not be repeated. Otherwise the name of its error. */
  readonly outcome: string;
  readonly at: number;
}

/** The offset that a connection has last asked for. */
export interface FetchPosition extends NamedPartition {
  readonly offset: number;
  /** Until when it has asked for the partition. */
  readonly at: number;
  /** This broker responds with messages, so the consumer need not look for another. */
  readonly isServed: boolean;
}

/** The outcome of a connection's last request as a member of a group. */
export interface Membership {
  readonly groupId: string;
  readonly memberId: string;
  readonly clientId: string;
  /**
   * `misplaced`: it was accepted, but the coordinator has moved since. `disconnected`: it was, and the client has
   * closed.
   */
  readonly state: 'joining' | 'accepted' | 'refused' | 'misplaced' | 'disconnected';
  readonly at: number;
}
