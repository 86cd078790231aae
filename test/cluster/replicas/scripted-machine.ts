/** A state machine whose entries say how it behaves. Only `Command.threadId` is not deterministic. */
import { fail } from 'node:assert';
import { threadId } from 'node:worker_threads';
import type { StateMachine } from '../../../src/index.ts';

export const Command = {
  count: 0,
  text: 1,
  bytes: 2,
  object: 3,
  slow: 4,
  threadId: 5,
  block: 6,
  throwLater: 7,
} as const;

export const name = 'scripted';
export const scriptedMachine = new URL(import.meta.url);
export const entryOf = (command: keyof typeof Command): Uint8Array => Uint8Array.of(Command[command]);

const sleep = (ms: number): string => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

export default function create(): StateMachine {
  let count = 0;
  return {
    apply([command]) {
      count += 1;
      if (command === Command.text) return 'é'.repeat(count % 300);
      if (command === Command.bytes) return Buffer.alloc(count % 300, count);
      if (command === Command.object) return threadId % 2 === 0 ? { count, list: [null] } : { list: [null], count };
      if (command === Command.slow) return sleep(5);
      if (command === Command.block) return sleep(Infinity);
      if (command === Command.throwLater) setImmediate(() => fail('too late'));
      return command === Command.threadId ? threadId : count;
    },
    // The bytes differ between correct replicas, as those of SQLite do.
    snapshot: () => Buffer.from(`${count} ${threadId}`),
    restore(bytes) {
      count = Number.parseInt(Buffer.from(bytes).toString(), 10);
    },
  };
}
