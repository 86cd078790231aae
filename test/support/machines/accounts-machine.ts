/** A definition with any number of versions, whose results repeat their arguments. Its URL selects the version. */
import { defineStateMachine } from '../../../src/definitions/state-machine.ts';

export interface Account {
  readonly key: string;
  /** The number of changes so far, which shows the order of concurrent commands. */
  readonly changes: number;
  readonly total: number;
}

interface State {
  accounts: Record<string, Account>;
  /** On etcd, a small state gets a snapshot a second after each write, which would leave no log to replay. */
  padding: string;
}

export const MIGRATION_MS = 700;
const parameters = new URL(import.meta.url).searchParams;
const ballastMs = Number(parameters.get('ballastMs'));

const sleep = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
const find = ({ accounts }: State, key: string): Account => ({ key, changes: 0, total: 0, ...accounts[key] });

function add(state: State, key: string, amount: number): Account {
  const { changes, total } = find(state, key);
  state.accounts[key] = { key, changes: changes + 1, total: total + amount };
  return find(state, key);
}

/** Doubles every total. */
function double(state: State): State {
  sleep(MIGRATION_MS);
  for (const { key, total } of Object.values(state.accounts)) add(state, key, total);
  return state;
}

const firstVersion = defineStateMachine({
  name: 'accounts',
  state: (): State => ({ accounts: {}, padding: 'x'.repeat(512 * 1024) }),
  commands: {
    add(state, key: string, amount: number) {
      return { account: add(state, key, amount), now: this.now };
    },
    fail(state, key: string, amount: number) {
      add(state, key, amount);
      throw new Error(`refused ${amount} for ${key}`);
    },
    /** Makes the log long, and its replay slow on the replicas whose URL says so. */
    ballast(_state, text: string) {
      sleep(ballastMs);
      return text.length;
    },
  },
  queries: {
    read: (state, key: string, label: number) => ({ query: 'read', label, account: find(state, key) }),
    audit: (state, key: string, label: number) => ({ query: 'audit', label, account: find(state, key) }),
  },
});

export type Accounts = typeof firstVersion;

export function accountsOf(version: number): Accounts {
  if (version <= 1) return firstVersion;
  const { name, state, commands, queries } = firstVersion;
  // Two versions may not share one function.
  const migrate = (old: State): State => double(old);
  return defineStateMachine({ name, state, commands, queries, version, previous: accountsOf(version - 1), migrate });
}

export const moduleOf = (version: number, delayMs = 0): URL =>
  new URL(`?version=${version}&ballastMs=${delayMs}`, import.meta.url);

export default accountsOf(Number(parameters.get('version')));
