/** The `modifiedAt` of a topic, which also serves as the version of its record. */
import { has } from '../base/versions/rules.ts';
import type { TopicInfo } from './model.ts';

/** Grows even within one millisecond, or if the clock goes back. The limit is that of a time in a snapshot. */
export function nextModifiedAt(rules: number, { modifiedAt }: TopicInfo, timestamp: number): number {
  const earliest = has(rules, 'growingTopicTimes') ? Math.min(modifiedAt + 1, Number.MAX_SAFE_INTEGER) : modifiedAt;
  return Math.max(earliest, timestamp);
}
