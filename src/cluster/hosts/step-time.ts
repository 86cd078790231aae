/** The default time limits for reading a data folder. They grow with its size, which is measured in the background. */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Wait } from '../../consensus/client/options.ts';
import { callerDeadline, deadlineIn, stepTimeoutMs, type Deadline } from '../../consensus/client/waiting.ts';
import type { FileOptions } from '../options/options.ts';

const BLOCK_BYTES = 512;

/** Callers share a running measurement, so that a stalled disk occupies only one thread of libuv's pool. */
const measuring = new WeakMap<FileOptions, Promise<number>>();

/** How long one step of a start from these files may take. Unreadable files are refused when they are opened. */
export async function measureStepMs(files: FileOptions): Promise<number> {
  const bytes = measuring.getOrInsertComputed(files, () =>
    writtenBytes(files.dataDir).finally(() => measuring.delete(files)),
  );
  return stepTimeoutMs(await bytes);
}

/** Reads and checks the options of the `restart()` of a node or a broker. */
export function restartDeadline(given: Wait | undefined, files: FileOptions | null, what: string): Deadline {
  const deadline = callerDeadline(given, stepTimeoutMs(0), what, ['wipe']);
  if (files !== null && given?.timeoutMs === undefined)
    void measureStepMs(files).then((ms) => Object.assign(deadline, deadlineIn(ms, deadline.signal, what)));
  return deadline;
}

/** The disk usage of a folder. It counts blocks, since log files are preallocated to their full size. */
async function writtenBytes(folder: string): Promise<number> {
  let blocks = 0;
  for (const path of await readdir(folder, { recursive: true }).catch(() => []))
    blocks += (await stat(join(folder, path)).catch(() => null))?.blocks ?? 0;
  return blocks * BLOCK_BYTES;
}
