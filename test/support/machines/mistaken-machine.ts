/**
 * A replicated set with the mistakes that authors of state machines typically make. An entry is a value and 1 to add or
 * 0 to delete it. As a module for a cluster, it has the mistake that the query of its URL names.
 */
import type { StateMachine } from '../../../src/index.ts';

interface State {
  values: Set<number>;
  /** How many entries were applied. */
  count: number;
}

const sorted = ({ values }: State): number[] => [...values].sort((a, b) => a - b);
const encode = (state: State): Uint8Array => new TextEncoder().encode(JSON.stringify([sorted(state), state.count]));
const decode = (bytes: Uint8Array) => JSON.parse(new TextDecoder().decode(bytes)) as [number[], number];

function apply(state: State, [value = 0, isAdded]: Iterable<number> & ArrayLike<number>): number {
  if (isAdded === 1) state.values.add(value);
  else state.values.delete(value);
  return (state.count += 1);
}

function restore(state: State, [values, count]: [number[], number]): void {
  Object.assign(state, { values: new Set(values), count });
}

let sharedCount = 0;

type Methods = Partial<Record<keyof StateMachine, (bytes: Uint8Array) => unknown>>;

/** Each replaces some methods of the correct machine. */
const MISTAKES = {
  none: () => ({}),
  'apply throws': () => ({
    apply: () => {
      throw new Error('no such account');
    },
  }),
  'apply is async': (state) => ({ apply: async (entry) => apply(state, await Promise.resolve(entry)) }),
  'apply returns a Map': (state) => ({ apply: (entry) => new Map([[apply(state, entry), 1]]) }),
  'apply returns its live state': (state) => {
    const last = [0];
    return { apply: (entry) => Object.assign(last, [apply(state, entry)]) };
  },
  'apply reads the clock': (state) => ({ apply: (entry) => [apply(state, entry), new Date().getUTCFullYear()] }),
  'apply draws random numbers': (state) => ({ apply: (entry) => apply(state, entry) + Math.random() }),
  'apply keeps the entry': (state) => {
    const kept: Uint8Array[] = [];
    const settled = (): State => (kept.splice(0).forEach((entry) => apply(state, entry)), state);
    return {
      apply: (entry) => kept.push(entry) + state.count,
      query: () => sorted(settled()),
      snapshot: () => encode(settled()),
      restore: (bytes) => restore(settled(), decode(bytes)),
    };
  },
  'apply overwrites the entry': (state) => ({ apply: (entry) => apply(state, entry) + entry.fill(0).length - 2 }),
  'state is outside the function': (state) => ({ apply: (entry) => [apply(state, entry), (sharedCount += 1)] }),
  'query is async': (state) => ({ query: () => Promise.resolve(sorted(state)) }),
  'query returns a function': () => ({ query: () => sorted }),
  'query changes the state': (state) => ({ query: () => (state.count += 1) }),
  'snapshot is async': (state) => ({ snapshot: async () => encode(await Promise.resolve(state)) }),
  'snapshot returns a promise': (state) => ({ snapshot: () => Promise.resolve(encode(state)) }),
  'snapshot returns a string': (state) => ({ snapshot: () => JSON.stringify([sorted(state), state.count]) }),
  'snapshot returns an ArrayBuffer': (state) => ({ snapshot: () => encode(state).buffer }),
  'snapshot returns a number above 255': (state) => ({ snapshot: () => [state.count * 100] }),
  'snapshot returns a plain array': (state) => ({ snapshot: () => [...encode(state)] }),
  'snapshot reuses its buffer': (state) => {
    const buffer = new Uint8Array(1_000);
    return { snapshot: () => (buffer.fill(32).set(encode(state)), buffer) };
  },
  'snapshot is incomplete': (state) => ({ snapshot: () => encode({ ...state, count: 0 }) }),
  'restore merges': (state) => ({
    restore(bytes) {
      const [values, count] = decode(bytes);
      restore(state, [[...state.values, ...values], count]);
    },
  }),
  'restore throws': () => ({
    restore: () => {
      throw new Error('unknown format');
    },
  }),
  'restore awaits': (state) => ({ restore: async (bytes) => restore(state, await Promise.resolve(decode(bytes))) }),
  'restore is async without awaiting': (state) => ({
    restore: async (bytes) => restore(state, decode(bytes)),
  }),
} satisfies Record<string, (state: State) => Methods>;

export type Mistake = keyof typeof MISTAKES;

export function createMistaken(mistake: Mistake): StateMachine {
  const state: State = { values: new Set(), count: 0 };
  const correct: Methods = {
    apply: (entry) => apply(state, entry),
    query: () => sorted(state),
    snapshot: () => encode(state),
    restore: (bytes) => restore(state, decode(bytes)),
  };
  return { ...correct, ...MISTAKES[mistake](state) } as unknown as StateMachine;
}

export const name = 'set';

export default function createMachine(): StateMachine {
  return createMistaken(decodeURIComponent(new URL(import.meta.url).search.slice(1)) as Mistake);
}
