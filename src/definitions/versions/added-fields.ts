/**
 * Gives a restored state the fields that its definition has gained since the snapshot. A snapshot lists the fields that
 * were declared when it was taken, since a field that a command has deleted must not come back.
 */
import { isPlainObject } from '../../base/input/objects.ts';

/** The field names of an initial state, through all levels of plain objects. Null for any other value. */
export type DeclaredFields = Map<string, DeclaredFields> | null;

export function declaredFields(initial: unknown): DeclaredFields {
  if (!isPlainObject(initial)) return null;
  return new Map(Object.entries(initial).map(([name, value]) => [name, declaredFields(value)]));
}

export function withAddedFields(stored: unknown, declared: DeclaredFields, initial: unknown): unknown {
  if (declared === null || !isPlainObject(stored) || !isPlainObject(initial)) return stored;
  const names = Object.keys(initial).filter((name) => Object.hasOwn(stored, name) || !declared.has(name));
  for (const name of names) refuseNestedFields(declared.get(name) ?? null, initial[name], `state.${name}`);
  if (JSON.stringify([...declared.keys()]) === JSON.stringify(Object.keys(initial))) return stored;
  // In the order of the definition, as on a replica that replays its whole log.
  const ordered = Object.fromEntries(names.map((name) => [name, initial[name]]));
  return Object.assign(Object.create(Reflect.getPrototypeOf(stored)), ordered, stored);
}

/** A stored top-level field that the definition no longer declares. Its data is probably out of use by mistake. */
export function findDroppedField(stored: object, declared: DeclaredFields, declaredNow: DeclaredFields): string | null {
  return Object.keys(stored).find((name) => declared?.has(name) === true && declaredNow?.has(name) === false) ?? null;
}

/**
 * Commands may have replaced or copied a nested object. So no snapshot shows whether a replica that replays them has a
 * new field there.
 */
function refuseNestedFields(declared: DeclaredFields, initial: unknown, path: string): void {
  if (declared === null || !isPlainObject(initial)) return;
  for (const [name, value] of Object.entries(initial)) {
    if (!declared.has(name))
      throw new Error(
        `${path}.${name} is new, which could make replicas differ. Add the field at the top level of state(), or set it in a new command, or in the migrate() of a new version`,
      );
    refuseNestedFields(declared.get(name) ?? null, value, `${path}.${name}`);
  }
}
