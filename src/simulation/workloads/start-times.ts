/** When a run with generated calls begins. These are constants, so that a seed gives the same run on every Node. */
import { createRandom } from '../../base/random/random.ts';
import { FIRST_UNIX_MS } from './user-globals.ts';
import { drawsOf } from './user-options.ts';

const HOUR_MS = 3_600_000;
/** Other runs begin at any hour of one week, since a service may have opening hours. */
const WEEK_HOURS = 7 * 24;
const CALENDAR_RATE = 0.5;
const DAYS_OF_MONTHS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
/** In hours since the start of 2030 in UTC, like the next list. */
const MONTH_ENDS = DAYS_OF_MONTHS.map((_, before) => hoursUntil(before + 2, 1, 0));
/** In the European Union, and in New York. */
const CLOCK_CHANGES = [hoursUntil(3, 31, 1), hoursUntil(10, 27, 1), hoursUntil(3, 10, 7), hoursUntil(11, 3, 6)];

export function drawStartUnixMs(seed: number): number {
  const random = drawsOf(createRandom(seed));
  const inFirstWeek = random.integer(0, WEEK_HOURS);
  if (!random.chance(CALENDAR_RATE)) return FIRST_UNIX_MS + inFirstWeek * HOUR_MS;
  return FIRST_UNIX_MS + (random.pick(random.pick([MONTH_ENDS, CLOCK_CHANGES])) - random.integer(1, 25)) * HOUR_MS;
}

function hoursUntil(month: number, day: number, hour: number): number {
  return DAYS_OF_MONTHS.slice(0, month - 1).reduce((sum, days) => sum + days, day - 1) * 24 + hour;
}
