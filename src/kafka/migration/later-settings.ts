/**
 * Settings that would hinder the copying, so a topic gets them after its messages. Topics may have messages that are
 * older than their settings, and small messages are joined to larger batches.
 */
import type { Settings } from './topics.ts';

/** Settings with which the target would change timestamps or refuse old ones. */
const OF_TIMESTAMPS: ReadonlySet<string> = new Set([
  'message.timestamp.type',
  'message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms',
  'message.timestamp.difference.max.ms',
]);
/** Settings that limit the batch size in the target. */
const OF_SIZES: ReadonlySet<string> = new Set(['max.message.bytes', 'segment.bytes']);
/** Kafka's default of `max.message.bytes`. */
const LARGE_ENOUGH_BYTES = 1_048_588;

export function splitSettings(settings: Settings): { readonly early: Settings; readonly late: Settings } {
  const isLate = ([name, value]: readonly [string, string]): boolean =>
    OF_TIMESTAMPS.has(name) || (OF_SIZES.has(name) && Number(value) < LARGE_ENOUGH_BYTES);
  const all = [...settings];
  return { early: new Map(all.filter((each) => !isLate(each))), late: new Map(all.filter(isLate)) };
}
