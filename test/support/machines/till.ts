/** Three versions of one definition: euros, then cents with a limit and a new command, then an account with a fee. */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

export const v1 = defineStateMachine({
  name: 'till',
  state: () => ({ euros: 0 }),
  commands: {
    pay: (state, euros: number) => (state.euros += euros),
    tip: (state) => (state.euros += 1),
  },
  queries: { euros: ({ euros }) => euros },
});

export const v2 = defineStateMachine({
  name: 'till',
  version: 2,
  previous: v1,
  migrate: ({ euros }) => {
    if (euros === 13) throw new RangeError('13 is unlucky');
    return { cents: euros * 100 };
  },
  state: () => ({ cents: 0 }),
  commands: {
    pay(state, euros: number) {
      if (euros > 50) throw new Error('over the limit');
      return (state.cents += euros * 100) / 100;
    },
    refund: (state) => (state.cents -= 100) / 100,
  },
  queries: { euros: ({ cents }) => cents / 100, cents: ({ cents }) => cents },
});

export const v3 = defineStateMachine({
  name: 'till',
  version: 3,
  previous: v2,
  migrate: ({ cents }) => ({ account: { cents } }),
  state: () => ({ account: { cents: 0 } }),
  commands: { pay: ({ account }, euros: number) => (account.cents += (euros - 1) * 100) / 100 },
  queries: { euros: ({ account }) => account.cents / 100 },
});

export const v2Alone = defineStateMachine({ ...v2, previous: undefined });
export const v2WithoutPay = defineStateMachine({ ...v2Alone, commands: { refund: v2.commands.refund } });

/** A module's URL names its default export, as in `till.js?v2`. */
export default { v1, v2, v3, v2Alone, v2WithoutPay }[new URL(import.meta.url).search.slice(1)];

export function moduleOf(name: 'v1' | 'v2' | 'v3' | 'v2Alone' | 'v2WithoutPay'): URL {
  return new URL(`?${name}`, import.meta.url);
}
