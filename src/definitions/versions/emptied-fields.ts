/** Finds a field that the result of `migrate` would leave empty by mistake. Only a trial may refuse it. */
import { isPlainObject } from '../../base/input/objects.ts';
import { hasItems } from '../values/items.ts';
import { childPath, formatPath, rootPath, type Path } from '../values/values.ts';
import type { DeclaredState } from './versions.ts';

const STATE = rootPath('state');

/** Call it before `migrate`, which may change the former state. Returns the check of its result, which throws. */
export function checkForEmptiedFields({ declared, state }: DeclaredState, initial: object): (migrated: object) => void {
  const former = Object.keys(state);
  const formerlyUndefined = findUndefinedCollections(state, initial, STATE);
  const isInInitial = (name: string): boolean => Object.hasOwn(initial, name);
  return (migrated) => {
    const omitted = Object.keys(initial).filter((name) => !Object.hasOwn(migrated, name));
    const lost = omitted.find((name) => former.includes(name));
    if (lost !== undefined)
      throw new TypeError(`Its result lacks state.${lost}, which both versions have. Return that field too`);
    const unset = findUndefinedCollections(migrated, initial, STATE).find((path) => !formerlyUndefined.includes(path));
    if (unset !== undefined)
      throw new TypeError(
        `Its result has undefined for ${unset}, where state() has a collection. Return that field, even if it should start empty`,
      );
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

/** Their paths, through all levels of plain objects. */
function findUndefinedCollections(state: object, initial: object, parent: Path): string[] {
  return Object.entries(initial).flatMap(([name, declared]: [string, unknown]) => {
    if (!hasItems(declared) || !Object.hasOwn(state, name)) return [];
    const value: unknown = Reflect.get(state, name);
    const path = childPath(parent, initial, name);
    if (value === undefined) return formatPath(path);
    return isPlainObject(value) && isPlainObject(declared) ? findUndefinedCollections(value, declared, path) : [];
  });
}
