/**
 * Signals a command, and ends all processes that it has started. A guard process does so even if this process is
 * killed. The guard starts before the command, which would otherwise run unguarded for a moment.
 */
import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { builtFile } from './built-files.ts';
import { endDescendants, MARKS_VARIABLE, send } from './descendants.ts';
import { onWindows } from './system.ts';
import { endFamily, followFamily, founderOf, listProcesses, type Relative } from './windows-descendants.ts';

interface GuardOptions {
  readonly environment: NodeJS.ProcessEnv;
  /** See `Guard.endAll`. */
  readonly hasOwnGroup: boolean;
  /** Whether the command shares this process's output. */
  readonly sharesOutput: boolean;
}

export interface Guard {
  /** The command must be started with these. */
  readonly spawnOptions: SpawnOptions;
  watch(command: ChildProcess): void;
  /** Windows has no signals, so there each one ends all processes at once. */
  signal(signal: NodeJS.Signals): void;
  /** Sends SIGTERM, and SIGKILL after `graceMs`. On Linux and macOS, only for a command in its own process group. */
  endAll(graceMs: number): Promise<void>;
  dismiss(): void;
}

/**
 * A process whose parent has ended is found only if a process listing has seen that parent. Each listing takes up to a
 * second.
 */
const LISTING_INTERVAL_MS = { first: 500, longest: 15_000 };

export function startGuard(options: GuardOptions): Guard {
  return onWindows ? guardFamily(options) : guardGroup(options);
}

/** The guard reads what to kill, and kills it when its input ends. Without a shell there is no guard. */
function guardGroup({ environment, hasOwnGroup }: GuardOptions): Guard {
  const mark = randomUUID();
  const marks = `${environment[MARKS_VARIABLE] ?? ''} ${mark}`.trim();
  const script =
    'read target && ! read more && case $target in -*) "$@" "${target#-}";; *) kill -s KILL "$target";; esac';
  const ending = '(await import(process.argv[1])).endDescendants(+process.argv[3], process.argv[2], 0)';
  const guard = startProcess('/bin/sh', [
    '-c',
    script,
    'guard',
    process.execPath,
    ...inNode(ending, 'descendants'),
    mark,
  ]);
  let target: number | null = null;
  let ended: Promise<void> | undefined;
  return {
    spawnOptions: {
      env: hasOwnGroup ? { ...environment, [MARKS_VARIABLE]: marks } : environment,
      detached: hasOwnGroup,
    },
    watch({ pid }) {
      if (pid === undefined) return;
      target = hasOwnGroup ? -pid : pid;
      guard.stdin?.write(`${target}\n`);
    },
    signal(signal) {
      if (target !== null) send(target, signal);
    },
    async endAll(graceMs) {
      if (hasOwnGroup && target !== null) await (ended ??= endDescendants(-target, mark, graceMs));
    },
    dismiss: () => void guard.kill('SIGKILL'),
  };
}

/** The guard receives the process tree after each listing, and ends the latest tree when its input closes. */
function guardFamily({ environment, sharesOutput }: GuardOptions): Guard {
  const ending = [
    "let family = '[]'",
    "for await (family of (await import('node:readline')).createInterface(process.stdin));",
    '(await import(process.argv[1])).endFamily(JSON.parse(family))',
  ].join('\n');
  const guard = startProcess(process.execPath, inNode(ending, 'windows-descendants'));
  const startedAt = Date.now();
  const over = new AbortController();
  let family: readonly Relative[] = [];
  const note = (next: readonly Relative[]): void => {
    family = next;
    guard.stdin?.write(`${JSON.stringify(family)}\n`);
  };
  const follow = async (): Promise<void> => {
    for (let ms = LISTING_INTERVAL_MS.first; ; ms = Math.min(2 * ms, LISTING_INTERVAL_MS.longest)) {
      await delay(ms, undefined, { signal: over.signal });
      const all = await listProcesses();
      if (all.length > 0) note(followFamily(family, all, Date.now()));
    }
  };
  const end = (): void => {
    if (!over.signal.aborted && family.length > 0) endFamily(family);
    over.abort();
  };
  return {
    // A command with a hidden console of its own does not get the Ctrl-C of the terminal.
    spawnOptions: { env: environment, windowsHide: !sharesOutput },
    watch(command) {
      if (command.pid === undefined) return;
      note([founderOf(command.pid, startedAt)]);
      // Once the command has exited, another process may reuse its id.
      command.on('exit', () =>
        note(family.map((member, index) => (index === 0 ? { ...member, goneAt: Date.now() } : member))),
      );
      // `follow` rejects when the command has ended, which is expected.
      follow().catch(() => undefined);
    },
    signal: end,
    endAll() {
      end();
      return Promise.resolve();
    },
    dismiss() {
      over.abort();
      guard.kill('SIGKILL');
    },
  };
}

function inNode(source: string, module: string): string[] {
  return ['--input-type=module', '-e', source, builtFile(`library/${module}.cjs`).href];
}

function startProcess(program: string, words: readonly string[]): ChildProcess {
  const env = { ...process.env, NODE_OPTIONS: undefined };
  const guard = spawn(program, words, { env, stdio: ['pipe', 'ignore', 'ignore'], detached: true, windowsHide: true });
  guard.stdin.on('error', () => undefined);
  return guard.on('error', () => undefined);
}
