/**
 * Runs trials in `mutant-thread.ts`, and ends it in the middle of an endless loop or wait. Its limits are of CPU time
 * and of time asleep, which a busy machine does not stretch as it does the clock. Node measures CPU time only for the
 * whole process, so only one trial may run at a time.
 */
import { Worker } from 'node:worker_threads';
import { clearTimeout, setTimeout } from '../../src/base/time/real-time.ts';
import type { Trial, TrialResult } from './mutant-thread.ts';

const POLL_INTERVAL_MS = 250;

export interface TimedResult extends TrialResult {
  /** CPU time, and the time that the thread slept while nothing was ready to run. */
  readonly costMs: number;
}

export class TestThread {
  readonly #worker: Worker;
  #settle: (result: TrialResult) => void = () => undefined;
  hasEnded = false;

  constructor(copy: URL) {
    const options = { stdout: true, stderr: true, resourceLimits: { maxOldGenerationSizeMb: 2048 } };
    this.#worker = new Worker(new URL('test/mutation/mutant-thread.ts', copy), options);
    this.#worker.stdout.resume();
    this.#worker.stderr.resume();
    this.#worker.on('message', (result: TrialResult) => this.#settle(result));
    this.#worker.on('error', (error) => this.#fail(String(error)));
    this.#worker.on('exit', () => this.#fail('it waits for a promise that cannot settle'));
  }

  async perform(trial: Trial, limitMs: number): Promise<TimedResult> {
    const before = this.#spentMs();
    const watchdog = setTimeout(() => {
      if (this.#spentMs() - before > limitMs) this.#fail('it does not end');
      else watchdog.refresh();
    }, POLL_INTERVAL_MS);
    const result = await new Promise<TrialResult>((resolve) => {
      this.#settle = resolve;
      this.#worker.postMessage(trial);
    });
    clearTimeout(watchdog);
    const costMs = this.#spentMs() - before;
    if (this.hasEnded) await this.end();
    return { ...result, costMs };
  }

  async end(): Promise<void> {
    await this.#worker.terminate();
  }

  #fail(failure: string): void {
    this.hasEnded = true;
    this.#settle({ failure, hits: {}, names: [] });
  }

  #spentMs(): number {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000 + this.#worker.performance.eventLoopUtilization().idle;
  }
}
