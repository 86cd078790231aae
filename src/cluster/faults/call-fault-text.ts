/** Describes a fault of calls in one line. Pure. */
import type { CallError, CallFault, DisturbedCalls } from './disturbed-calls.ts';

/** The error that a fault names or implies. Null: it only delays calls. */
export function errorOfFault({ error, afterEffect = false, delayMs }: CallFault): CallError | 'drawn' | null {
  if (error !== undefined) return error;
  if (afterEffect !== false) return 'OutcomeUnknown';
  return delayMs === undefined ? 'drawn' : null;
}

export function describeCallFault({ fault, left }: Pick<DisturbedCalls, 'fault' | 'left'>): string {
  const { calls, rate = 1, when, skip = 0 } = fault;
  const share = rate === 1 ? '' : `${Number((100 * rate).toPrecision(3))} % of the `;
  const names = calls === undefined ? '' : ` of ${[calls].flat().join(', ')}`;
  const limits = [
    when !== undefined && 'if a callback selects them',
    skip > 0 && `after the first ${skip}`,
    left > 0 && Number.isFinite(left) && `${left} left`,
  ].filter(Boolean);
  return `${share}calls${names} ${effectOf(fault)}${limits.length === 0 ? '' : ` (${limits.join(', ')})`}`;
}

function effectOf(fault: CallFault): string {
  const { afterEffect, delayMs } = fault;
  const error = errorOfFault(fault);
  const steps = [
    afterEffect === true && 'take effect',
    delayMs !== undefined && `wait ${delayMs} ms`,
    error !== null && `fail with ${error === 'drawn' ? 'random errors' : error}`,
    afterEffect === 'late' && 'take effect',
  ];
  return steps.filter(Boolean).join(', and then ');
}
