/** What `watchLinks()` yields: the messages between nodes, and the changes of nodes that explain them. Types only. */
import type { AppendEntries, InstallSnapshot, RaftMessage, Role } from '../raft/messages.ts';

/** A message without the content of its entries or of its snapshot. */
type MessageFields =
  | Exclude<RaftMessage, AppendEntries | InstallSnapshot>
  | (Omit<AppendEntries, 'runs'> & { readonly entries: number })
  | (Omit<InstallSnapshot, 'snapshot' | 'bytes'> & { readonly snapshotIndex: number });

/** One plain object type for each kind, so that a user's declarations need no internal name. */
type OnLink<Message> = Message extends unknown
  ? Plain<Timed & Omit<Message, 'from' | 'to'> & { from: number; to: number; dropped: boolean }>
  : never;
type Plain<Fields> = { readonly [Name in keyof Fields]: Fields[Name] };

interface Timed {
  /** Unix milliseconds, with fractions. It never decreases from one item to the next. */
  readonly at: number;
}

/** `at` is the time when the link has delivered or dropped it. */
export type LinkMessage = OnLink<MessageFields>;

export interface RoleChange extends Timed {
  readonly kind: 'role';
  readonly node: number;
  readonly role: Role | 'stopped';
  /** Absent for a stopped node. */
  readonly term?: number;
}

/** A follower has removed the entries from this index on, since they conflict with its leader's log. */
export interface LogDiscard extends Timed {
  readonly kind: 'discard';
  readonly node: number;
  readonly fromIndex: number;
}

/** The reader was too slow for this many items. */
export interface SkippedItems extends Timed {
  readonly kind: 'skipped';
  readonly count: number;
}

export type LinkItem = LinkMessage | RoleChange | LogDiscard | SkippedItems;

/** A fault that begins or ends. Only the service's stream has these, since `watchLinks()` has promised its kinds. */
export type FaultItem =
  | (Timed & { readonly kind: 'paused' | 'resumed'; readonly node: number })
  /** `isOneWay`: only the direction from `node` to `peer`. */
  | (Timed & {
      readonly kind: 'cut' | 'healed';
      readonly node: number;
      readonly peer: number;
      readonly isOneWay: boolean;
    });

export type RecordedItem = LinkItem | FaultItem;
