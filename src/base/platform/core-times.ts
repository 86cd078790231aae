/**
 * How long this process has run, and how long it has waited for a core. Linux reports both. Elsewhere the wait is
 * estimated.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { onLinux } from './system.ts';
import { attempt } from '../errors/attempt.ts';

export interface CoreTimes {
  readonly ranMs: number;
  readonly waitedMs: number;
}

/** Totals since an arbitrary earlier moment, for this process and for all cores of the machine. */
export interface Usage {
  readonly ownMs: number;
  readonly idleMs: number;
  readonly busyMs: number;
}

const NONE: CoreTimes = { ranMs: 0, waitedMs: 0 };
/** A machine whose cores idle for less than this part of the time has none to spare. */
const SPARE_SHARE = 0.05;
const WAIT_PER_RUN = 9;

/** Each call of the result returns the times since the call before. The first returns zeros. */
export function meterCoreTimes(): () => CoreTimes {
  return onLinux ? meter(readThreads, sumThreads) : meter(readUsage, estimateCoreTimes);
}

/**
 * On a machine without a spare core, a process is assumed to have waited in proportion to its work. A process that only
 * waits for a response therefore gains almost no time.
 */
export function estimateCoreTimes(before: Usage, now: Usage): CoreTimes {
  const ranMs = now.ownMs - before.ownMs;
  const idleMs = now.idleMs - before.idleMs;
  const isFull = idleMs < SPARE_SHARE * (idleMs + now.busyMs - before.busyMs);
  return { ranMs, waitedMs: isFull ? ranMs * WAIT_PER_RUN : 0 };
}

function meter<Reading>(read: () => Reading, between: (before: Reading, now: Reading) => CoreTimes): () => CoreTimes {
  let last: Reading | undefined;
  return () => {
    const before = last;
    last = read();
    return before === undefined ? NONE : between(before, last);
  };
}

export function readUsage(): Usage {
  const own = process.cpuUsage();
  let idleMs = 0;
  let busyMs = 0;
  for (const { times } of cpus()) {
    idleMs += times.idle;
    busyMs += times.user + times.nice + times.sys;
  }
  return { ownMs: (own.user + own.system) / 1_000, idleMs, busyMs };
}

function sumThreads(before: ReadonlyMap<string, CoreTimes>, now: ReadonlyMap<string, CoreTimes>): CoreTimes {
  let ranMs = 0;
  let waitedMs = 0;
  for (const [id, times] of before.size === 0 ? [] : now) {
    const earlier = before.get(id) ?? NONE;
    ranMs += times.ranMs - earlier.ranMs;
    waitedMs += times.waitedMs - earlier.waitedMs;
  }
  return { ranMs, waitedMs };
}

function readThreads(): Map<string, CoreTimes> {
  const threads = new Map<string, CoreTimes>();
  for (const id of attempt(() => readdirSync('/proc/self/task')) ?? []) {
    // A thread may end while its file is read.
    const [ranNs, waitedNs] = attempt(() => readFileSync(`/proc/self/task/${id}/schedstat`, 'latin1').split(' ')) ?? [];
    if (waitedNs !== undefined) threads.set(id, { ranMs: Number(ranNs) / 1e6, waitedMs: Number(waitedNs) / 1e6 });
  }
  return threads;
}
