/** The faults that a user can set on a link, and the checks of their values. */
import type { LinkFaultSettings } from '../../consensus/transport/messages.ts';
import { invalid } from '../../base/errors/errors.ts';
import { refuseUnknown } from '../../base/input/known-names.ts';

export interface LinkFaults {
  delayMs?: number | [number, number];
  dropRate?: number;
  duplicateRate?: number;
  reorderRate?: number;
  /** Refuses the next n handshakes. */
  refuseHandshakes?: number;
  /** Breaks the connection once, after n more messages. */
  closeAfterMessages?: number;
}

export function checkDirection(from: unknown, ends: readonly [number, number]): number | null {
  if (from === undefined) return null;
  if (from === ends[0] || from === ends[1]) return from;
  throw invalid(`from must be one of the link's ends, ${ends[0]} or ${ends[1]}.`);
}

const RATES = ['dropRate', 'duplicateRate', 'reorderRate'] as const;
const COUNTS = ['refuseHandshakes', 'closeAfterMessages'] as const;
const MAX_DELAY_MS = 3_600_000;

/** Returns a checked copy. */
export function checkFaults(given: unknown): LinkFaultSettings {
  if (typeof given !== 'object' || given === null) throw invalid('faults must be an object.');
  const faults = given as Record<string, unknown>;
  refuseUnknown(faults, ['delayMs', ...RATES, ...COUNTS], 'fault');
  const checked: Record<string, unknown> = {};
  for (const name of RATES) checkNumber(faults, checked, name, (value) => value >= 0 && value <= 1);
  for (const name of COUNTS) checkNumber(faults, checked, name, (value) => Number.isInteger(value) && value >= 0);
  const { delayMs } = faults;
  if (delayMs !== undefined) checked['delayMs'] = checkDelay(delayMs);
  return checked;
}

function checkNumber(
  from: Record<string, unknown>,
  into: Record<string, unknown>,
  name: string,
  allowed: (value: number) => boolean,
): void {
  const value = from[name];
  if (value === undefined) return;
  if (typeof value !== 'number' || !allowed(value)) {
    throw invalid(`${name} is out of range.`);
  }
  into[name] = value;
}

function checkDelay(delayMs: unknown): number | readonly [number, number] {
  if (isDelay(delayMs)) return delayMs;
  if (Array.isArray(delayMs) && delayMs.length === 2) {
    const [least, most] = delayMs as readonly unknown[];
    if (isDelay(least) && isDelay(most) && least <= most) return [least, most];
  }
  throw invalid('delayMs must be a number of milliseconds, or a pair [min, max].');
}

function isDelay(value: unknown): value is number {
  return typeof value === 'number' && value >= 0 && value <= MAX_DELAY_MS;
}
