/** The fake timers of `node:test`, as a test suite may install them for its own code. */
import { mock } from 'node:test';
import { withDeadline } from '../deadline.ts';

const DEADLINE_MS = 120_000;

/** Time stops in 1970 while the body runs. */
export async function withFakeTimers<T>(body: () => Promise<T>): Promise<T> {
  mock.timers.enable({ apis: ['setTimeout', 'setInterval', 'setImmediate', 'Date'] });
  try {
    return await withDeadline('with fake timers', DEADLINE_MS, body());
  } finally {
    mock.timers.reset();
  }
}
