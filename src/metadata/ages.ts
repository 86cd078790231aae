/**
 * What `cluster.age()` has made older. No stored time changes. Each call leaves a mark instead, and what lies before
 * the mark counts as older: offsets, transactions and logins by their time. `message-ages.ts` has the marks of
 * messages.
 */
import { settingsKey, type ResourceSettings } from './model.js';
import type { Image, ReadableImage } from './image.js';
import { findSettings } from './settings/resource-settings.js';

/** A thousand years. */
export const MAX_AGE_MS = 31_557_600_000_000;
/** Beyond them, the second oldest call no longer counts for what came after the oldest. */
export const MAX_MARKS = 500;

export interface AgeMark {
  /** A time in Unix ms. Under rules 13 also an offset. */
  readonly before: number;
  readonly ms: number;
  /** Only under rules 13: `before` is a leader epoch, since the partition had no leader that could name its end. */
  readonly isEpoch?: true;
}

/** Also ends what is too old now. Answer: the time before which everything is older, and the aborted transactions. */
export interface AgeMetadata {
  ms: number;
}

export interface AgedMetadata {
  readonly before: number;
  readonly transactionalIds: readonly string[];
}

/** Answer: null. */
export interface AgeMessages {
  ms: number;
  /** Topics that are gone are skipped. */
  topics: readonly {
    topicId: string;
    /** For each partition, or -1 if it has no leader. */
    ends: readonly number[];
    /** Where the logs begin. Default: 0. */
    starts?: readonly number[];
    /** Of the leaders that have named the ends. Default: the present ones. */
    leaderEpochs?: readonly number[];
  }[];
}

/** The oldest first. */
export type Ages = readonly AgeMark[];

const NO_AGES: Ages = [];

const TIME_KEY = agesKey();
/** Only the last ones, since a store keeps thousands of earlier records for its watchers. */
let parsed: { readonly stored: ResourceSettings; readonly ages: Ages } | null = null;

/** `name`: the key of a partition. Default: the marks in time. */
export function agesKey(name = ''): string {
  return settingsKey({ kind: 'age', name });
}

export function agesIn(stored: ResourceSettings | undefined): Ages {
  if (stored === undefined) return NO_AGES;
  if (parsed?.stored !== stored) parsed = { stored, ages: JSON.parse(stored.values['marks'] ?? '[]') as Ages };
  return parsed.ages;
}

/** By how much something from this time is older. */
function agedMs(ages: Ages, since: number): number {
  let sum = 0;
  for (const { before, ms } of ages) if (since < before) sum += ms;
  return sum;
}

/** How old something from this time is at `timestamp`. */
export function ageAt(image: ReadableImage, since: number, timestamp: number): number {
  return timestamp - since + agedMs(agesIn(findSettings(image, TIME_KEY)), since);
}

/** The same for a broker. */
export function agedSince({ settings }: Pick<Image, 'settings'>, since: number): number {
  return agedMs(agesIn(settings.get(TIME_KEY)), since);
}

export function withMark(ages: Ages, name: string, mark: AgeMark): ResourceSettings {
  const last = ages.at(-1);
  const isSame = last?.before === mark.before && last.isEpoch === mark.isEpoch;
  const marks = isSame ? [...ages.slice(0, -1), { ...mark, ms: last.ms + mark.ms }] : [...ages, mark];
  const [first, second, ...others] = marks;
  const kept =
    first && second && marks.length > MAX_MARKS ? [{ ...first, ms: first.ms + second.ms }, ...others] : marks;
  return { kind: 'age', name, values: { marks: JSON.stringify(kept) } };
}
