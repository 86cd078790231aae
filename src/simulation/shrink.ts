/**
 * Shrinks a failing seed to the actions that the failure needs. Uses delta debugging (Zeller's ddmin) on the numbers of
 * the actions. Each attempt runs the same seed without some of them.
 */
import type { Check } from './checks/violation.ts';
import type { SimulationOptions, SimulationResult } from './simulation.ts';

export interface Shrunk {
  /** The numbers of the remaining actions. Without all others, the same check still fails. */
  readonly only: readonly number[];
  /** The remaining actions in words, one line each. */
  readonly steps: readonly string[];
  readonly attempts: number;
  readonly result: SimulationResult;
}

const MAXIMUM_ATTEMPTS = 400;

/** Null if `options` does not fail. `goesOn`: called before each attempt. */
export function shrink(
  run: (options: SimulationOptions) => SimulationResult,
  options: SimulationOptions,
  goesOn: () => boolean = () => true,
): Shrunk | null {
  const taken = new Map<number, string>();
  let result = run({ ...options, taken });
  const check: Check | undefined = result.failure?.check;
  if (check === undefined) return null;
  let only = [...taken.keys()].sort((one, other) => one - other);
  let attempts = 1;
  const fails = (numbers: readonly number[]): boolean => {
    attempts += 1;
    const attempted = run({ ...options, only: new Set(numbers) });
    if (attempted.failure?.check !== check) return false;
    result = attempted;
    return true;
  };
  only = minimize(only, fails, () => attempts < MAXIMUM_ATTEMPTS && goesOn());
  const left = new Map<number, string>();
  result = run({ ...options, only: new Set(only), taken: left });
  return { only, steps: only.map((number) => `${number}: ${left.get(number) ?? 'nothing'}`), attempts, result };
}

/** Removes items until no single one can be removed. `goesOn`: called before each attempt. */
export function minimize<Item>(
  items: readonly Item[],
  fails: (kept: readonly Item[]) => boolean,
  goesOn: () => boolean = () => true,
): Item[] {
  let kept = [...items];
  let parts = 2;
  while (kept.length > 0 && goesOn()) {
    const size = Math.ceil(kept.length / parts);
    const rest = firstThatFails(kept, size, (attempt) => goesOn() && fails(attempt));
    if (rest !== null) {
      kept = rest;
      parts = Math.max(2, parts - 1);
    } else if (size === 1) break;
    else parts = Math.min(kept.length, parts * 2);
  }
  return kept;
}

/** Tries to leave out one part after another. */
function firstThatFails<Item>(
  items: readonly Item[],
  size: number,
  fails: (kept: readonly Item[]) => boolean,
): Item[] | null {
  for (let start = 0; start < items.length; start += size) {
    const rest = [...items.slice(0, start), ...items.slice(start + size)];
    if (fails(rest)) return rest;
  }
  return null;
}

/** Formats a list such as `3,5-9`. */
export function formatNumbers(numbers: readonly number[]): string {
  const ranges: string[] = [];
  for (let start = 0; start < numbers.length;) {
    let end = start;
    while ((numbers[end + 1] ?? 0) === (numbers[end] ?? 0) + 1) end += 1;
    ranges.push(end === start ? `${numbers[start]}` : `${numbers[start]}-${numbers[end]}`);
    start = end + 1;
  }
  return ranges.length === 0 ? 'none' : ranges.join(',');
}

/** Undefined if the text is not such a list. */
export function parseNumbers(text: string): Set<number> | undefined {
  const numbers = new Set<number>();
  if (text === 'none') return numbers;
  for (const range of text.split(',')) {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
    if (first === undefined || last === undefined || Number(last) - Number(first) > 1e6) return undefined;
    for (let number = Number(first); number <= Number(last); number += 1) numbers.add(number);
  }
  return numbers;
}
