/** Correct definitions of different kinds, each with invariants or postconditions that hold. */
import { ok } from 'node:assert/strict';
import type { SimulateDefinitionOptions } from '../../src/simulation/testing.ts';
import type { StateMachineDefinition } from '../../src/definitions/definition.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';

const NAMES = ['ann', 'bob', 'cem', 'dee'];
const LEASE_MS = 60_000;

function service<State, Commands, Queries>(
  stateMachine: StateMachineDefinition<State, Commands, Queries>,
  options: NoInfer<Omit<SimulateDefinitionOptions<State, Commands, Queries>, 'stateMachine'>>,
): SimulateDefinitionOptions {
  return { ...options, stateMachine } as unknown as SimulateDefinitionOptions;
}

/** Each entry has a text of this many bytes. */
export function notesOf(bytes: number): SimulateDefinitionOptions {
  const definition = defineStateMachine({
    name: 'notes',
    state: () => ({ notes: new Map<string, string>() }),
    commands: { put: ({ notes }, key: string, text: string) => void notes.set(key, text) },
    queries: { lengthOf: ({ notes }, key: string) => notes.get(key)?.length },
  });
  return service(definition, {
    operations: (random, calls) => calls.put(random.pick(NAMES), random.pick(['x', 'y']).repeat(bytes)),
    queries: (random, calls) => calls.lengthOf(random.pick(NAMES)),
    postconditions: { 'the note is stored': ({ after, args: [key, text] }) => after.notes.get(key) === text },
  });
}

const waitingListDefinition = defineStateMachine({
  name: 'waiting list',
  state: () => ({ waiting: [] as string[] }),
  commands: {
    join: ({ waiting }, name: string) => (waiting.includes(name) ? waiting.length : waiting.push(name)),
    leave({ waiting }, name: string) {
      if (!waiting.includes(name)) throw new Error(`${name} is not waiting`);
      ok(waiting.splice(waiting.indexOf(name), 1)[0] === name);
    },
  },
});
const waitingList = service(waitingListDefinition, {
  operations: (random, calls) => calls[random.pick(['join', 'leave'] as const)](random.pick(NAMES)),
  invariants: { 'nobody waits twice': ({ waiting }) => new Set(waiting).size === waiting.length },
  postconditions: {
    'only the leaver leaves': ({ before, after, command, args }) =>
      command !== 'leave' || before.waiting.every((name) => name === args[0] || after.waiting.includes(name)),
  },
});

const locksDefinition = defineStateMachine({
  name: 'locks',
  state: () => ({ holder: null as { owner: string; token: number; until: Date } | null }),
  commands: {
    acquire(state, owner: string) {
      if (state.holder !== null && state.holder.until.getTime() > this.now) return null;
      state.holder = { owner, token: this.index, until: new Date(this.now + LEASE_MS) };
      return this.index;
    },
    release(state, token: number) {
      if (state.holder?.token === token) state.holder = null;
    },
  },
});
const locks = service(locksDefinition, {
  operations: (random, calls, { holder }) =>
    random.chance(0.8) ? calls.acquire(random.pick(NAMES)) : calls.release(holder?.token ?? 0),
  postconditions: {
    'only a free or expired lock is granted': ({ before, command, result, now }) =>
      command !== 'acquire' || (result !== null) === (before.holder?.until.getTime() ?? 0) <= now,
  },
  maxClockStepMs: 2 * LEASE_MS,
});

const bankDefinition = defineStateMachine({
  name: 'bank',
  state: () => ({ balances: Object.fromEntries(NAMES.map((name) => [name, 100n])) }),
  commands: {
    transfer({ balances }, from: string, to: string, amount: bigint) {
      balances[to] = (balances[to] ?? 0n) + amount;
      balances[from] = (balances[from] ?? 0n) - amount;
      if (balances[from] < 0n) throw Object.assign(new RangeError('too little'), { code: 'Overdrawn', from });
    },
  },
  queries: { balance: ({ balances }, name: string) => balances[name] },
});
const bank = service(bankDefinition, {
  operations: (random, calls) => calls.transfer(random.pick(NAMES), random.pick(NAMES), BigInt(random.integer(1, 150))),
  queries: (random, calls) => calls.balance(random.pick(NAMES)),
  invariants: {
    'no money is lost': ({ balances }) => Object.values(balances).reduce((sum, each) => sum + each) === 400n,
  },
  postconditions: {
    'an error names the payer': ({ error, args }) =>
      error === undefined || (error.code === 'Overdrawn' && error['from'] === args[0]),
  },
});

/** Its state grows with every call. */
const journalDefinition = defineStateMachine({
  name: 'journal',
  state: () => ({ records: [] as Uint8Array[], authors: new Set<string>() }),
  commands: {
    append({ records, authors }, author: string, record: Uint8Array) {
      authors.add(author);
      return records.push(record);
    },
  },
  queries: { authors: ({ authors }) => [...authors] },
});
const journal = service(journalDefinition, {
  operations: (random, calls) => calls.append(random.pick(NAMES), new Uint8Array(random.integer(10, 1_000)).fill(7)),
  queries: (_, calls) => calls.authors(),
  postconditions: { 'it grows by one': ({ before, result }) => result === before.records.length + 1 },
});

export const CORRECT_SERVICES = { notes: notesOf(300), 'waiting list': waitingList, locks, bank, journal };
