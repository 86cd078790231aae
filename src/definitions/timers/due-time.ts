/** Calls a timer's `due`. Its result decides whether an entry has an effect, so all replicas must find the same. */
import { inspect } from 'node:util';
import { isDate } from 'node:util/types';
import { isObject } from '../../base/input/objects.ts';
import type { Warn } from '../../consensus/state-machine/state-machine.ts';
import { ClockUse } from '../clock-use.ts';
import type { Timer } from '../definition.ts';
import type { Engine, Handler } from '../drafts/engine.ts';
import { runWithInputs } from '../entry-globals.ts';
import { repeatableInputs } from '../entry-inputs.ts';
import { decodeValue, type Failure } from '../format.ts';

/** No date lies beyond this. So a larger number, such as `Number.MAX_SAFE_INTEGER`, means never. */
const MAX_UNIX_MS = 8.64e15;
/** More than a year, so that "the next New Year" differs too. */
const OTHER_CLOCK_MS = 400 * 86_400_000;

export interface DueTime {
  /** Unix milliseconds, or Infinity for never. */
  readonly at: number | Failure;
  /** Whether `due` returns another time at another `now`. "The next 03:00 from now" would never come. */
  readonly followsClock: boolean;
}

/** A library may read the clock without using it for the result, so only a result that differs counts. */
export function findDueTime(timer: Timer<object>, engine: Engine, now: number, warn: Warn): DueTime {
  const use = new ClockUse();
  const handler: Handler = function (state) {
    return toUnixMs(Reflect.apply(timer.due, this, [state]));
  };
  // With a query's drafts, it cannot change the state. With inputs of its own, it cannot shift those of `run`.
  const callAt = (time: number): DueTime['at'] => {
    const call = { handler, context: use.contextAt(time), args: [], decodeArgs: () => [], warn };
    const outcome = runWithInputs(use.observe(repeatableInputs(time)), () => engine.query(call));
    return typeof outcome === 'string' ? (decodeValue(outcome) as number) : outcome;
  };
  const at = callAt(now);
  return { at, followsClock: typeof at === 'number' && use.isRead && callAt(now + OTHER_CLOCK_MS) !== at };
}

function toUnixMs(time: unknown): number {
  if (time === undefined || time === null) return Number.POSITIVE_INFINITY;
  const exact = isObject(time) ? time['epochMilliseconds'] : time;
  const ms = isDate(time) ? time.getTime() : exact;
  if (typeof ms === 'number' && ms >= -MAX_UNIX_MS) return ms > MAX_UNIX_MS ? Number.POSITIVE_INFINITY : ms;
  const found = inspect(time, { depth: -1, maxStringLength: 40 });
  if (found.includes('Temporal.Plain'))
    throw new TypeError('A plain date or time is no instant. Give it a time zone with toZonedDateTime().');
  throw new TypeError(
    `Return Unix milliseconds, a Date, an Instant, a ZonedDateTime or undefined, instead of ${found}.`,
  );
}
