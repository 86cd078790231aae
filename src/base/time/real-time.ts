/**
 * Node's clock and timers under their usual names, as they are when this module loads. Test frameworks replace the
 * global ones and those of `node:timers` with fakes that stand still. A cluster in the same process must continue, and
 * its calls must keep their deadlines. The cluster's threads always use real time.
 */
import { performance as nodePerformance } from 'node:perf_hooks';
import timers from 'node:timers';

type Work = (...given: unknown[]) => void;
type TimeoutClass = new (work: Work, ms: number, given: unknown[], repeats: false, isRefed: true) => NodeJS.Timeout;

let Timeout: TimeoutClass | undefined;

export const setTimeout = realTimer('setTimeout', startTimeout);
export const clearTimeout = realTimer('clearTimeout', endTimeout);
export const setImmediate = realTimer('setImmediate', (work: Work, ...given: unknown[]) =>
  startTimeout(work, 0, ...given),
);
export const clearImmediate = realTimer('clearImmediate', endTimeout);
export const nextTick = real(process, 'nextTick').bind(process);
/** The fake of `node:test` shares the prototype of the original. */
export const Date = { now: (real(globalThis, 'Date').prototype.constructor as DateConstructor).now };
/** Sinon puts its fake on the object, in front of the method of its class. */
const now =
  (Object.getPrototypeOf(nodePerformance) as { now?: () => number }).now ?? Reflect.get(nodePerformance, 'now');
const realNow = now.bind(nodePerformance);
const clockStops = new Set<object>();
let stoppedAt: number | null = null;
let skippedMs = 0;
export const performance = {
  now: (): number => (stoppedAt ?? realNow()) - skippedMs,
  timeOrigin: nodePerformance.timeOrigin,
};

/** A monotonic clock that all threads of the process share, and that never stops. */
export function processNow(): number {
  return performance.timeOrigin + realNow();
}

export function isClockStopped(): boolean {
  return stoppedAt !== null;
}

/** Stops `performance.now()`, and so every deadline of this thread, until the result is called. */
export function stopClock(): () => void {
  const stop = {};
  clockStops.add(stop);
  const since = (stoppedAt ??= realNow());
  return () => {
    if (!clockStops.delete(stop) || clockStops.size > 0) return;
    skippedMs += realNow() - since;
    stoppedAt = null;
  };
}

/** Node's servers call `process.nextTick` to start and to close, and Sinon replaces that too. For short work only. */
export async function withRealTicks<Result>(work: () => Promise<Result>): Promise<Result> {
  const found = Reflect.get(process, 'nextTick');
  const original = real(process, 'nextTick');
  if (found === original) return work();
  process.nextTick = original;
  try {
    return await work();
  } finally {
    // The test may have removed its fakes meanwhile, and the clock then lists none.
    const { clock } = found as { readonly clock?: { readonly methods?: readonly string[] } };
    if (process.nextTick === original && clock?.methods?.includes('nextTick') === true) process.nextTick = found;
  }
}

/**
 * If this module loads after the fakes were installed, it takes the originals from them: the fakes of Sinon, which Jest
 * and Vitest also use, keep what they replace.
 */
function real<Holder, Name extends keyof Holder & string>(holder: Holder, name: Name): Holder[Name] {
  const { clock } = holder[name] as { readonly clock?: Readonly<Record<string, unknown>> };
  return (clock?.[`_${name}`] ?? holder[name]) as Holder[Name];
}

/** Returns a real timer function. The fakes of `node:test` are bound private methods, which hide what they replace. */
function realTimer<Name extends keyof typeof timers>(name: Name, substitute: unknown): (typeof timers)[Name] {
  const timer = real(timers, name);
  return (timer as { name: string }).name.startsWith('bound #') ? (substitute as typeof timer) : timer;
}

/** Starts a real timer. A socket makes its timer without `setTimeout`, and so reveals the class of real timers. */
function startTimeout(work: Work, ms = 0, ...given: unknown[]): NodeJS.Timeout {
  if (Timeout === undefined) {
    const socket = new (process.getBuiltinModule('node:net').Socket)().setTimeout(1);
    const key = Object.getOwnPropertySymbols(socket).find(({ description }) => description === 'timeout');
    Timeout = (Reflect.get(socket, key ?? '') as object).constructor as TimeoutClass;
    socket.destroy();
  }
  return new Timeout(work, Math.max(1, ms), given, false, true).refresh();
}

function endTimeout(timeout: NodeJS.Timeout | null | undefined): void {
  timeout?.close();
}
