/** Finds a field that the result of `migrate` would leave empty by mistake. Only a trial may refuse it. */
import { isPlainObject } from '../../base/input/objects.ts';
import { hasItems } from '../values/items.ts';
import { childPath, formatPath, rootPath, type Path } from '../values/values.ts';
import type { DeclaredFields } from './added-fields.ts';
import type { DeclaredState } from './versions.ts';

const STATE = rootPath('state');

/** Call it before `migrate`, which may change the former state. Returns the check of its result, which throws. */
export function checkForEmptiedFields({ declared, state }: DeclaredState, initial: object): (migrated: object) => void {
  const former = Object.keys(state);
  const formerlyUnset = new Set(unsetNames(state, declared));
  const isInInitial = (name: string): boolean => Object.hasOwn(initial, name);
  return (migrated) => {
    const omitted = Object.keys(initial).filter((name) => !Object.hasOwn(migrated, name));
    const lost = omitted.find((name) => former.includes(name));
    if (lost !== undefined)
      throw new TypeError(`Its result lacks state.${lost}, which both versions have. Return that field too`);
    refuseUnsetFields({ ...initial, ...migrated }, initial, formerlyUnset, STATE);
    // A field that a command has added, and that the result keeps, says nothing about the declared ones.
    const isKeptAddition = (name: string): boolean =>
      former.includes(name) && declared?.has(name) !== true && Object.hasOwn(migrated, name);
    const isGone = (name: string): boolean => !isInInitial(name) && !isKeptAddition(name);
    const unknown = Object.keys(migrated).find(isGone);
    if (unknown !== undefined && omitted[0] !== undefined)
      throw new TypeError(
        `Its result has state.${unknown}, which state() lacks, but not state.${omitted[0]}, which would start empty. Return state.${omitted[0]}, even if it should start empty`,
      );
    const dropped = former.find(isGone);
    const collection = omitted.find((name) => hasItems(Reflect.get(initial, name)));
    if (dropped !== undefined && collection !== undefined)
      throw new TypeError(
        `Its result lacks state.${collection}, which would start empty, and state() lacks the former field state.${dropped}. Return state.${collection}, even if it should start empty`,
      );
  };
}

/** Through all levels of plain objects. `allowed` has names and no paths, since `migrate` may rename a parent. */
function refuseUnsetFields(state: object, initial: object, allowed: ReadonlySet<string>, parent: Path): void {
  for (const [name, declared] of Object.entries(initial) as [string, unknown][]) {
    const value = ownField(state, name);
    const path = childPath(parent, initial, name);
    if (isPlainObject(value) && isPlainObject(declared)) refuseUnsetFields(value, declared, allowed, path);
    if (!isUnset(value) || Object.is(value, declared) || allowed.has(name)) continue;
    const found = Object.hasOwn(state, name) ? `has ${String(value)} for` : 'lacks';
    throw new TypeError(
      `Its result ${found} ${formatPath(path)}, where state() has a value. Check the names that it reads, and return that field, even if it should start empty`,
    );
  }
}

/** The fields that are `undefined` or NaN, and the declared ones that a command has removed, also with their parent. */
function* unsetNames(value: unknown, declared: DeclaredFields): Generator<string, void, void> {
  const fields = isPlainObject(value) ? value : {};
  for (const name of new Set([...Object.keys(fields), ...(declared?.keys() ?? [])])) {
    const field = ownField(fields, name);
    if (isUnset(field)) yield name;
    if (isPlainObject(field) || declared?.get(name)) yield* unsetNames(field, declared?.get(name) ?? null);
  }
}

function ownField(fields: object, name: string): unknown {
  return Object.hasOwn(fields, name) ? Reflect.get(fields, name) : undefined;
}

function isUnset(value: unknown): value is number | undefined {
  return value === undefined || Number.isNaN(value);
}
