/**
 * A definition whose command `pay` has a bug, which `?fixed` in its URL corrects. `?wording=TEXT` changes only the
 * message of its error.
 */
import { writeFileSync } from 'node:fs';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const { searchParams } = new URL(import.meta.url);

export default defineStateMachine({
  name: 'till',
  state: () => ({ balance: 100, padding: '' }),
  commands: {
    pay(state, amount: number) {
      if (!searchParams.has('fixed')) throw new TypeError(searchParams.get('wording') ?? 'a typo');
      state.balance -= amount;
    },
    pad(state, bytes: number) {
      state.padding = 'a'.repeat(bytes);
    },
    hang(_state, marker: string) {
      writeFileSync(marker, '');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    },
  },
  queries: { balance: ({ balance }) => balance },
});
