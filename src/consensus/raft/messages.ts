/**
 * The types of the consensus core: members, messages between nodes, and the inputs and outputs of one node. Messages
 * are Raft's (paper figure 2, thesis 3, 4, 6.4, 9.6). A voter is a pair of node id and incarnation, as in KIP-853.
 */
import type { EntryRun, PackedPayloads } from './entries.ts';

// ------------------------------------------------------------ members

/**
 * Identifies a node's storage. A node that lost its log returns with the same id but another incarnation, and counts as
 * another member.
 */
export interface Member {
  readonly id: number;
  readonly incarnation: string;
}

/** Content of a configuration entry (JSON after the kind byte). Takes effect as soon as it is appended (thesis 4.1). */
export interface Configuration {
  readonly voters: readonly Member[];
  readonly learners: readonly Member[];
}

// ------------------------------------------------------------ messages between nodes

interface Envelope {
  /** A node drops messages for another incarnation, so a message meant for a lost log never reaches its successor. */
  readonly to: Member;
  readonly from: Member;
  /** The sender's term. In PreVote requests, the term that it would campaign in. */
  readonly term: number;
}

export interface VoteRequest extends Envelope {
  readonly kind: 'requestVote' | 'requestPreVote';
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /** The leader ordered this campaign (TimeoutNow), so voters answer although their leader is alive (thesis 4.2.3). */
  readonly leadershipTransfer: boolean;
}
export interface VoteResponse extends Envelope {
  readonly kind: 'voteResponse' | 'preVoteResponse';
  readonly granted: boolean;
}
export interface AppendEntries extends Envelope {
  readonly kind: 'appendEntries';
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly runs: readonly EntryRun[];
  readonly commitIndex: number;
}
export interface AppendResponse extends Envelope {
  readonly kind: 'appendResponse';
  readonly success: boolean;
  /** On success: the last index known to match and synced. On refusal: the `previousIndex` refused. */
  readonly index: number;
  /**
   * On refusal, where the leader may continue: the follower's last position whose index and term are not above the
   * refused one.
   */
  readonly hintIndex: number;
  readonly hintTerm: number;
}
/**
 * A heartbeat also carries a read round. A response shows that the sender still led when the round began (thesis 6.4).
 */
export interface Heartbeat extends Envelope {
  readonly kind: 'heartbeat';
  /** Never higher than what the receiver is known to hold. */
  readonly commitIndex: number;
  /** The latest read round that began in this term. 0 before the first. */
  readonly round: number;
}
export interface HeartbeatResponse extends Envelope {
  readonly kind: 'heartbeatResponse';
  readonly round: number;
}
/** One chunk of a snapshot; the first has offset 0. */
export interface InstallSnapshot extends Envelope {
  readonly kind: 'installSnapshot';
  readonly snapshot: SnapshotDescription;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly done: boolean;
}
export interface InstallSnapshotResponse extends Envelope {
  readonly kind: 'installSnapshotResponse';
  readonly snapshotIndex: number;
  /** The next offset that the receiver needs, so that an interrupted transfer can continue. */
  readonly offset: number;
  readonly installed: boolean;
}
export interface TimeoutNow extends Envelope {
  readonly kind: 'timeoutNow';
}
/** A follower requests a read index from its leader for its own readers. */
export interface ReadIndexRequest extends Envelope {
  readonly kind: 'readIndexRequest';
  readonly id: number;
}
export interface ReadIndexResponse extends Envelope {
  readonly kind: 'readIndexResponse';
  readonly id: number;
  /** Absent if the request was refused: ask again elsewhere. */
  readonly index?: number;
}

export type RaftMessage =
  | VoteRequest
  | VoteResponse
  | AppendEntries
  | AppendResponse
  | Heartbeat
  | HeartbeatResponse
  | InstallSnapshot
  | InstallSnapshotResponse
  | TimeoutNow
  | ReadIndexRequest
  | ReadIndexResponse;

export interface SnapshotDescription {
  readonly index: number;
  readonly term: number;
  /** The configuration in force at `index`. */
  readonly configuration: Configuration;
}

// ------------------------------------------------------------ what a node takes

/** The names of timers. The core starts and stops them, and the shell draws their durations (see `TimerCommand`). */
export type TimerName = 'election' | 'electionSoon' | 'leaderLease' | 'heartbeat' | 'checkQuorum' | 'transfer';

/** A change of one member (thesis 4.1). Only a learner that has caught up can be promoted. */
export type MembershipChange =
  | { readonly kind: 'addLearner'; readonly member: Member }
  | { readonly kind: 'promote'; readonly member: Member }
  | { readonly kind: 'remove'; readonly member: Member };

