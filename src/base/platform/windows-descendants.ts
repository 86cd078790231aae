/**
 * Finds and ends the processes that a command has started on Windows, which has no process groups. There a process
 * keeps its parent's id after the parent has ended, and Windows soon reuses that id. So the process tree ("family") is
 * tracked from one listing to the next, and creation times distinguish its members from unrelated processes.
 */
import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { send } from './descendants.ts';

export interface ListedProcess {
  readonly pid: number;
  readonly parent: number;
  /** In Unix milliseconds. Null: the system does not report it. */
  readonly createdAt: number | null;
}

/** A process of the family, which may have ended. */
export interface Relative {
  readonly pid: number;
  /** The process was created between these two times, in Unix milliseconds. */
  readonly created: readonly [number, number];
  /** The time by which the process had ended. Null if it was still running in the last listing. */
  readonly goneAt: number | null;
}

/** The clock that stamps a process ticks only 64 times in a second. */
const CLOCK_MS = 32;
/** The most rounds of killing, since a process that is being ended may start another. */
const MAX_ROUNDS = 5;
const RUNNING = { encoding: 'latin1', windowsHide: true, timeout: 20_000, maxBuffer: Infinity } as const;
const IN_POWERSHELL = "Get-WmiObject Win32_Process | % { $_.CreationDate, $_.ParentProcessId, $_.ProcessId -join ' ' }";

/** `startedAt`: a time just before the command was started. */
export function founderOf(pid: number, startedAt: number): Relative {
  return { pid, created: [startedAt - CLOCK_MS, Date.now() + CLOCK_MS], goneAt: null };
}

/**
 * Records which processes have ended, and adds the children of all members. `listedAt`: when the listing was complete.
 */
export function followFamily(family: readonly Relative[], all: readonly ListedProcess[], listedAt: number): Relative[] {
  const byId = new Map(all.map((listed) => [listed.pid, listed]));
  const followed = family.map((member): Relative => {
    const listed = byId.get(member.pid);
    if (member.goneAt !== null || (listed !== undefined && isWithin(listed, ...member.created))) return member;
    return { ...member, goneAt: listed?.createdAt ?? listedAt };
  });
  const living = new Set(followed.filter(({ goneAt }) => goneAt === null).map(({ pid }) => pid));
  for (const { pid, created, goneAt } of followed) {
    for (const child of all) {
      if (child.parent !== pid || living.has(child.pid) || !isWithin(child, created[0], goneAt ?? Infinity)) continue;
      const createdAt = child.createdAt ?? 0;
      living.add(child.pid);
      followed.push({ pid: child.pid, created: [createdAt, createdAt], goneAt: null });
    }
  }
  return followed;
}

function isWithin({ createdAt }: ListedProcess, from: number, to: number): boolean {
  return createdAt === null || (createdAt >= from && createdAt <= to);
}

/** Returns once all have been ended. `family` begins with the command. */
export function endFamily(family: readonly Relative[]): void {
  const ended = new Set<number>();
  for (let round = 0, known = family; round < MAX_ROUNDS; round += 1) {
    const output = spawnSync(...lister(), RUNNING).stdout as string | null;
    const all = parseListing(output ?? '');
    if (all.length === 0) {
      endByTaskkill(family);
      return;
    }
    known = followFamily(known, all, Date.now());
    const next = known.filter(({ pid, goneAt }) => goneAt === null && !ended.has(pid));
    if (next.length === 0) return;
    for (const { pid } of next) {
      ended.add(pid);
      send(pid, 'SIGKILL');
    }
  }
}

/** `taskkill` needs no process listing, but misses the children of a process that has ended. */
function endByTaskkill([command]: readonly Relative[]): void {
  if (command?.goneAt === null) spawnSync(inSystem('taskkill.exe'), ['/F', '/T', '/PID', String(command.pid)], RUNNING);
}

/**
 * Lists processes without blocking this thread. Empty if they cannot be listed, for instance because a policy forbids
 * PowerShell.
 */
export function listProcesses(): Promise<ListedProcess[]> {
  return new Promise((resolve) => {
    execFile(...lister(), RUNNING, (_, stdout) => resolve(parseListing(stdout))).stdin?.end();
  });
}

/**
 * The program that lists processes. wmic is faster than PowerShell, but new versions of Windows lack it. Wine's wmic
 * reports no creation times.
 */
function lister(): [program: string, words: string[]] {
  const wmic = inSystem('wbem/wmic.exe');
  if (!existsSync(wmic))
    return [inSystem('WindowsPowerShell/v1.0/powershell.exe'), ['-NoProfile', '-Command', IN_POWERSHELL]];
  const times = existsSync(inSystem('wineboot.exe')) ? '' : 'CreationDate,';
  return [wmic, ['process', 'get', `${times}ParentProcessId,ProcessId`]];
}

/** Reads lines such as `20261229024711.123456+060 4 88`. The number after the sign is the zone, in minutes. */
export function parseListing(output: string): ListedProcess[] {
  // wmic may write UTF-16.
  const rows = output.replaceAll('\0', '').matchAll(/^(?:(\d{14}\.\d{3})\d{3}([+-]\d{3}) +)?(\d+) +(\d+)\s*$/gm);
  return Array.from(rows, ([, time, zone, parent, pid]) => {
    const asUtc = time?.replace(/^(\d{4})(..)(..)(..)(..)(.*)/, '$1-$2-$3T$4:$5:$6Z');
    const createdAt = asUtc === undefined ? null : Date.parse(asUtc) - Number(zone) * 60_000;
    return { pid: Number(pid), parent: Number(parent), createdAt };
  });
}

/**
 * The program's path in the system folder, so that a program of the same name in the current folder is not run instead.
 */
function inSystem(program: string): string {
  return join(process.env['SystemRoot'] ?? 'C:/Windows', 'System32', program);
}
