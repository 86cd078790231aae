/** Draws times near the caller's clock, as dates, Temporal values, ISO strings or Unix milliseconds. */
import { EXAMPLE_TYPES, exampleOf } from '../../../definitions/values/examples.ts';
import type { Draw } from '../user-options.ts';
import { suitsNumber } from './numbers.ts';
import { matches } from './patterns.ts';
import type { Scalar } from './field.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** A run's times are a few multiples of one unit, so that they meet. Those of five hours span a whole day. */
const UNITS_MS = [1_000, 60_000, 900_000, HOUR_MS, 5 * HOUR_MS, DAY_MS];
const EXACTLY_NOW_RATE = 0.1;
/** 29 February 2032. */
const LEAP_DAY_UNIX_MS = 1_961_625_600_000;
const LEAP_DAY_RATE = 0.03;
const DAY_TYPES = ['PlainDate', 'PlainMonthDay', 'PlainYearMonth'];
const TIME_ZONES = ['UTC', 'Europe/Berlin', 'America/New_York'];
/** Only its name suggests that a number is a time, so it gets other values too. */
const NUMBER_AS_TIME_RATE = 0.7;
const TIME_NAME =
  /(At|_at|^at|[tT]ime(stamp)?|[uU]ntil|[dD]eadline|[dD]ate|^due|^expir(y|es)|^start|^end|^notBefore)(Ms)?$/;
/** The lengths of an ISO string up to its zone, its day, its seconds and its minutes. */
const ISO_LENGTHS = [24, 10, 19, 16];

export function isTimeName(name: string): boolean {
  return TIME_NAME.test(name);
}

export function drawTimeUnitMs(random: Draw): number {
  return random.pick(UNITS_MS);
}

/** Undefined if the scalar takes no time, or gets another value for once. Also draws the types of `exampleOf`. */
export function drawTime(random: Draw, scalar: Scalar, now: number, usualUnitMs: number): unknown {
  const isDay = scalar.schema.format === 'date' || DAY_TYPES.includes(scalar.type);
  const unitMs = isDay ? DAY_MS : usualUnitMs;
  const nearMs = random.chance(EXACTLY_NOW_RATE) ? now : now - (now % unitMs) + random.integer(-1, 6) * unitMs;
  const unixMs = isDay && random.chance(LEAP_DAY_RATE) ? LEAP_DAY_UNIX_MS : nearMs;
  if (EXAMPLE_TYPES.includes(scalar.type)) {
    const elements = Array.from({ length: random.integer(0, 5) }, () => random.integer(0, 4));
    const durationMs = random.integer(0, 6) * unitMs;
    return exampleOf(scalar.type, { unixMs, timeZone: random.pick(TIME_ZONES), durationMs, elements });
  }
  const forms = formsOf(scalar, unixMs);
  if (forms.length === 0 || (typeof forms[0] === 'number' && !random.chance(NUMBER_AS_TIME_RATE))) return undefined;
  return random.pick(forms);
}

function formsOf(scalar: Scalar, unixMs: number): unknown[] {
  const { field, type, schema } = scalar;
  // oxlint-disable-next-line no-restricted-globals -- it reads no clock
  const time = new Date(unixMs);
  if (type === 'date') return [time];
  if (type !== 'string') return isTimeName(field.name) && suitsNumber(scalar, unixMs, true) ? [unixMs] : [];
  const { format = '', pattern } = schema;
  const maxLength = format.startsWith('date') ? Infinity : field.maxKnownLength;
  if (pattern === undefined && !format.startsWith('date')) return [];
  const text = time.toISOString();
  const forms = ISO_LENGTHS.filter((length) => length <= maxLength).map((length) => text.slice(0, length));
  if (pattern === undefined) return forms;
  // The pattern of a name may take a date too, but then also a longer string.
  return forms.filter((form) => matches(pattern, form) && !matches(pattern, `${form}-0`)).slice(0, 1);
}
