/**
 * Finds the files that both sides of `--against` would share by accident, as when a workspace package resolves to the
 * changed tree from both.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';

/** The folders in which the two loads have the same relative path. One may lie inside the other. */
export interface Trees {
  readonly own: string;
  readonly other: string;
}

export const SHARED_FILE = 'ERR_CONCLAVE_SHARED_FILE';

export function treesOf(ownLoad: string, otherLoad: string): Trees {
  let own = dirname(realpathSync(ownLoad));
  let other = dirname(realpathSync(otherLoad));
  while (own !== other && basename(own) === basename(other) && basename(own) !== '')
    [own, other] = [dirname(own), dirname(other)];
  return { own, other };
}

/** Whether the file is part of `own`, rather than of `other` or of an installed package. */
export function isOfOwnTree(file: string, { own, other }: Trees): boolean {
  const isOfOther = isInside(file, other) && other.length >= own.length;
  return isInside(file, own) && !isOfOther && !relative(own, file).split(sep).includes('node_modules');
}

/**
 * The other tree's copy of a file, or null. A package that is not built there lacks the file, so then it is the copy of
 * the package's folder.
 */
export function findCopy(file: string, trees: Trees): string | null {
  if (!isOfOwnTree(file, trees)) return null;
  for (let path = file; path !== trees.own; path = dirname(path)) {
    const copy = join(trees.other, relative(trees.own, path));
    if (existsSync(path === file ? copy : join(copy, 'package.json'))) return realpathSync(copy) === path ? null : copy;
  }
  return null;
}

/** Throws if the other side imports this file, although its tree has another version. */
export function checkImport(file: string, trees: Trees): void {
  const copy = findCopy(file, trees);
  const isFile = copy === join(trees.other, relative(trees.own, file));
  if (isFile && !readFileSync(copy).equals(readFileSync(file)))
    throw Object.assign(new Error(describeSharing(file, copy)), { code: SHARED_FILE });
}

export function describeSharing(file: string, copy: string): string {
  const [shared, unused] = [file, copy].map((path) => relative('', path));
  return (
    `Both sides would run ${shared}, although the other tree has ${unused}. ` +
    'For a workspace package, install and build the packages in that tree too. Otherwise name the file relative to the load. ' +
    `To share it on purpose, delete ${unused}.`
  );
}

function isInside(file: string, folder: string): boolean {
  const path = relative(folder, file);
  return !isAbsolute(path) && path.split(sep)[0] !== '..';
}
