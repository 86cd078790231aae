/** Refuses an old Node at once. It would otherwise fail at its first use of a newer function, perhaps in a thread. */

/** The same check as in `cli/main.ts`, which cannot import it. */
export function checkNodeVersion(): void {
  if (!Reflect.has(Map.prototype, 'getOrInsert'))
    throw new Error(`Conclave requires Node 26 or later, but ${process.execPath} is Node ${process.versions.node}.`);
}
