/** Parses the command's arguments, or returns an error text. */
import { parseArgs } from 'node:util';
import { messageOf } from '../../base/errors/errors.ts';
import type { NodeRange } from '../plan.ts';
import { parseNumbers } from '../shrink.ts';

export interface Arguments {
  readonly seeds: number;
  readonly from: number;
  /** Infinity: continue until all seeds have run. */
  readonly minutes: number;
  readonly nodes: NodeRange | null;
  readonly threads: number;
  readonly json: boolean;
  readonly help: boolean;
  readonly replay: number | null;
  readonly only: ReadonlySet<number> | null;
  /** How many of the last lines of a replay's trace to print. */
  readonly lines: number;
}

export const USAGE = `Usage: conclave simulate [options]

  --seeds N       how many seeds to run (1000; without limit when --minutes is given alone)
  --from S        the first seed (1)
  --minutes M     stop after M minutes
  --nodes A..B    sizes of cluster to draw from, or one size (1..7)
  --threads T     threads to run on (2)
  -o, --output F  text, or json: one object at the end
  --replay SEED   run one seed and print what happens in it
  --only LIST     of a replay: the numbers of the actions that happen, as a failure prints them
  --lines L       of a replay: how many of the last lines to print (200)
`;

const STATE_MACHINE_ADVICE =
  "--state-machine belongs to conclave up, and this command simulates only Conclave's own code. " +
  'To simulate your state machine, call simulate({ stateMachine, operations }) of conclave/testing in a test.';

const LARGEST_SEED = 0xffff_ffff;
const MAXIMUM_NODES = 7;

export function readArguments(words: readonly string[]): Arguments | string {
  if (words.some((word) => /^--state-machine(=|$)/.test(word))) return STATE_MACHINE_ADVICE;
  try {
    return interpret(words);
  } catch (error) {
    return messageOf(error);
  }
}

function interpret(words: readonly string[]): Arguments {
  const { values } = parseArgs({
    args: [...words],
    options: {
      seeds: { type: 'string' },
      from: { type: 'string', default: '1' },
      minutes: { type: 'string' },
      nodes: { type: 'string' },
      threads: { type: 'string', default: '2' },
      output: { type: 'string', short: 'o', default: 'text' },
      help: { type: 'boolean', short: 'h', default: false },
      replay: { type: 'string' },
      only: { type: 'string' },
      lines: { type: 'string', default: '200' },
    },
  });
  if (values.output !== 'text' && values.output !== 'json') {
    throw new RangeError(`--output must be text or json, but got "${values.output}".`);
  }
  const seeds = values.seeds ?? (values.minutes === undefined ? '1000' : String(LARGEST_SEED));
  return {
    seeds: integer('seeds', seeds, 1, LARGEST_SEED),
    from: integer('from', values.from, 0, LARGEST_SEED),
    minutes: values.minutes === undefined ? Number.POSITIVE_INFINITY : minutesOf(values.minutes),
    nodes: values.nodes === undefined ? null : rangeOf(values.nodes),
    threads: integer('threads', values.threads, 1, 64),
    json: values.output === 'json',
    help: values.help,
    replay: values.replay === undefined ? null : integer('replay', values.replay, 0, LARGEST_SEED),
    only: values.only === undefined ? null : numbersOf(values.only),
    lines: integer('lines', values.lines, 0, 10_000_000),
  };
}

function integer(name: string, text: string, minimum: number, maximum: number): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= minimum && value <= maximum) return value;
  throw new RangeError(`--${name} must be an integer from ${minimum} to ${maximum}, but got "${text}".`);
}

function minutesOf(text: string): number {
  const value = Number(text);
  if (text.trim() !== '' && value > 0 && value < Number.POSITIVE_INFINITY) return value;
  throw new RangeError(`--minutes must be a number above 0, but got "${text}".`);
}

function rangeOf(text: string): NodeRange {
  const [, first, last = first] = /^([1-9])(?:\.\.([1-9]))?$/.exec(text) ?? [];
  const range = { from: Number(first), to: Number(last) };
  if (range.from <= range.to && range.to <= MAXIMUM_NODES) return range;
  throw new RangeError(
    `--nodes must be a number from 1 to ${MAXIMUM_NODES}, or a range such as 3..5, but got "${text}".`,
  );
}

function numbersOf(text: string): ReadonlySet<number> {
  const numbers = parseNumbers(text);
  if (numbers !== undefined) return numbers;
  throw new RangeError(`--only must be numbers such as 3,7-9, or none, but got "${text}".`);
}
