/** A definition's simulated calls as data, and as text. */
import { inspect } from 'node:util';
import { decodeRecord, decodeValue, encodeCall, type Outcome } from '../../definitions/format.js';

/** A command with its `this.index` and `this.now`, or the switch to another version. */
export type SimulatedCall = { readonly index: number; readonly now: number } & (
  | { readonly command: string; readonly args: readonly unknown[]; readonly upgrade?: undefined }
  | {
      readonly upgrade: { readonly from: number; readonly to: number };
      readonly command?: undefined;
      readonly args?: undefined;
    }
);

export type CommandCall = Extract<SimulatedCall, { command: string }>;

const BRIEFLY = { depth: 4, maxArrayLength: 20, maxStringLength: 100 };
const IN_ONE_LINE = { ...BRIEFLY, breakLength: Infinity, compact: true };

/** Also decodes a query. Each result has arguments of its own. */
export function decodeCall(entry: Uint8Array, index: number): CommandCall {
  const { now, values } = decodeRecord(entry);
  const [command, ...args] = values;
  return { command: String(command), args, index, now };
}

export function toEntry({ command, args, now }: CommandCall): Uint8Array {
  return encodeCall(command, args, now);
}

export function describeCall({ command, args, upgrade }: SimulatedCall): string {
  if (upgrade !== undefined) return `the upgrade from version ${upgrade.from} to ${upgrade.to}`;
  return `${command}(${args.map((each) => inspect(each, IN_ONE_LINE)).join(', ')})`;
}

export function describeOutcome(outcome: Outcome): string {
  if (typeof outcome !== 'string') return `throws ${inspect(outcome.message, IN_ONE_LINE)}`;
  return `returns ${inspect(decodeValue(outcome), IN_ONE_LINE)}`;
}

export function describeState(state: object): string {
  return inspect(state, BRIEFLY);
}
