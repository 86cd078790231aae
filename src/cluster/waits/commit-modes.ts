/**
 * Finds the groups that commit as they process messages. Their lag shows work in flight, whereas the lag of a group
 * that commits on a timer shows nothing. No request says which kind a group is, so there is one rule: a group counts
 * once its first commit or two commits in a row were prompt, or once it has committed the messages of one fetch one by
 * one. It then counts for as long as it exists. Pure.
 */
import type { Activity, Commit, PartitionRecord, Span } from '../../broker/clients/activity.js';
import { groupBy } from '../../collections/group-by.js';
import { partitionId } from '../../metadata/model.js';
import type { Consumers } from './consumers.js';

/** A commit this soon after a delivery or a write counts as prompt: it is taken to mark the end of that work. */
const PROMPT_MS = 75;

interface CommitMode {
  /** Never returns to false. */
  commitsAsItWorks: boolean;
  /** Whether the last commit was late. A timer is prompt now and then by chance, but rarely twice in a row. */
  wasLate: boolean;
  /** The time of the last commit that was evaluated. */
  checkedAt: number;
  /**
   * Whether the group has ever committed all it received. Some programs commit the last message's offset instead of the
   * next, and never catch up.
   */
  hasCaughtUp: boolean;
}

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

  /** Evaluates new commits. `counts`: whether a write to this topic can be a sign of work. */
  update({ facts: { groups, activity } }: Consumers, counts: (topic: string) => boolean): void {
    const present = new Set(groups.map(({ groupId }) => groupId));
    const isNew = ({ groupId, firstAt }: Commit): boolean =>
      present.has(groupId) && firstAt > this.#commitModeOf(groupId).checkedAt;
    const commits = findCommits(activity, isNew).sort((one, other) => one.firstAt - other.firstAt);
    if (commits.length === 0) return;
    const written = activity.connections.flatMap(({ partitions }) => partitions.filter(({ topic }) => counts(topic)));
    const writtenAt = written.flatMap((each) => each.written.map(({ lastAt }) => lastAt));
    for (const [groupId, own] of groupBy(commits, (commit) => commit.groupId)) {
      const commitMode = this.#commitModeOf(groupId);
      for (const [at, request] of groupBy(own, ({ firstAt }) => firstAt)) {
        commitMode.checkedAt = at;
        const advancing = request.filter((commit) => coveredBy(commit).length > 0);
        if (advancing.length === 0) continue;
        const hasWritten = writtenAt.some((time) => time <= at && at - time <= PROMPT_MS);
        const isLate = !isPrompt(advancing, at, hasWritten);
        commitMode.commitsAsItWorks ||= advancing.some(isStep) || !(isLate || commitMode.wasLate);
        commitMode.wasLate = isLate;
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
    const known = this.#commitModes.get(groupId);
    const commitMode = known ?? { commitsAsItWorks: false, wasLate: false, checkedAt: 0, hasCaughtUp: false };
    this.#commitModes.set(groupId, commitMode);
    return commitMode;
  }
}

function findCommits({ connections }: Activity, isWanted: (commit: Commit) => boolean): SeenCommit[] {
  const records = connections.flatMap(({ clientId, partitions }) => partitions.map((each) => ({ clientId, ...each })));
  const keyOf = ({ clientId, topic, partition }: PartitionRecord & { clientId: string }): string =>
    `${partitionId(topic, partition)} ${clientId}`;
  const byReader = groupBy(records, keyOf);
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
function isStep(commit: SeenCommit): boolean {
  const { offset, former } = commit;
  return former?.offset === offset - 1 && coveredBy(commit).some(({ lastAt }) => lastAt <= former.firstAt);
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
