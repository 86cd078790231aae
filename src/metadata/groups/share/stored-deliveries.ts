/**
 * The persistent state of a share partition, which outlives its leader. It is stored as the group's offset: `offset` is
 * the first unfinished message, and `metadata` has a letter for each run of messages from there on, preceded by the
 * run's length if that is more than 1. The string begins with the sequence numbers of the leader's claim and of its
 * last write, as in `4:9:3b_a`.
 */

/** `dead`: the message is finished once the dead-letter topic has it. Locks are not stored. */
export type StoredState = 'available' | 'dead' | 'finished';

export interface StoredRun {
  readonly length: number;
  readonly state: StoredState;
  /** The number of completed delivery attempts, at most 25. */
  readonly count: number;
}

const FINISHED = '_';
const LETTERS = { available: 'abcdefghijklmnopqrstuvwxyz', dead: 'ABCDEFGHIJKLMNOPQRSTUVWXYZ' };
const RUN = /(\d*)([a-zA-Z_])/g;

export const STORED_RUNS = /^(?:\d{0,15}[a-zA-Z_])*$/;

/** Never longer than the number of messages that it describes. */
export function encodeRuns(runs: Iterable<StoredRun>): string {
  const merged: { length: number; letter: string }[] = [];
  for (const { length, state, count } of runs) {
    const letter = state === 'finished' ? FINISHED : (LETTERS[state][Math.min(count, 25)] ?? FINISHED);
    const last = merged.at(-1);
    if (last?.letter === letter) last.length += length;
    else merged.push({ length, letter });
  }
  // Messages that were never delivered need no record.
  if (merged.at(-1)?.letter === LETTERS.available[0]) merged.pop();
  return merged.map(({ length, letter }) => (length === 1 ? letter : `${length}${letter}`)).join('');
}

export function decodeRuns(text: string): StoredRun[] {
  return Array.from(text.matchAll(RUN), ([, digits = '', letter = FINISHED]) => {
    const length = Math.max(1, Number(digits));
    if (letter === FINISHED) return { length, state: 'finished', count: 0 };
    const state = LETTERS.available.includes(letter) ? 'available' : 'dead';
    return { length, state, count: LETTERS[state].indexOf(letter) };
  });
}

export interface StoredDeliveries {
  readonly claim: number;
  readonly sequence: number;
  readonly runs: string;
}

export function encodeDeliveries({ claim, sequence, runs }: StoredDeliveries): string {
  return `${claim}:${sequence}:${runs}`;
}

/** An offset that an administrator has set has empty metadata. */
export function decodeDeliveries(metadata: string): StoredDeliveries {
  const [claim, sequence = 0, runs = ''] = metadata.split(':');
  return { claim: Number(claim), sequence: Number(sequence), runs };
}

/** The number of messages above the start offset that do not count as lag. */
export function finishedIn(metadata: string): number {
  return decodeRuns(decodeDeliveries(metadata).runs).reduce(
    (sum, { state, length }) => sum + (state === 'finished' ? length : 0),
    0,
  );
}
