/** Formats the status of a definition's timer. */
import type { TimerStatus } from '../../index.ts';

/** For example: expire is due at 2030-01-01T03:00:00.000Z. */
export function timerText({ name, dueAt, problem }: TimerStatus): string {
  const due = dueAt === null ? 'is not due' : `is due at ${new Date(dueAt).toISOString()}`;
  if (problem === undefined) return `${name} ${due}`;
  return `${name} ${dueAt === null ? 'cannot run' : `${due}, and stuck`}. ${problem}`;
}
