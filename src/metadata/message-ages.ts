/**
 * Tracks how much `cluster.age()` has aged a partition's messages. An offset may be reused after a wipe, an unclean
 * election or a restore, but never in the same leader epoch. So a mark has both an offset and an epoch.
 */
import { agesIn, MAX_MARKS } from './ages.ts';
import type { ResourceSettings } from './model.ts';

/** The messages before the offset `before` that were written up to the leader epoch `lastEpoch` are older by `ms`. */
export type MessageMark = readonly [before: number, lastEpoch: number, ms: number];

/** Message age marks, oldest first. */
export type MessageAges = readonly MessageMark[];

export const NO_MESSAGE_AGES: MessageAges = [];
/** The offset or epoch of a mark that has no such bound. */
export const UNBOUNDED = Number.MAX_SAFE_INTEGER;

export function messageAgesIn(stored: ResourceSettings | undefined): MessageAges {
  if (stored === undefined) return NO_MESSAGE_AGES;
  if (!isOfOlderRules(stored)) return JSON.parse(stored.values['messages'] ?? '[]') as MessageAges;
  return agesIn(stored).map(({ before, ms, isEpoch }) =>
    isEpoch ? [UNBOUNDED, before - 1, ms] : [before, UNBOUNDED, ms],
  );
}

/** Under rules version 13, a mark had either an offset or an epoch. */
export function isOfOlderRules({ values }: ResourceSettings): boolean {
  return values['marks'] !== undefined;
}

/** `name`: the key of the partition. Without marks, the record is empty. */
export function storedAges(name: string, ages: MessageAges): ResourceSettings {
  return { kind: 'age', name, values: ages.length === 0 ? {} : { messages: JSON.stringify(ages) } };
}

export function messageAgedMs(ages: MessageAges, offset: number, epoch: number): number {
  let sum = 0;
  for (const [before, lastEpoch, ms] of ages) if (offset < before && epoch <= lastEpoch) sum += ms;
  return sum;
}

/** Marks whose messages lie before `start` are dropped, since the log has lost those. */
export function withMessageMark(ages: MessageAges, added: MessageMark, start: number): MessageAges {
  const [before, lastEpoch, ms] = added;
  const last = ages.at(-1);
  const isSame = last?.[0] === before && last[1] === lastEpoch;
  const all: MessageAges = isSame ? [...ages.slice(0, -1), [before, lastEpoch, last[2] + ms]] : [...ages, added];
  const marks = all.filter(([end]) => end > start);
  const [first, second, ...others] = marks;
  if (first === undefined || second === undefined || marks.length <= MAX_MARKS) return marks;
  // When two marks are merged, only the messages that both cover keep the second one's age, so that no message is aged
  // too much.
  return [[Math.min(first[0], second[0]), Math.min(first[1], second[1]), first[2] + second[2]], ...others];
}
