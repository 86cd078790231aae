/**
 * Keeps Temporal values and typed arrays. A stored fixture has its calls, so they must not change. The parameters of
 * its URL: `version=2` adds a field, and `opens` and `closes` set initial values, of which `opens=never` has none.
 */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const parameters = new URL(import.meta.url).searchParams;
const timeOf = (name: string, usual: string) => {
  const text = parameters.get(name) ?? usual;
  return text === 'never' ? {} : { [name]: Temporal.PlainTime.from(text) };
};
const state = () => ({ values: [] as unknown[], ...timeOf('opens', '09:00') });
const calls = {
  commands: {
    keep: ({ values }: { values: unknown[] }, value: unknown) => (values.push(value), value),
    keepDay: ({ values }: { values: unknown[] }, day: string) => values.push(Temporal.PlainDate.from(day)),
    refuse(_: object, value: unknown) {
      throw Object.assign(new Error('Refused.'), { value });
    },
  },
  queries: {
    values: ({ values }: { values: unknown[] }) => values,
    now(this: { now: number }) {
      return this.now;
    },
  },
};
const first = defineStateMachine({ name: 'agenda', state, ...calls });
const second = defineStateMachine({
  name: 'agenda',
  version: 2,
  previous: first,
  state: () => ({ ...state(), ...timeOf('closes', '17:00') }),
  ...calls,
});

export default parameters.get('version') === '2' ? second : first;

export const agendaAt = (search = ''): URL => new URL(`?${search}`, import.meta.url);

/** One value of each type of format 5, with those that their strings would not keep. */
export const newValues = (): object[] => [
  new Temporal.Instant(-1n),
  new Temporal.ZonedDateTime(0n, 'Africa/Monrovia', 'hebrew'),
  new Temporal.PlainDate(2032, 2, 29, 'japanese'),
  new Temporal.PlainTime(1, 2, 3, 4, 5, 6),
  new Temporal.PlainDateTime(-1, 12, 31, 23),
  new Temporal.PlainYearMonth(-271_821, 4),
  new Temporal.PlainMonthDay(2, 29),
  Temporal.Duration.from({ milliseconds: -1_500 }),
  ...[Int8Array, Uint8ClampedArray, Int16Array, Uint16Array, Int32Array, Uint32Array].map(
    (Class) => new Class([1, -2, 300]),
  ),
  ...[Float16Array, Float32Array, Float64Array].map((Class) => new Class([-0, Number.NaN, 0.5])),
  ...[BigInt64Array, BigUint64Array].map((Class) => new Class([-1n, 2n])),
];

/** Node finds any two Temporal values of one type equal. This uses none of the code under test. */
export function exactly(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(exactly);
  const tag = Object.prototype.toString.call(value);
  if (!tag.startsWith('[object Temporal.')) return value;
  const prototype = Object.getPrototypeOf(value) as object;
  const fields = Object.getOwnPropertyNames(prototype).map((name): unknown => Reflect.get(value as object, name));
  return [
    tag,
    (value as Temporal.PlainDate).toString({ calendarName: 'always' }),
    ...fields.filter((field) => typeof field !== 'function'),
  ];
}
