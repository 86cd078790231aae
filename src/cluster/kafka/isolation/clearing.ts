/** The context that the steps of one clear share. */
import { ClusterError } from '../../../base/errors/errors.ts';
import type { TopicInfo } from '../../../metadata/model.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import { timeoutMessage, deadlineIn, remainingMs, type Deadline } from '../../../consensus/client/waiting.ts';
import type { RegistryHost } from '../hosts/registry-host.ts';
import type { ClusterParts, WatchedCluster } from '../waits/cluster-snapshot.ts';
import type { BaselineContent } from './isolation-state.ts';
import type { KnownMetadata, KnownTopic } from '../waits/known-metadata.ts';

/** The partitions in one operation. This many fit even with the longest names. */
const PARTITIONS_PER_OPERATION = 2_000;

export interface ClearRequest extends ClusterParts {
  readonly registry: Pick<RegistryHost, 'topics' | 'needsReset' | 'resetWith'>;
  readonly baseline: BaselineContent | null;
  readonly idleTimeoutMs: number;
  readonly quietMs: number;
  readonly deadline: Deadline;
}

export interface Clearing extends ClearRequest, WatchedCluster {}

export function within(deadline: Deadline, ms: number): Deadline {
  return deadlineIn(Math.min(ms, remainingMs(deadline)), deadline.signal, deadline.what, deadline.clock);
}

export function late(deadline: Deadline, reason: string): ClusterError {
  return new ClusterError(
    'Timeout',
    `${timeoutMessage(deadline, [reason])} Use reset(), which deletes the topic instead.`,
  );
}

export function* inParts<Item>(items: readonly Item[]): Generator<Item[], void, void> {
  for (let from = 0; from < items.length; from += PARTITIONS_PER_OPERATION)
    yield items.slice(from, from + PARTITIONS_PER_OPERATION);
}

export function shapeOf(info: TopicInfo): string {
  return `${topicIdOf(info)} ${info.numPartitions}`;
}

/** Whether every topic may have changed since the last clear. */
export function isAllTouched({ baseline, state: { lastClear } }: Clearing, known: KnownMetadata): boolean {
  return baseline !== lastClear.baseline || known.othersChangedAt > lastClear.restoredAt;
}

/** Whether all topics and settings are as the last clear has restored them. */
export function isAsLeft({ baseline, state: { lastClear } }: Clearing, known: KnownMetadata): boolean {
  return baseline === lastClear.baseline && known.changedAt <= lastClear.restoredAt;
}

/** Whether the topic's settings or partitions may have changed since the last clear. */
export function isTouched(clearing: Clearing, known: KnownMetadata, { changedAt }: KnownTopic): boolean {
  return changedAt > clearing.state.lastClear.restoredAt || isAllTouched(clearing, known);
}
