/** Describes a fault of calls in one line. Pure. */
import type { DisturbedCalls } from './disturbed-calls.js';

export function describeCallFault({ fault, left }: DisturbedCalls): string {
  const { calls, afterEffect, rate = 1, error = afterEffect === true ? 'OutcomeUnknown' : 'random errors' } = fault;
  const share = rate === 1 ? '' : `${Number((100 * rate).toPrecision(3))} % of the `;
  const names = calls === undefined ? '' : ` of ${[calls].flat().join(', ')}`;
  const effect = afterEffect === true ? 'take effect, and then fail' : 'fail';
  return `${share}calls${names} ${effect} with ${error}${left > 0 && Number.isFinite(left) ? ` (${left} left)` : ''}`;
}
