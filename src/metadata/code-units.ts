/** The sort order for all displayed strings. It is the same on every machine, regardless of locale. */
export function compareCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Sorts entries by key. A snapshot does not keep the order of a map or an object, so no result may depend on it. */
export function sortedByKey<Entry extends readonly [string | number, unknown]>(entries: Iterable<Entry>): Entry[] {
  return [...entries].sort(([one], [other]) => compareCodeUnits(String(one), String(other)));
}
