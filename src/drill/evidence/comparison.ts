/** Types for comparing a run with a fault against the quiet runs, and for the resulting evidence. */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import type { Hit } from '../recording.ts';
import { seconds } from '../words.ts';
import type { Message, Sent } from './account.ts';
import type { Run } from './groups.ts';

/**
 * Kinds of evidence, most severe first. Any of the first three rules out a permitted failure.
 *
 * - `lost`: an identifiable message is gone. Only this kind fails a test that has passed.
 * - `changed`: the clients behaved differently than in the quiet runs.
 * - `unproven`: they did less, as they also would in a test that fails by itself, or the runs cannot be compared.
 */
export const KINDS = ['lost', 'changed', 'unproven', 'duplicates', 'delay', 'note'] as const;

export interface Evidence {
  readonly kind: (typeof KINDS)[number];
  readonly text: string;
  /** A suggested fix. Present only if the recorded requests show the setting that it names. */
  readonly remedy?: string | undefined;
  /** Whether to report this evidence even if the test has passed. */
  readonly isNotable?: boolean;
  /** Whether it says only that a topic lacks its last messages, which nobody tried to write. */
  readonly isPrefix?: boolean;
  /** Whether to report it also if the test has passed before the client recovered. */
  readonly isAlwaysShown?: boolean;
}

export interface Comparison {
  readonly run: Run;
  readonly quiet: readonly [Run, Run];
  readonly hit: Hit;
  /**
   * How much longer than the quiet runs this run continued after the fault and after its last new message or commit.
   */
  readonly idleMs: number;
}

/** Longer than a client's usual pauses, such as the 5 s between commits. */
export const SILENCE_MS = 6_000;
export const NOTICEABLE_MS = 1_000;

/** Describes the time of a request, such as "2 s after the fault began, and 12 s before the run ended". */
export function timeOf({ run, hit }: Comparison, { at, fault }: ClientRequest): string {
  // A fault of the service begins with its signal, which is sent while a request is already being held.
  const isBefore = at < hit.at && fault !== hit.faultId;
  const since = isBefore ? 'before the fault' : `${seconds(Math.max(0, at - hit.at))} after the fault began`;
  return `${since}, and ${seconds(Math.max(0, run.account.recording.endedAt - at))} before the run ended`;
}

/** A sentence that names the first of some messages. */
export function naming([first, second]: readonly (Sent | Message)[]): string {
  if (first === undefined) return '';
  const key = 'index' in first ? first.write.keys?.[first.index] : null;
  const place =
    'offset' in first
      ? `at offset ${first.offset} of partition ${first.partition}`
      : `for partition ${first.write.partition}`;
  const withKey = typeof key === 'string' ? `, with the key ${key.startsWith('{') ? key : JSON.stringify(key)}` : '';
  return `${second === undefined ? 'It' : 'The first'} was ${place}${withKey}.`;
}
