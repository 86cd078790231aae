/** Says that `up` has created a new state, since a mistyped folder or prefix would otherwise look like lost data. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { EtcdStatus } from '../../index.ts';
import { printable } from '../../base/text/printable.ts';
import type { Screen } from '../output/screen.ts';

/** Call it before the start. Returns the data folder if it has no cluster yet, and otherwise null. */
export function findNewFolder(dataDir: string | null): string | null {
  return dataDir === null || existsSync(join(dataDir, 'cluster.json')) ? null : resolve(dataDir);
}

export function noteNewFolder(stderr: Screen, newFolder: string | null): void {
  if (newFolder !== null) stderr.write(`Created a new state in ${printable(newFolder)}\n`);
}

/** Whether this process has begun the log, which it does by claiming the first term. */
export function isNewPrefix({ head, controller, writer }: EtcdStatus): boolean {
  return head.term === 1 && controller === writer;
}

export function noteNewPrefix(stderr: Screen, status: EtcdStatus): void {
  if (isNewPrefix(status)) stderr.write(`Created a new state under the prefix ${status.prefix}\n`);
}
