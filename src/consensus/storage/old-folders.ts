/**
 * What `recover` and `repair` have set aside in a data folder. The newest names end in `.old`, and those of each
 * earlier run share a number, as in `node-1.old.1`. Only the operator deletes them.
 */
import type { Disk } from './disk.ts';

export const OLD = '.old';
const NEWEST = /^(node-\d+|cluster\.json|result-hashes)\.old$/;
const NUMBERED = /^(?:node-\d+|cluster\.json|result-hashes|renaming)\.old\.(\d{1,15})$/;

/** Frees the names that end in `.old`. A marker holds the number meanwhile, so a crash does not split a group. */
export function numberOldFolders(disk: Disk, dataDir: string): void {
  const names = disk.list(dataDir);
  const newest = names.filter((name) => NEWEST.test(name));
  const highest = Math.max(0, ...names.map((name) => Number(NUMBERED.exec(name)?.[1] ?? 0)));
  const wasInterrupted = names.includes(markerOf(highest));
  if (newest.length === 0 && !wasInterrupted) return;
  const number = wasInterrupted ? highest : highest + 1;
  const marker = `${dataDir}/${markerOf(number)}`;
  disk.makeFolder(marker);
  disk.syncFolder(dataDir);
  for (const name of newest) disk.rename(`${dataDir}/${name}`, `${dataDir}/${name}.${number}`);
  disk.syncFolder(dataDir);
  disk.remove(marker);
  disk.syncFolder(dataDir);
}

function markerOf(number: number): string {
  return `renaming${OLD}.${number}`;
}
