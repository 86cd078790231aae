/**
 * Wraps `Date` and the random functions, so that a command or migration gets their values from its log entry. Queries
 * and all other code keep the real ones.
 */
import { syncBuiltinESMExports } from 'node:module';
import type { EntryInputs } from './entry-inputs.js';

// An import would give a copy of the exports in a bundle.
const crypto = process.getBuiltinModule('node:crypto');

/** The global that holds the `Slot`, since the actor and the user's module each load a copy of this file. */
const SLOT = Symbol.for('conclave.runningEntry');
/** Libraries fill pools with the other random functions, so whether a command calls one differs between replicas. */
const REFUSED_FUNCTIONS = ['randomBytes', 'randomInt', 'randomUUID'];

type Callable = (...args: unknown[]) => unknown;

interface Slot {
  running: EntryInputs | null;
}

/** Has an effect only where the globals are wrapped. */
export function runWithInputs<Result>(inputs: EntryInputs | null, work: () => Result): Result {
  const slot = findSlot();
  if (slot === undefined) return work();
  slot.running = inputs;
  try {
    return work();
  } finally {
    slot.running = null;
  }
}

/**
 * Returns the function that puts the former globals back. A thread calls it before it loads the user's module, and
 * keeps the wrappers, since that module may hold references to them. A frozen property is not wrapped.
 */
export function wrapGlobals(): () => void {
  const slot: Slot = { running: null };
  const undoSteps: (() => void)[] = [];
  const replace = (owner: object, name: PropertyKey, value: unknown): void => {
    const former = Reflect.getOwnPropertyDescriptor(owner, name);
    Reflect.set(owner, name, value);
    undoSteps.push(() =>
      former === undefined ? Reflect.deleteProperty(owner, name) : Reflect.defineProperty(owner, name, former),
    );
  };
  const wrap = (owner: object, name: string, ask: (inputs: EntryInputs) => unknown): void => {
    const apply = (target: Callable, self: unknown, args: unknown[]): unknown =>
      (slot.running && ask(slot.running)) ?? Reflect.apply(target, self, args);
    replace(owner, name, new Proxy(Reflect.get(owner, name) as Callable, { apply }));
  };
  replace(globalThis, SLOT, slot);
  wrap(Date, 'now', (inputs) => inputs.now());
  const wrappedDate = createDate(Date, () => null);
  replace(Date.prototype, 'constructor', wrappedDate);
  replace(globalThis, 'Date', wrappedDate);
  wrap(Math, 'random', (inputs) => inputs.random());
  for (const name of REFUSED_FUNCTIONS) wrap(crypto, name, (inputs) => inputs.beforeCrypto(name));
  wrap(Object.getPrototypeOf(crypto.webcrypto) as object, 'randomUUID', (inputs) => inputs.beforeCrypto('randomUUID'));
  syncBuiltinESMExports();
  return () => {
    for (const undo of undoSteps.reverse()) undo();
    syncBuiltinESMExports();
  };
}

/** The time of the running entry. Null outside a command or migration, and for one that has the real clock. */
export function readEntryClock(): number | null {
  return findSlot()?.running?.now() ?? null;
}

/** A `Date` whose present time is that of the running entry, or else that of `otherClock`, or else the real one. */
export function createDate(base: DateConstructor, otherClock: () => number | null): DateConstructor {
  const present = (): number[] => {
    const now = readEntryClock() ?? otherClock();
    return now === null ? [] : [now];
  };
  const wrapped: DateConstructor = new Proxy(base, {
    apply: (target) => String(Reflect.construct(target, present())),
    construct: (target, args, subclass) =>
      Reflect.construct(target, args.length === 0 ? present() : args, subclass === wrapped ? target : subclass) as Date,
  });
  return wrapped;
}

function findSlot(): Slot | undefined {
  return Reflect.get(globalThis, SLOT) as Slot | undefined;
}
