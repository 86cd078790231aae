/** A definition whose calls block, crash or diverge on request. */
import { randomUUID } from 'node:crypto';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const THREAD = randomUUID();

/** Like an endless loop, without using a core. */
const block = (): string => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
/** Ends only the thread. */
const crash = (): number => process.exit(7);

export default defineStateMachine({
  name: 'failing',
  state: () => ({ count: 0 }),
  commands: { add: (state) => (state.count += 1), blockCommand: block, crashCommand: crash, diverge: () => THREAD },
  queries: {
    count: ({ count }) => count,
    blockQuery: block,
    crashQuery: crash,
    crashFrom: ({ count }, least: number) => (count < least ? count : crash()),
    thread: () => THREAD,
    /** Tells the test through a channel that it has begun. */
    blockIn(_state, thread: string) {
      if (thread !== THREAD) return 'served';
      new BroadcastChannel(thread).postMessage(null);
      return block();
    },
    fillHeap() {
      for (const rows = []; ;) rows.push(new Array<number>(2_000).fill(0));
    },
  },
});
