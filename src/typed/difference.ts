/** Finds where the states of two replicas differ. */
import { childPath, formatPath, isPrimitive, kindOf, type Path } from './values.js';

/** The path of the first difference, which may be in the order of keys. Null if the values are equal. */
export function findDifference(one: unknown, other: unknown, path: Path): string | null {
  if (isPrimitive(one) || isPrimitive(other)) return Object.is(one, other) ? null : formatPath(path);
  const kind = kindOf(one, path);
  if (kind !== kindOf(other, path)) return formatPath(path);
  if (kind === 'Date') return findDifference(Number(one), Number(other), path);
  const entriesOf = (value: object): [unknown, unknown][] =>
    kind === 'Object' ? Object.entries(value) : [...(value as Map<unknown, unknown>).entries()];
  const entries = entriesOf(one);
  const others = entriesOf(other);
  if (entries.length !== others.length) return formatPath(path);
  for (const [position, [key, value]] of entries.entries()) {
    const [otherKey, otherValue] = others[position] ?? [];
    if (findDifference(key, otherKey, path) !== null) return formatPath(path);
    const found = findDifference(value, otherValue, childPath(path, one, key));
    if (found !== null) return found;
  }
  return null;
}
