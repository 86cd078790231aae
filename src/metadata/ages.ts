/**
 * Tracks what `cluster.age()` has aged. Stored timestamps never change. Instead, each call leaves a mark, and offsets,
 * transactions and logins from before the mark count as older. `message-ages.ts` has the marks for messages.
 */
import { settingsKey, type ResourceSettings } from './model.ts';
import type { Image, ReadableImage } from './image.ts';
import { findSettings } from './settings/resource-settings.ts';

/** A thousand years. */
export const MAX_AGE_MS = 31_557_600_000_000;
/** The limit on marks. Beyond it the two oldest are merged, so that data created between those two calls ages less. */
export const MAX_MARKS = 500;

export interface AgeMark {
  /** A time in Unix ms. Under rules version 13 it may also be an offset. */
  readonly before: number;
  readonly ms: number;
  /**
   * Only under rules version 13: `before` is a leader epoch, since the partition had no leader to report its end
   * offset.
   */
  readonly isEpoch?: true;
}

/**
 * Also expires whatever is now too old. Result: the time before which everything is aged, and the aborted transactions.
 */
export interface AgeMetadata {
  ms: number;
}

export interface AgedMetadata {
  readonly before: number;
  readonly transactionalIds: readonly string[];
}

/** Result: null. */
export interface AgeMessages {
  ms: number;
  /** Topics that are gone are skipped. */
  topics: readonly {
    topicId: string;
    /** The end offset of each partition, or -1 if it has no leader. */
    ends: readonly number[];
    /** The log start offset of each partition. Default: 0. */
    starts?: readonly number[];
    /** The epochs of the leaders that reported `ends`. Default: the current epochs. */
    leaderEpochs?: readonly number[];
  }[];
}

/** Age marks, oldest first. */
export type Ages = readonly AgeMark[];

const NO_AGES: Ages = [];

const TIME_KEY = agesKey();
/** Caches only the last parsed marks, since a store keeps thousands of earlier records for its watchers. */
let parsed: { readonly stored: ResourceSettings; readonly ages: Ages } | null = null;

/** The settings key of the marks. `name`: a partition key, or '' for the time-based marks. */
export function agesKey(name = ''): string {
  return settingsKey({ kind: 'age', name });
}

export function agesIn(stored: ResourceSettings | undefined): Ages {
  if (stored === undefined) return NO_AGES;
  if (parsed?.stored !== stored) parsed = { stored, ages: JSON.parse(stored.values['marks'] ?? '[]') as Ages };
  return parsed.ages;
}

/** How much something from time `since` has been aged. */
function agedMs(ages: Ages, since: number): number {
  let sum = 0;
  for (const { before, ms } of ages) if (since < before) sum += ms;
  return sum;
}

/** The age at `timestamp` of something from time `since`, including aging. */
export function ageAt(image: ReadableImage, since: number, timestamp: number): number {
  return timestamp - since + agedMs(agesIn(findSettings(image, TIME_KEY)), since);
}

/** How much something from a given time has been aged, according to a broker's image. */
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
