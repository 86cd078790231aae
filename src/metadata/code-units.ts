/** The sort order for all displayed strings. It is the same on every machine, regardless of locale. */
export function compareCodeUnits(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
