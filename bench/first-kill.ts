/**
 * The first kill of a process, which is the only one that most tests see. It runs code that is not compiled yet, so
 * each one is measured in a new process, and compared with the later kills of a cluster that goes on.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { median, type Figure } from './report/figure.ts';

const GOAL_TIMES_LATER = 6;
const PROCESS_TIMEOUT_MS = 60_000;

/** The Raft leader, or a broker that leads a third of this many partitions. */
export type Victim = 'leader' | { readonly partitions: number };

/** Returns the time of the failover in milliseconds. */
export async function timeFirstKill(victim: Victim): Promise<number> {
  const program = fileURLToPath(new URL('./first-kill-process.ts', import.meta.url));
  const words = [program, JSON.stringify(victim)];
  // Disable the code cache, which contains the failover code only if the first runs after installation have killed
  // something.
  const env = { ...process.env, CONCLAVE_CODE_CACHE: 'off' };
  const { stdout } = await promisify(execFile)(process.execPath, words, { env, timeout: PROCESS_TIMEOUT_MS });
  return JSON.parse(stdout) as number;
}

export function firstKillFigures(name: string, firstMs: readonly number[], laterMs: readonly number[]): Figure[] {
  return [
    {
      name: `${name}: first kill of a process`,
      value: median(firstMs),
      unit: 'ms',
      repeats: firstMs,
      note: 'each in a new process, without saved code',
    },
    {
      name: `${name}: first kill, in times of the later ones`,
      value: median(firstMs) / median(laterMs),
      unit: 'x',
      goal: { atMost: GOAL_TIMES_LATER },
      note: '',
    },
  ];
}
