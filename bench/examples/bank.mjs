// A defined state machine beside the same one written with bytes: conclave bench ./bank.mjs
import { defineStateMachine } from 'conclave/state-machine';

const ACCOUNTS = 1_000;
const accountOf = (sequence) => `account-${sequence % ACCOUNTS}`;

const bank = defineStateMachine({
  name: 'bank',
  state: () => ({ balances: new Map() }),
  commands: {
    deposit({ balances }, account, amount) {
      const balance = (balances.get(account) ?? 0) + amount;
      balances.set(account, balance);
      return balance;
    },
  },
});

const encode = (value) => Buffer.from(JSON.stringify(value));
const decode = (bytes) => JSON.parse(Buffer.from(bytes).toString());

function createBankWithBytes() {
  let balances = new Map();
  return {
    apply(entry) {
      const [account, amount] = decode(entry);
      const balance = (balances.get(account) ?? 0) + amount;
      balances.set(account, balance);
      return balance;
    },
    snapshot: () => encode([...balances]),
    restore: (bytes) => void (balances = new Map(decode(bytes))),
  };
}

export const name = 'bank';
export default import.meta.url.endsWith('?bytes') ? createBankWithBytes : bank;

export const loads = [
  {
    name: 'defined',
    stateMachine: new URL(import.meta.url),
    setup: ({ cluster }) => cluster.client(bank),
    operation: ({ state: client }, sequence) => client.deposit(accountOf(sequence), 1),
  },
  {
    name: 'bytes',
    stateMachine: new URL('?bytes', import.meta.url),
    operation: ({ cluster }, sequence) => cluster.propose(encode([accountOf(sequence), 1])),
  },
];
