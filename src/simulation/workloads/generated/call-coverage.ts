/** Follows what the generated calls have reached, and words the warnings about what they have left untested. */
import { isMap, isSet } from 'node:util/types';
import { isPlainObject } from '../../../base/input/objects.ts';
import { asSentence } from '../../../base/text/words.ts';
import { hasItems, itemsOf } from '../../../definitions/values/items.ts';
import type { CommandCounts } from '../call-outcomes.ts';
import { describeCall, describeState, type CommandCall } from '../user-calls.ts';
import type { ArgumentValues } from './argument-values.ts';

export const EXAMPLES_ADVICE =
  'Add examples to the schemas of its arguments, or write the calls yourself in the option operations.';
const CONVERTER_ADVICE =
  "Its schema gives no JSON Schema. Use valibot's toStandardJsonSchema(), zod 4 or ArkType, or the option operations.";
/** Fewer lists could all be empty by chance. */
const MIN_EMPTY_LISTS = 20;
/** A command is hardly tested if a smaller share of at least this many calls has changed the state. */
const MIN_CHANGE_PERCENT = 1;
const MIN_CALLS_FOR_SHARE = 300;

/** By the name of an argument or of a field in it: how often its list was empty, or null once it had an element. */
type EmptyLists = Map<string, number | null>;

export class CallCoverage {
  readonly #commands: readonly string[];
  readonly #arguments: ReadonlyMap<string, readonly ArgumentValues[]>;
  readonly #emptyLists = new Map<ArgumentValues, EmptyLists>();
  /** By command: how many of its calls have changed the state. */
  readonly #changes = new Map<string, number>();
  /** By command: the warning for its first call that has stored `NaN`. */
  readonly #storedNaN = new Map<string, string>();

  constructor(commands: readonly string[], args: ReadonlyMap<string, readonly ArgumentValues[]>) {
    this.#commands = commands;
    this.#arguments = args;
  }

  noteValue(argument: ArgumentValues, value: unknown): void {
    countEmptyLists(
      argument.name,
      value,
      this.#emptyLists.getOrInsertComputed(argument, () => new Map()),
    );
  }

  noteChange(call: CommandCall, before: object, after: object, seed: number): void {
    this.#changes.set(call.command, (this.#changes.get(call.command) ?? 0) + 1);
    if (this.#storedNaN.has(call.command)) return;
    const nanCount = countNaN(after);
    if (nanCount === 0 || nanCount <= countNaN(before)) return;
    this.#storedNaN.set(
      call.command,
      `With seed ${seed}, the call ${describeCall(call)} has stored NaN. Narrow its args, or handle such values in the command. ` +
        `The state is then ${describeState(after)}`,
    );
  }

  commandsWithoutEffect(): string[] {
    return this.#commands.filter((command) => !this.#changes.has(command));
  }

  /** Why commands cannot be generated. */
  obstacles(): string[] {
    return this.#commands.flatMap((command) => this.#obstacleOf(command) ?? []);
  }

  warnings(hasFailed: boolean, counts: Readonly<Record<string, CommandCounts>>): string[] {
    if (hasFailed) return [...this.#storedNaN.values()];
    const untested = Object.entries(counts)
      .filter(([name]) => this.#commands.includes(name))
      .flatMap(([command, each]) => this.#obstacleOf(command) ?? this.#describeUntested(command, each) ?? []);
    return [...untested, ...this.#describeEmptyLists(), ...this.#storedNaN.values()];
  }

  #obstacleOf(command: string): string | null {
    const args = this.#arguments.get(command);
    if (args === undefined)
      return `The command ${command}() is not tested, since it has no args. Declare them, as "${command}: {}" if it takes no arguments.`;
    const argument = args.find(({ problem }) => typeof problem === 'string');
    if (typeof argument?.problem !== 'string') return null;
    return (
      `No valid value was found for the argument "${argument.name}" of ${command}(), so no call with it is tested. ` +
      `One was refused because ${asSentence(argument.problem)} ${adviceFor(argument)}`
    );
  }

  /** A command that has only thrown gets its warning from `CallOutcomes`. */
  #describeUntested(command: string, { successes, throws }: CommandCounts): string | null {
    if (successes + throws === 0) return `No simulated call of ${command}() has run. Use more seeds.`;
    const changes = this.#changes.get(command);
    if (changes !== undefined) return describeStarved(command, changes, successes + throws);
    if (successes === 0) return null;
    return `No simulated call of ${command}() has changed the state, so its effect is not tested. ${EXAMPLES_ADVICE} If it only reads, make it a query.`;
  }

  #describeEmptyLists(): string[] {
    return [...this.#arguments].flatMap(([call, args]) =>
      args.flatMap((argument) =>
        [...(this.#emptyLists.get(argument) ?? [])]
          .filter(([, count]) => count !== null && count >= MIN_EMPTY_LISTS)
          .map(
            ([name]) =>
              `The list "${name}" was empty in every simulated call of ${call}(), since no valid element was found. ${adviceFor(argument)}`,
          ),
      ),
    );
  }
}

function describeStarved(command: string, changes: number, calls: number): string | null {
  if (calls < MIN_CALLS_FOR_SHARE || 100 * changes >= MIN_CHANGE_PERCENT * calls) return null;
  return (
    `Only ${changes} of ${calls} simulated calls of ${command}() changed the state, so its effect is hardly tested. ` +
    'Write the calls yourself in the option operations, which can read valid arguments from the state.'
  );
}

function adviceFor({ hasJsonSchema }: ArgumentValues): string {
  return hasJsonSchema ? EXAMPLES_ADVICE : CONVERTER_ADVICE;
}

/** It counts by name and not by path, since a recursive schema always ends in empty lists. */
function countEmptyLists(name: string, value: unknown, lists: EmptyLists): void {
  if (isPlainObject(value)) for (const [key, field] of Object.entries(value)) countEmptyLists(key, field, lists);
  if (!Array.isArray(value) && !isSet(value) && !isMap(value)) return;
  const elements = [...(value.values() as Iterable<unknown>)];
  const count = lists.get(name);
  lists.set(name, elements.length > 0 || count === null ? null : (count ?? 0) + 1);
  for (const element of elements) countEmptyLists(name, element, lists);
}

function countNaN(value: unknown): number {
  if (!hasItems(value)) return Number.isNaN(value) ? 1 : 0;
  return itemsOf(value).reduce((count: number, item) => count + countNaN(item), 0);
}
