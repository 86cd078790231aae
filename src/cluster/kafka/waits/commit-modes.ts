/**
 * Finds the groups that commit as they process messages. Their lag shows work in flight, whereas the lag of a group
 * that commits on a timer shows nothing. No request says which kind a group is, so there is one rule: a group counts
 * once its first commit or two commits in a row were prompt, or once it has committed the messages of one fetch one by
 * one. It stops counting once its commits keep a fixed interval, whenever their messages arrive. Pure.
 */
import type { Activity, Commit, PartitionRecord, Span } from '../../../kafka/broker/clients/activity.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { Consumers } from './consumers.ts';
import { NOTICEABLE_MS, PROMPT_MS } from '../../../kafka/broker/wait-durations.ts';

/** From this score on, a group counts as committing on a timer. */
const TIMER_SCORE = 4;

interface CommitMode {
  commitsAsItWorks: boolean;
  /** Whether the last commit was late. A timer is prompt now and then by chance, but rarely twice in a row. */
  wasLate: boolean;
  /** Rises with each commit that is on time for a timer, and falls with each other, so one outlier costs little. */
  timerScore: number;
  /** The last commit of new messages, and how long after the previous one and after those messages it came. */
  last: { readonly at: number; readonly gapMs: number; readonly delayMs: number };
  /** The time of the last commit that was evaluated. */
  checkedAt: number;
  /**
   * Whether the group has ever committed all it received. Some programs commit the last message's offset instead of the
   * next, and never catch up.
   */
  hasCaughtUp: boolean;
}

const UNKNOWN: CommitMode = {
  commitsAsItWorks: false,
  wasLate: false,
  timerScore: 0,
  last: { at: 0, gapMs: 0, delayMs: 0 },
  checkedAt: 0,
  hasCaughtUp: false,
};

interface SeenCommit extends Commit {
  /** The previous commit, if it was recorded. */
  readonly former: Commit | undefined;
  /** The earlier deliveries to the committing client id. */
  readonly deliveries: readonly Span[];
}

export class CommitModes {
  readonly #commitModes = new Map<string, CommitMode>();

  /** How many uncommitted messages of a partition show that the group is at work. */
  leastLagOf(groupId: string): number {
    const commitMode = this.#commitModes.get(groupId);
    if (commitMode?.commitsAsItWorks !== true) return Infinity;
    return commitMode.hasCaughtUp ? 1 : 2;
  }

  /** Whether the group's next commit can show a timer. */
  mayHaveTimer(groupId: string): boolean {
    return this.#commitModeOf(groupId).timerScore === TIMER_SCORE - 1;
  }

  /** Evaluates new commits. `counts`: whether a write to this topic can be a sign of work. */
  update({ facts: { groups, activity } }: Consumers, counts: (topic: string) => boolean, hadOutage = false): void {
    const present = new Set(groups.map(({ groupId }) => groupId));
    const isNew = ({ groupId, firstAt }: Commit): boolean =>
      present.has(groupId) && firstAt > this.#commitModeOf(groupId).checkedAt;
    const commits = findCommits(activity, isNew).sort((one, other) => one.firstAt - other.firstAt);
    if (commits.length === 0) return;
    const written = activity.connections.flatMap(({ partitions }) => partitions.filter(({ topic }) => counts(topic)));
    const writtenAt = written.flatMap((each) => each.written.map(({ lastAt }) => lastAt));
    for (const [groupId, own] of Map.groupBy(commits, (commit) => commit.groupId)) {
      const commitMode = this.#commitModeOf(groupId);
      for (const [at, request] of Map.groupBy(own, ({ firstAt }) => firstAt)) {
        commitMode.checkedAt = at;
        const advancing = request.filter((commit) => coveredBy(commit).length > 0);
        if (advancing.length === 0) continue;
        const hasWritten = writtenAt.some((time) => time <= at && at - time <= PROMPT_MS);
        const isLate = !isPrompt(advancing, at, hasWritten);
        commitMode.commitsAsItWorks ||=
          advancing.some((each) => isStep(each, hadOutage)) || !(isLate || commitMode.wasLate);
        commitMode.wasLate = isLate;
        checkForTimer(commitMode, advancing, at);
        commitMode.hasCaughtUp ||= advancing.some(({ offset, deliveries }) =>
          deliveries.some(({ to }) => to === offset),
        );
      }
    }
  }

