/** A definition whose handlers take a given time, or block for as long as a file exists. */
import { existsSync, writeFileSync } from 'node:fs';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const sleep = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
let lookups = 0;
let runs = 0;

/** Creates the file, so that a test sees that the handler runs. */
function block(file: string): void {
  writeFileSync(file, '');
  while (existsSync(file)) sleep(5);
}

export default defineStateMachine({
  name: 'slow',
  state: () => ({ count: 0 }),
  commands: {
    work(state, ms: number) {
      sleep(ms);
      runs += 1;
      return (state.count += 1);
    },
    block: (_state, file: string) => block(file),
    fail() {
      throw new Error('failed');
    },
    /** Creates the file `started`, and waits for the file `released`. */
    failLater(_state, started: string, released: string) {
      writeFileSync(started, '');
      while (!existsSync(released)) sleep(5);
      throw new Error('failed');
    },
  },
  queries: {
    count: ({ count }) => count,
    /** How often this replica has run it. */
    lookup: () => (lookups += 1),
    /** How often this replica has run `work`. */
    runs: () => runs,
    blockingQuery: (_state, file: string) => block(file),
  },
});
