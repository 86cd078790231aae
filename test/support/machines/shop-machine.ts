/** A definition whose results depend on the variable SHOP, as others depend on the time zone. */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

export default defineStateMachine({
  name: 'shop',
  state: () => ({ sales: 0, stock: '' }),
  commands: {
    sell(state) {
      if (process.env['SHOP'] === 'closed') throw new Error('the shop is closed');
      if (process.env['SHOP'] === 'stuck') {
        console.error('stuck');
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      }
      return (state.sales += 1);
    },
    fill: (state, bytes: number) => (state.stock = 'a'.repeat(bytes)).length,
  },
  queries: { sales: ({ sales }) => sales },
});
