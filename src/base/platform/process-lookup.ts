/**
 * Checks whether a process that recorded its identity still runs, as far as this process can tell. A process id alone
 * proves nothing, since each container and each machine numbers its own processes.
 */
import fs from 'node:fs';
import { hostname } from 'node:os';
import { readBootId } from './boot-id.ts';
import { readProcessStat } from './process-stat.ts';
import { onLinux } from './system.ts';
import { attempt } from '../errors/attempt.ts';

export interface ProcessIdentity {
  readonly pid: number;
  /**
   * Clock ticks between the boot of the machine and the start of the process. Null if the platform does not report
   * them.
   */
  readonly startTime: string | null;
  /** Changes at each boot. On platforms without such an id, the name of the machine. */
  readonly boot: string | null;
  /** The namespace of the process id. Null if unknown. */
  readonly pidNamespace: string | null;
}

export function ownIdentity(): ProcessIdentity {
  return { pid: process.pid, startTime: stateOf('self')?.startTime ?? null, ...place() };
}

/** Null: this process cannot look the other one up, for instance because that one runs in another container. */
export function isRunning(other: ProcessIdentity): boolean | null {
  const here = place();
  if (here.boot === null || here.pidNamespace === null || other.boot !== here.boot) return null;
  const running = runsHere(other);
  if (other.pidNamespace === here.pidNamespace) return running;
  // The id may belong to another namespace, and name a different process here.
  return other.pidNamespace === null && running === true ? true : null;
}

/** Whether the user of this process can look up the other process's id. */
export function isNearby(other: ProcessIdentity): boolean {
  return onLinux ? isRunning(other) !== null : other.boot === place().boot;
}

function runsHere({ pid, startTime }: ProcessIdentity): boolean | null {
  if (!exists(pid)) return false;
  const state = stateOf(pid);
  if (state === null || startTime === null) return null;
  return state.running && state.startTime === startTime;
}

function place(): Pick<ProcessIdentity, 'boot' | 'pidNamespace'> {
  if (!onLinux) return { boot: hostname(), pidNamespace: 'none' };
  const boot = readBootId();
  // In a namespace without its own /proc, /proc lists the processes of another one.
  const isOwnProc = attempt(() => fs.readlinkSync('/proc/self')) === String(process.pid);
  return { boot, pidNamespace: isOwnProc ? (attempt(() => fs.readlinkSync('/proc/self/ns/pid')) ?? null) : null };
}

function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

interface ProcessState {
  readonly startTime: string;
  /** False for a process that has ended but whose parent has not collected its exit code yet. */
  readonly running: boolean;
}

/** From fields 3 and 22 of the process's `stat`. */
function stateOf(pid: number | 'self'): ProcessState | null {
  const fields = readProcessStat(pid);
  if (fields === null) return null;
  return { startTime: fields[19] ?? '', running: !['Z', 'X', 'x'].includes(fields[0] ?? '') };
}
