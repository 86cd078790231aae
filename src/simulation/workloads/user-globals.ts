/** The clock and timers that a user's state machine sees in the simulator. */
import { createRandom, drawFraction } from '../../base/random/random.ts';
import { createDate, readEntryClock } from '../../definitions/entry-globals.ts';

const RealDate = globalThis.Date;
export const FIRST_UNIX_MS = RealDate.UTC(2030, 0, 1);
/** Changes every part of a date, from its year to its milliseconds. */
const STEP_MS = 34_567_890_123;

/**
 * Simulated nodes apply an entry within the same real millisecond, while real nodes may replay it days later. So each
 * simulated state machine sees a date of its own, which exposes a result that depends on the clock. The commands
 * of a definition still get the time of their entry.
 */
export function createSkewedDate(machineNumber: number): DateConstructor {
  let unixMs = FIRST_UNIX_MS + machineNumber * STEP_MS;
  const now = (): number => (unixMs += 1);
  const read = (): number => readEntryClock() ?? now();
  return new Proxy(createDate(RealDate, now), {
    get: (target, name): unknown => (name === 'now' ? read : Reflect.get(target, name)),
  });
}

/** Timer functions that report each call. No timer fires during a simulation, so its effect is not checked. */
export function watchTimers(onCall: (name: string) => void): object {
  const timers = (['setTimeout', 'setInterval', 'setImmediate'] as const).filter((name) => name in globalThis);
  const watched = timers.map((name): [string, unknown] => {
    const apply = (timer: (...given: never[]) => unknown, self: unknown, given: unknown[]): unknown => {
      onCall(name);
      return Reflect.apply(timer, self, given);
    };
    return [name, new Proxy(globalThis[name], { apply })];
  });
  return Object.fromEntries(watched);
}

/** A query may read the clock and draw random numbers, so those that are compared get the same ones. */
export function withFixedInputs<Result>(work: () => Result): Result {
  const random = createRandom(0);
  return withReplaced(globalThis, { Date: createSkewedDate(0) }, () =>
    withReplaced(Math, { random: () => drawFraction(random) }, work),
  );
}

/** Runs `work` while some properties of `target` are replaced. */
export function withReplaced<Result>(target: object, replacements: object, work: () => Result): Result {
  const originals = Object.keys(replacements).map((name): [string, unknown] => [name, Reflect.get(target, name)]);
  Object.assign(target, replacements);
  try {
    return work();
  } finally {
    for (const [name, original] of originals) Reflect.set(target, name, original);
  }
}
