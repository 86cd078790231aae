/**
 * Node's clock and timers under their usual names, as they are when this module loads. Test frameworks replace the
 * global ones and those of `node:timers` with fakes that stand still. A cluster in the same process must continue, and
 * its calls must keep their deadlines. The cluster's threads always use real time.
 */
import { performance as nodePerformance } from 'node:perf_hooks';
import timers from 'node:timers';

export const setTimeout = real(timers, 'setTimeout');
export const clearTimeout = real(timers, 'clearTimeout');
export const setImmediate = real(timers, 'setImmediate');
export const clearImmediate = real(timers, 'clearImmediate');
export const nextTick = real(process, 'nextTick').bind(process);
export const Date = { now: real(globalThis, 'Date').now };
export const performance = { now: nodePerformance.now.bind(nodePerformance), timeOrigin: nodePerformance.timeOrigin };

/**
 * If this module loads after the fakes were installed, it takes the originals from them: the fakes of Sinon, which Jest
 * and Vitest also use, keep what they replace.
 */
function real<Holder, Name extends keyof Holder & string>(holder: Holder, name: Name): Holder[Name] {
  const { clock } = holder[name] as { readonly clock?: Readonly<Record<string, unknown>> };
  return (clock?.[`_${name}`] ?? holder[name]) as Holder[Name];
}
