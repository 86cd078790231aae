/**
 * Finds and ends the processes that a command has started on Linux or macOS, also those in a process group or session
 * of their own. An orphan is recognised by its session, or by a mark that it has inherited in its environment.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { onLinux } from './system.ts';

/**
 * Holds a mark for each `run` or `drill` among a process's ancestors. A process that must outlive them starts without
 * it.
 */
export const MARKS_VARIABLE = 'CONCLAVE_STARTED_BY';
const POLL_INTERVAL_MS = 20;

interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  /** Only Linux reports it. Elsewhere this is the process group. */
  readonly session: number;
  readonly environment: string;
}

/** Sends SIGTERM, and SIGKILL after `graceMs`. `leader`: the command, which was started in a session of its own. */
export async function endDescendants(leader: number, mark: string, graceMs: number): Promise<void> {
  const killAtMs = performance.now() + graceMs;
  const signalled = new Map<number, NodeJS.Signals>();
  for (;;) {
    const signal = performance.now() < killAtMs ? 'SIGTERM' : 'SIGKILL';
    const running = findDescendants(leader, mark, new Set(signalled.keys()));
    const next = running.filter((pid) => signalled.get(pid) !== signal);
    // A process of another user survives even SIGKILL.
    if (running.length === 0 || (signal === 'SIGKILL' && next.length === 0)) return;
    for (const pid of next) {
      signalled.set(pid, signal);
      send(pid, signal);
    }
    await delay(POLL_INTERVAL_MS);
  }
}

/** Does nothing if the process, or with a negative number the group, has ended. */
export function send(target: number, signal: NodeJS.Signals): void {
  try {
    process.kill(target, signal);
  } catch {
    // It has ended, or belongs to another user.
  }
}

/** `known`: earlier results, which may have lost their parents since. */
function findDescendants(leader: number, mark: string, known: ReadonlySet<number>): number[] {
  const all = onLinux ? readProc() : askPs();
  const found = all.filter(({ pid, session, environment }) => {
    return known.has(pid) || session === leader || environment.includes(mark);
  });
  const pids = new Set(found.map(({ pid }) => pid));
  for (const known of pids) for (const { pid, parent } of all) if (parent === known) pids.add(pid);
  return [...pids];
}

function readProc(): RunningProcess[] {
  const read = (path: string): string => {
    try {
      return readFileSync(path, 'latin1');
    } catch {
      return ''; // The process has ended, or belongs to another user.
    }
  };
  return readdirSync('/proc').flatMap((pid) => {
    const stat = /^\d+$/.test(pid) ? read(`/proc/${pid}/stat`) : '';
    // The name in brackets may contain anything.
    const [state, parent, , session] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    if (stat === '' || state === 'Z') return [];
    return { pid: +pid, parent: Number(parent), session: Number(session), environment: read(`/proc/${pid}/environ`) };
  });
}

/** On macOS, `-E` appends the environment to the command. */
function askPs(): RunningProcess[] {
  const words = ['-AEww', '-o', 'pid=,ppid=,pgid=,stat=,command='];
  const listing = spawnSync('ps', words, { encoding: 'latin1', maxBuffer: Infinity }).stdout as string | null;
  return Array.from(listing?.matchAll(/^ *(\d+) +(\d+) +(\d+) +[^Z ](.*)/gm) ?? [], ([, pid, parent, group, rest]) => {
    return { pid: Number(pid), parent: Number(parent), session: Number(group), environment: rest ?? '' };
  });
}
