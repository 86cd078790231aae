/** Its errors quote a customer's address. */
import { z } from 'zod';
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

export default defineStateMachine({
  name: 'mail',
  state: () => ({}),
  args: { check$: { text: z.string() } },
  commands: {
    check$: (_state, text: string) => text.length,
    send: (_state, text: string) => text.length,
    refuse() {
      throw new Error('No stamps are left.');
    },
    crash(_state, address: string) {
      setTimeout(() => {
        throw new Error(`Cannot reach ${address}`);
      });
    },
  },
});
