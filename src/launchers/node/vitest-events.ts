/** Records which events Vitest's runner has reported for each suite and test, so that a missing one is noticed. */
import type { RunnerTask } from 'vitest';
import { installedVersionOf, RunnerCheck } from './runners/runner-check.ts';

export const check = new RunnerCheck(() => `Vitest ${installedVersionOf('vitest')}`, 'Vitest 3 to 5');

const reported = new WeakMap<RunnerTask, Set<string>>();
/** The suites and tests that have begun, until their end has been checked. */
const unchecked = new Set<RunnerTask>();

export function noteEvent(task: RunnerTask, event: string): void {
  reported.set(task, (reported.get(task) ?? new Set<string>()).add(event));
}

export function expectEvent(task: RunnerTask, event: string): void {
  check.expectCall(event, reported.get(task)?.has(event) === true);
}

/** Makes `checkEndedTasks` include this suite or test. */
export function expectEnd(task: RunnerTask): void {
  unchecked.add(task);
}

/** Vitest sets the duration just before the last event. A skipped test gets no such event. */
export function checkEndedTasks(): void {
  for (const task of unchecked) {
    const { duration, state } = task.result ?? {};
    if (duration === undefined) continue;
    if (state === 'pass' || state === 'fail')
      expectEvent(task, task.type === 'test' ? 'onAfterRunTask' : 'onAfterRunSuite');
    if (state === 'pass' && task.type === 'test') expectEvent(task, 'onFinished');
    unchecked.delete(task);
  }
}

/** Whether the configuration sets `runner`. Such a class need not extend Vitest's own. */
export function hasCustomRunner(): boolean {
  const { __vitest_worker__: worker } = globalThis as { __vitest_worker__?: { config?: { runner?: string } } };
  return Boolean(worker?.config?.runner);
}
