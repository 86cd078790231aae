/**
 * Finds the program of a peer on the PATH and its client among the installed packages. Where one is missing, one line
 * says how to install it. Neither is needed to run Conclave or the rest of the benchmark.
 */
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import type { Figure } from '../report/figure.ts';

/** Debian installs servers in folders that are not on the PATH of most users. */
const serverFolders = ['/usr/local/sbin', '/usr/sbin'];

/** The path of an executable file, or null. */
export function findProgram(name: string, searchPath = process.env['PATH'] ?? ''): string | null {
  const folders = [...searchPath.split(delimiter).filter((folder) => folder !== ''), ...serverFolders];
  return folders.map((folder) => join(folder, name)).find(isExecutableFile) ?? null;
}

function isExecutableFile(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** The imported module, or null where the package is not installed. Any other failure of the import is thrown. */
export async function importInstalled<T>(load: () => Promise<T>): Promise<T | null> {
  try {
    return await load();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ERR_MODULE_NOT_FOUND') return null;
    throw error;
  }
}

/** A figure that stands in for all figures of a missing peer. */
export function notInstalled(peer: string, howToGetIt: string): Figure {
  return { name: peer, value: Number.NaN, unit: 'ops/s', note: `not installed: ${howToGetIt}` };
}
