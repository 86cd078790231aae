/**
 * What a node knows of one other member: its connection, its vote and, on a leader, its replication progress. The
 * states probe, replicate and snapshot limit what is in flight (paper 5.3, thesis 10.2.1). `replication.ts` decides
 * what to send.
 */
import { includesMember, sameMember, withoutMember } from './configuration.ts';
import type { Configuration, Member, SnapshotDescription } from './messages.ts';

/** One AppendEntries with entries that has not been acknowledged. */
export interface Inflight {
  readonly lastIndex: number;
  readonly bytes: number;
}

/** A snapshot on its way to a follower. */
export interface SnapshotTransfer {
  readonly snapshot: SnapshotDescription;
  /** The offset that the follower asked for. */
  offset: number;
  /** What the leader waits for: the follower's offset, the shell's bytes, or the follower's response to a chunk. */
  phase: 'polling' | 'reading' | 'sent';
}

export interface Progress {
  readonly member: Member;
  voter: boolean;
  /** False between `peerDown` and `peerUp`. Nothing is sent meanwhile. */
  connected: boolean;
  /** The member's vote in the current election or pre-vote. */
  vote: boolean | null;
  /**
   * Whether the member has sent a message since `checkQuorum` last fired; the next field covers the period before that.
   */
  active: boolean;
  activeBefore: boolean;
  /**
   * probe: one append at a time until one matches. replicate: pipelined. snapshot: the entries that it needs are
   * compacted.
   */
  state: 'probe' | 'replicate' | 'snapshot';
  /** The last index known to be synced on that member. Only grows within a term. */
  matchIndex: number;
  /** The next entry to send; always above `matchIndex`. */
  nextIndex: number;
  /** In state probe: an append is unanswered. */
  probeSent: boolean;
  inflight: Inflight[];
  inflightBytes: number;
  /** Whether the member has acknowledged entries since its previous heartbeat response. */
  progressed: boolean;
  /** The latest read round that the member has acknowledged. */
  ackedRound: number;
  /** Set in state snapshot only. */
  transfer: SnapshotTransfer | null;
}

function createProgress(member: Member, voter: boolean): Progress {
  return {
    member,
    voter,
    connected: true,
    vote: null,
    active: false,
    activeBefore: false,
    state: 'probe',
    matchIndex: 0,
    nextIndex: 1,
    probeSent: false,
    inflight: [],
    inflightBytes: 0,
    progressed: false,
    ackedRound: 0,
    transfer: null,
  };
}

/** One entry for each member but `self`, voters first. Members that stay keep what is `known` of them. */
export function progressOfMembers(
  { voters, learners }: Configuration,
  self: Member,
  known: readonly Progress[],
): Progress[] {
  const find = (member: Member): Progress =>
    known.find((each) => sameMember(each.member, member)) ?? createProgress(member, false);
  const others = (members: readonly Member[]): Progress[] => withoutMember(members, self).map(find);
  const progress = [...others(voters), ...others(learners)];
  for (const each of progress) each.voter = includesMember(voters, each.member);
  return progress;
}

/** Resets what holds for one term only. The state of the connection stays. */
export function resetProgress(progress: Progress, nextIndex: number): void {
  const fresh = createProgress(progress.member, progress.voter);
  Object.assign(progress, fresh, { connected: progress.connected, nextIndex });
}

/**
 * Whether the member's threads run, as far as this node knows, and it sent a message within the last two `checkQuorum`
 * periods.
 */
export function isReachable(progress: Progress): boolean {
  return progress.connected && (progress.active || progress.activeBefore);
}

export function startProbe(progress: Progress, nextIndex: number): void {
  progress.state = 'probe';
  progress.nextIndex = Math.max(nextIndex, progress.matchIndex + 1);
  progress.probeSent = false;
  progress.inflight = [];
  progress.inflightBytes = 0;
  progress.transfer = null;
}

function startReplicate(progress: Progress): void {
  startProbe(progress, progress.matchIndex + 1);
  progress.state = 'replicate';
}

export function startSnapshot(progress: Progress, snapshot: SnapshotDescription): void {
  startProbe(progress, progress.nextIndex);
  progress.state = 'snapshot';
  progress.transfer = { snapshot, offset: 0, phase: 'polling' };
}

/** Records that an append with entries up to `lastIndex` was sent. The next one need not wait for its answer. */
export function noteSent(progress: Progress, lastIndex: number, bytes: number): void {
  if (progress.state !== 'replicate') return;
  progress.nextIndex = lastIndex + 1;
  progress.inflight.push({ lastIndex, bytes });
  progress.inflightBytes += bytes;
}

/**
 * Records that the member holds every entry up to `index`. Late and repeated acknowledgements change nothing.
 * `baseIndex`: the entry before the first that the leader still has.
 */
export function noteMatch(progress: Progress, index: number, baseIndex: number): void {
  progress.progressed = true;
  progress.matchIndex = Math.max(progress.matchIndex, index);
  progress.nextIndex = Math.max(progress.nextIndex, progress.matchIndex + 1);
  if (progress.state === 'replicate') {
    while (progress.inflight[0] !== undefined && progress.inflight[0].lastIndex <= progress.matchIndex) {
      progress.inflightBytes -= progress.inflight[0].bytes;
      progress.inflight.shift();
    }
  } else if (progress.matchIndex >= baseIndex) {
    startReplicate(progress);
  } else if (progress.transfer === null || progress.matchIndex >= progress.transfer.snapshot.index) {
    startProbe(progress, progress.matchIndex + 1);
  }
}

/** Whether this refusal of `previousIndex` is new, and not a stale response that later ones have overtaken. */
export function isFreshRefusal(progress: Progress, previousIndex: number): boolean {
  if (progress.state === 'replicate') return previousIndex > progress.matchIndex;
  return progress.state === 'probe' && previousIndex === progress.nextIndex - 1;
}