/** All inputs of a node. Each `id` is chosen by the shell and identifies a request until the node ends. */
export type Input =
  | { readonly kind: 'message'; readonly message: RaftMessage }
  /** Entries to append. They are refused unless `admission` is the open one (see `Leadership`). */
  | { readonly kind: 'propose'; readonly admission: number; readonly payloads: PackedPayloads }
  | { readonly kind: 'read'; readonly id: number }
  /** Never delivered for a timer that has since been restarted or stopped. */
  | { readonly kind: 'timer'; readonly timer: TimerName }
  /** The `Persist` with this sequence is on stable storage. */
  | { readonly kind: 'persisted'; readonly sequence: number }
  /** The state machine asks for up to `bytes` more committed entries and has applied up to `appliedIndex`. */
  | { readonly kind: 'pull'; readonly bytes: number; readonly appliedIndex: number }
  /** Starts an election now. A new cluster does this, so that it need not wait for a time-out. */
  | { readonly kind: 'campaign' }
  /**
   * The link to a member is connected, or that member's threads have ended. A cut, a delay or a pause sends neither.
   */
  | { readonly kind: 'peerUp'; readonly member: Member }
  | { readonly kind: 'peerDown'; readonly member: Member }
  | { readonly kind: 'changeMembership'; readonly id: number; readonly change: MembershipChange }
  | { readonly kind: 'transferLeadership'; readonly id: number; readonly to: number }
  /** The state machine has a snapshot at this index, so the log before it may be compacted. */
  | { readonly kind: 'snapshotDurable'; readonly index: number }
  /** The answer to `Ready.snapshotReads`: bytes to send to that member. `done` marks the last ones of the snapshot. */
  | {
      readonly kind: 'snapshotChunk';
      readonly to: Member;
      readonly index: number;
      readonly offset: number;
      readonly bytes: Uint8Array;
      readonly done: boolean;
    }
  /** Answers a `Ready.snapshotWrites` with `done`: the state machine has restored the snapshot, or has failed to. */
  | { readonly kind: 'snapshotRestored'; readonly index: number; readonly ok: boolean };

// ------------------------------------------------------------ what a turn asks of the shell

/** The data that must be on stable storage before `sendAfterPersist` may be sent (thesis 3.8). */
export interface Persist {
  /** Only grows while the node runs, so that a late completion cannot be mistaken for that of a newer write. */
  readonly sequence: number;
  readonly term: number;
  readonly vote: Member | null;
  /** Entries from this index on are void. Null if none are. */
  readonly truncateFrom: number | null;
  readonly entries: readonly EntryRun[];
  /** A received snapshot replaces the log up to its index. */
  readonly snapshot: SnapshotDescription | null;
}

/**
 * Starts or stops a timer. Starting a running timer restarts it. The shell draws the durations when a timer starts (t =
 * electionTimeoutMs):
 *
 * - election: [t, 2t)
 * - electionSoon: [0, t / 12 * 2^attempt), at most the range of election; with `hasYielded` [t / 3, 2t / 3)
 * - leaderLease, checkQuorum, transfer: t
 * - heartbeat: heartbeatIntervalMs
 */
export type TimerCommand =
  | { readonly action: 'start'; readonly timer: TimerName; readonly attempt: number; readonly hasYielded?: true }
  | { readonly action: 'stop'; readonly timer: TimerName };

/**
 * A read may be answered from a state that has applied `index`. A null `index` refuses the read, since this node cannot
 * confirm it.
 */
export interface ReadResponse {
  readonly id: number;
  readonly index: number | null;
}

export type RefusalReason =
  | 'notLeader'
  | 'changeInProgress'
  | 'notCaughtUp'
  | 'noQuorum'
  | 'unknownMember'
  | 'alreadyMember'
  | 'lastVoter'
  | 'timeout';

/** Outcome of a `changeMembership` (committed) or `transferLeadership` (another node leads). */
export interface RequestResponse {
  readonly id: number;
  readonly refused: RefusalReason | null;
}

export type Role = 'leader' | 'follower' | 'preCandidate' | 'candidate' | 'learner';

/**
 * What clients may know of this node's role. `admission` is a number while the node takes proposals, and null
 * otherwise. Each opening has its own number, and a proposal names the one that it was made for. So nothing that a
 * client sends after a refusal can overtake what was refused.
 */
export interface Leadership {
  readonly role: Role;
  readonly term: number;
  readonly leader: number | null;
  readonly admission: number | null;
  /** The leader has committed an entry of its own term: reads are possible, the cluster is usable. */
  readonly committedInTerm: boolean;
}

/**
 * Read `length` bytes of the snapshot at `index` (or a later one) for `to`, from `offset`; answer with the input
 * `snapshotChunk`.
 */
export interface SnapshotRead {
  readonly to: Member;
  readonly index: number;
  readonly offset: number;
  readonly length: number;
}

/**
 * Store this chunk of a received snapshot. If it is the last one (`done`), restore the snapshot and answer with the
 * input `snapshotRestored`.
 */
export interface SnapshotWrite {
  readonly snapshot: SnapshotDescription;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly done: boolean;
}

/** The output of a turn. The shell performs its fields in the order in which `performTurn` yields them. */
export interface Ready {
  /** Contains nothing that needs a sync first, except a leader's entries, whose term is already synced. */
  readonly sendNow: readonly RaftMessage[];
  readonly persist: Persist | null;
  readonly sendAfterPersist: readonly RaftMessage[];
  /**
   * Committed entries in order. They stay within the state machine's credit and within the part of the log that this
   * node has synced.
   */
  readonly apply: readonly EntryRun[];
  readonly reads: readonly ReadResponse[];
  readonly answers: readonly RequestResponse[];
  /** In order. Only the last command for each timer counts. */
  readonly timers: readonly TimerCommand[];
  readonly snapshotReads: readonly SnapshotRead[];
  readonly snapshotWrites: readonly SnapshotWrite[];
  /** Null unless it changed. */
  readonly leadership: Leadership | null;
  /** Null unless the configuration in force has changed, because one was appended or rolled back. */
  readonly configuration: Configuration | null;
}
