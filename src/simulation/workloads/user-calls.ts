/** A definition's simulated calls as data, and as text. */
import { inspect } from 'node:util';
import { uneval } from 'devalue';
import { userFramesOf } from '../../base/errors/user-frames.ts';
import { decodeRecord, decodeValue, encodeCall, type Failure, type Outcome } from '../../definitions/format.ts';
import { leafTypeOf } from '../../definitions/values/leaves.ts';

/** A command with its `this.index` and `this.now`, a query, or the switch to another version. */
export type SimulatedCall = { readonly index: number; readonly now: number } & (
  | {
      readonly command: string;
      readonly args: readonly unknown[];
      readonly query?: undefined;
      readonly upgrade?: undefined;
      readonly queries?: undefined;
    }
  | {
      readonly query: string;
      readonly args: readonly unknown[];
      readonly command?: undefined;
      readonly upgrade?: undefined;
      readonly queries?: undefined;
    }
  | {
      readonly upgrade: { readonly from: number; readonly to: number };
      /** They must have equal results just before and after the switch. */
      readonly queries?: readonly { readonly query: string; readonly args: readonly unknown[] }[];
      readonly command?: undefined;
      readonly query?: undefined;
      readonly args?: undefined;
    }
);

export type CommandCall = Extract<SimulatedCall, { command: string }>;
export type HandlerCall = Exclude<SimulatedCall, { upgrade: object }>;
export type QueryCall = NonNullable<SimulatedCall['queries']>[number];

const BRIEFLY = { depth: 4, maxArrayLength: 20, maxStringLength: 100 };
const IN_ONE_LINE = { ...BRIEFLY, breakLength: Infinity, compact: true };

/** Also decodes a query. Each result has arguments of its own. */
export function decodeCall(entry: Uint8Array, index: number): CommandCall {
  const { now, values } = decodeRecord(entry);
  const [command, ...args] = values;
  return { command: String(command), args, index, now };
}

export function toEntry({ command, query, args, now }: HandlerCall): Uint8Array {
  return encodeCall(command ?? query, args, now);
}

/** A JavaScript expression with one call on each line. Unlike JSON, it keeps dates, Maps, bytes and bigints. */
export function toSource(calls: readonly SimulatedCall[]): string {
  const lines = calls.map((call) =>
    uneval(call, (value, js) => {
      const type = leafTypeOf(value);
      // devalue would write a Buffer as a plain Uint8Array, and these two as strings that can lose something.
      if (type?.name === 'Buffer') return js`Buffer.from(${[...(value as Uint8Array)]})`;
      if (type?.name === 'Duration') return js`new Temporal.Duration(...${type.toParts(value as object)})`;
      return type?.name === 'ZonedDateTime' && js`new Temporal.ZonedDateTime(...${type.toParts(value as object)})`;
    }),
  );
  return `[\n${lines.map((line) => `  ${line},\n`).join('')}]`;
}

export function describeCall({ command, query, args, upgrade }: SimulatedCall): string {
  if (upgrade !== undefined) return `the upgrade from version ${upgrade.from} to ${upgrade.to}`;
  return `${command ?? query}(${args.map((each) => inspect(each, IN_ONE_LINE)).join(', ')})`;
}

export function describeOutcome(outcome: Outcome): string {
  if (typeof outcome !== 'string') return `throws ${inspect(outcome.message, IN_ONE_LINE)}`;
  return `returns ${inspect(decodeValue(outcome), IN_ONE_LINE)}`;
}

/** With the user's stack frames, one on each line. */
export function describeError({ name, message, frames = '' }: Failure): string {
  const site = Object.assign(new Error(), { stack: `\n${frames}` });
  return [`${name}: ${message}`, ...userFramesOf(site)].join('\n');
}

/** Query results are compared, and stacks may differ. */
export function withoutFrames(outcome: Outcome): Outcome {
  return typeof outcome === 'string' ? outcome : { ...outcome, frames: '' };
}

export function describeState(state: object): string {
  return inspect(state, BRIEFLY);
}
