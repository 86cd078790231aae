/**
 * Passes the signals of this process on to a child, each exactly once. Test runners take a second Ctrl-C as the order
 * to skip their clean-up. On Windows, the console itself gives a Ctrl-C to the child, and passing it on would kill it.
 */

import { spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { hasSignals } from '../../base/platform/system.ts';
import type { Child, ChildEnd } from './child.ts';
import { SAME_PRESS_MS } from '../interrupts.ts';

const RELAYED = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;
/** Time allowed for noticing that the `GroupWitness` process has ended. */
const NOTICE_MS = 100;

/**
 * Starts the child and waits for its end. `sharesGroup`: the child is in this process group, so it gets by itself what
 * a terminal sends to the group. Later signals are ignored, so that the caller can clean up.
 */
export async function relaySignals(start: () => Child, sharesGroup: boolean): Promise<ChildEnd> {
  const witness = sharesGroup && hasSignals ? new GroupWitness() : null;
  const receivedAtMs = new Map<NodeJS.Signals, number>();
  let child: Child | undefined;
  const relay = async (signal: NodeJS.Signals): Promise<void> => {
    const nowMs = performance.now();
    if (nowMs - (receivedAtMs.get(signal) ?? -Infinity) < SAME_PRESS_MS) return;
    receivedAtMs.set(signal, nowMs);
    if (hasSignals && (await witness?.hasSeen(signal)) !== true) child?.kill(signal);
  };
  for (const signal of RELAYED) process.on(signal, () => void relay(signal));
  try {
    child = start();
    return await child.ended;
  } finally {
    witness?.close();
  }
}

/**
 * Detects signals sent to the whole process group, since Node does not say where a signal comes from: they also end an
 * idle process in the group.
 */
class GroupWitness {
  readonly #seenAtMs = new Map<NodeJS.Signals, number>();
  #isClosed = false;
  #end: () => void = () => undefined;

  constructor() {
    this.#start();
  }

  async hasSeen(signal: NodeJS.Signals): Promise<boolean> {
    const sinceMs = performance.now() - SAME_PRESS_MS;
    await delay(NOTICE_MS);
    return (this.#seenAtMs.get(signal) ?? -Infinity) > sinceMs;
  }

  close(): void {
    this.#isClosed = true;
    this.#end();
  }

  #start(): void {
    // The shell only keeps SIGQUIT from writing a core file.
    const idle = spawn('/bin/sh', ['-c', 'ulimit -c 0; exec cat'], { stdio: ['pipe', 'ignore', 'ignore'] });
    this.#end = () => void idle.kill('SIGKILL');
    idle.on('error', () => undefined);
    idle.on('exit', (_, signal) => {
      if (signal === null || this.#isClosed) return;
      this.#seenAtMs.set(signal, performance.now());
      this.#start();
    });
  }
}
