/** Attaches a debugger to one thread of this process, so that it stops at a `debugger` statement. */
import { close, open, Session } from 'node:inspector/promises';
import { must } from '../../../src/base/errors/assert.ts';
import { attachToThreads } from '../../../src/runtime/inspected-threads.ts';

export async function withDebugger(threadName: string, body: (resume: () => Promise<unknown>) => Promise<void>) {
  open(0, '127.0.0.1');
  const session = new Session();
  session.connect();
  try {
    const { send } = must(
      (await attachToThreads(session)).find(({ name }) => name === threadName),
      threadName,
    );
    await send('Debugger.enable');
    await body(() => send('Debugger.resume'));
  } finally {
    session.disconnect();
    close();
  }
}