  /** Call this when a test has ended before the group committed its messages. That commit is late. */
  missed(groupId: string): void {
    this.#commitModeOf(groupId).wasLate = true;
  }

  keepOnly(exists: (groupId: string) => boolean): void {
    for (const groupId of this.#commitModes.keys()) if (!exists(groupId)) this.#commitModes.delete(groupId);
  }

  #commitModeOf(groupId: string): CommitMode {
    return this.#commitModes.getOrInsertComputed(groupId, () => ({ ...UNKNOWN }));
  }
}

function findCommits({ connections }: Activity, isWanted: (commit: Commit) => boolean): SeenCommit[] {
  const records = connections.flatMap(({ clientId, partitions }) => partitions.map((each) => ({ clientId, ...each })));
  const keyOf = ({ clientId, topic, partition }: PartitionRecord & { clientId: string }): string =>
    `${partitionId(topic, partition)} ${clientId}`;
  const byReader = Map.groupBy(records, keyOf);
  return records.flatMap((record) =>
    record.commits.flatMap((commit, index) => {
      if (!isWanted(commit)) return [];
      const delivered = byReader.get(keyOf(record))?.flatMap((each) => each.delivered) ?? [];
      const former = record.commits.slice(0, index).findLast(({ groupId }) => groupId === commit.groupId);
      return { ...commit, former, deliveries: delivered.filter(({ firstAt }) => firstAt <= commit.firstAt) };
    }),
  );
}

/** The deliveries with messages that this commit is the first to cover. */
function coveredBy({ offset, former, deliveries }: SeenCommit): Span[] {
  return deliveries.filter(({ from, to }) => from < offset && to > (former?.offset ?? -1));
}

/** Whether the commit covers just one more message, which the consumer already held at its previous commit. */
function isStep(commit: SeenCommit, hadOutage: boolean): boolean {
  const { offset, former, deliveries } = commit;
  if (former?.offset !== offset - 1) return false;
  // A timer's commit that an outage or an earlier test has delayed can follow a later fetch, but it splits none.
  const mayBeDelayed = hadOutage || !deliveries.some(({ from }) => from < former.offset);
  return coveredBy(commit).some(({ from, to, lastAt }) => lastAt <= former.firstAt && (to - from > 1 || !mayBeDelayed));
}

/** Steady work is periodic too, but its commits follow their messages by a constant delay, or work off a backlog. */
function checkForTimer(commitMode: CommitMode, commits: readonly SeenCommit[], at: number): void {
  const { last, timerScore } = commitMode;
  const gapMs = at - last.at;
  const delayMs = at - commits.flatMap(coveredBy).reduce((first, span) => Math.min(first, span.firstAt), at);
  // A timer skips the commit if nothing is new, and every client's default interval is a number of seconds.
  const errorMs = Math.min(Math.abs(gapMs - last.gapMs), Math.abs(gapMs - Math.round(gapMs / 1_000) * 1_000));
  const isOnTime = last.at > 0 && errorMs <= PROMPT_MS / 2 && gapMs > Math.max(delayMs, NOTICEABLE_MS - PROMPT_MS);
  const mayBeWork = timerScore === TIMER_SCORE - 1 && Math.abs(delayMs - last.delayMs) <= NOTICEABLE_MS / 4;
  commitMode.timerScore = Math.min(Math.max(0, timerScore + (isOnTime && !mayBeWork ? 1 : -1)), 2 * TIMER_SCORE);
  commitMode.last = { at, gapMs, delayMs };
  if (commitMode.timerScore >= TIMER_SCORE) commitMode.commitsAsItWorks = false;
}

/**
 * Whether the commits mark the end of work. Timing alone is not enough: while messages flow, a timer's commit also
 * follows a delivery closely, but it covers many deliveries.
 */
function isPrompt(commits: readonly SeenCommit[], at: number, hasWritten: boolean): boolean {
  const covered = commits.flatMap(coveredBy);
  const firstAt = covered.reduce((first, span) => Math.min(first, span.firstAt), at);
  const lastAt = covered.reduce((last, span) => Math.max(last, span.lastAt), 0);
  return lastAt - firstAt <= PROMPT_MS && (hasWritten || at - lastAt <= PROMPT_MS);
}
