/**
 * A defined state machine. With `?without=NAME` in its URL it lacks that command, `?name=NAME` renames it, and `?opens`
 * adds a Temporal value to its state.
 */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

const { searchParams } = new URL(import.meta.url);

const bank = defineStateMachine({
  name: searchParams.get('name') ?? 'bank',
  state: () => ({
    balances: new Map<string, number>(),
    notes: [] as unknown[],
    ...(searchParams.has('opens') && { opens: new Temporal.PlainTime(9) }),
  }),
  commands: {
    deposit({ balances }, account: string, amount: number) {
      const balance = (balances.get(account) ?? 0) + amount;
      balances.set(account, balance);
      return balance;
    },
    withdraw({ balances }, account: string, amount: number) {
      const balance = (balances.get(account) ?? 0) - amount;
      balances.set(account, balance);
      if (balance < 0) throw Object.assign(new RangeError(`${account} has too little`), OVERDRAWN);
    },
    note({ notes }, value: unknown) {
      return { position: notes.push(value) - 1, index: this.index, now: this.now };
    },
  },
  queries: {
    balance({ balances }, account: string) {
      const balance = balances.get(account);
      if (balance === undefined) throw Object.assign(new Error(`${account} has no account`), { account });
      return balance;
    },
    notes: ({ notes }) => notes,
  },
});
Reflect.deleteProperty(bank.commands, searchParams.get('without') ?? '');

/** `incident` differs between replicas, which must not count as a difference. */
const OVERDRAWN = { code: 'OVERDRAWN', incident: Math.random() };

export default bank;
