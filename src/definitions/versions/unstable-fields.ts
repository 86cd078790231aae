/**
 * Finds the top-level fields of `state()` that have no fixed value. Each replica calls `state()` by itself, and no hash
 * covers the result.
 */
import type { AnyDefinition } from '../definition.ts';
import { runWithInputs } from '../entry-globals.ts';
import { repeatableInputs, type EntryInputs } from '../entry-inputs.ts';
import { findDifference } from '../values/difference.ts';
import { childPath, copyValue, formatPath, rootPath } from '../values/values.ts';

const STATE = rootPath('state');
/** They differ in every part of a date, in the day of the week and in the season. */
const FIRST_UNIX_MS = 981_169_445_006;
const SECOND_UNIX_MS = 3_971_093_918_739;
const LARGEST_FRACTION = 1 - 2 ** -53;

/** The message for each such field, by the function `state`. A simulation creates thousands of replicas. */
const known = new WeakMap<object, ReadonlyMap<string, string>>();

/** Throws if the initial value of such a field would be used. `isUsed`: by default, all are. */
export function refuseUnstableFields(definition: AnyDefinition, isUsed: (field: string) => boolean = () => true): void {
  const { name, version, state } = definition;
  const problems = known.getOrInsertComputed(state, () => findProblems(() => definition.state()));
  const owner = version === undefined ? `"${name}"` : `version ${version} of "${name}"`;
  for (const [field, problem] of problems) if (isUsed(field)) throw new TypeError(`In state() of ${owner}, ${problem}`);
}

function findProblems(state: () => object): Map<string, string> {
  const first = runWithInputs(repeatableInputs(FIRST_UNIX_MS), state);
  const one = copyValue(first, STATE) as Record<string, unknown>;
  const other = copyValue(runWithInputs(oppositeInputs(), state), STATE) as typeof one;
  const problems = new Map<string, string>();
  for (const field of Object.keys({ ...one, ...other })) {
    const path = childPath(STATE, one, field);
    const difference = findDifference(one[field], other[field], path);
    if (Object.getOwnPropertyDescriptor(first, field)?.get !== undefined)
      problems.set(
        field,
        `${formatPath(path)} is a getter, which would keep its first value for good. Write a constant, and set the field in a command, or compute the value in a query.`,
      );
    else if (difference !== null)
      problems.set(
        field,
        `${difference} differs between two calls, so replicas and restarts would differ too. Write a constant, such as null, and set the field in a command.`,
      );
  }
  return problems;
}

/** Mirrors the random numbers of the first call, so that even a coin toss differs. */
function oppositeInputs(): EntryInputs {
  const first = repeatableInputs(FIRST_UNIX_MS);
  return { ...repeatableInputs(SECOND_UNIX_MS), random: () => LARGEST_FRACTION - Number(first.random()) };
}
