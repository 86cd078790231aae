/** `runTimers()`: runs the timers that are due at a test's time, without their pauses. */
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import { counted } from '../../../base/text/words.ts';
import { MAX_DELAY_MS } from '../../../consensus/client/start-options.ts';
import { endsBy, timeoutMessage, type Deadline } from '../../../consensus/client/waiting.ts';
import { describeProblem, type TimerReading } from '../../timers/readings.ts';
import type { TimerCalls } from './timer-calls.ts';

/** Resolves with the name of each run. */
export async function runDueTimers(calls: TimerCalls, now: number, deadline: Deadline): Promise<string[]> {
  const ended = new AbortController();
  const runs: string[] = [];
  try {
    await endsBy(runUntilNoneIsDue(calls, now, runs, ended.signal), deadline);
    return runs;
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== 'Timeout' || runs.length === 0) throw error;
    const advice = 'If the timers have that much to do, pass a larger timeoutMs.';
    const found = `"${String(runs.at(-1))}" was the last of ${counted(runs.length, 'run')}`;
    throw new ClusterError('Timeout', timeoutMessage({ ...deadline, advice }, [found]));
  } finally {
    ended.abort();
  }
}

async function runUntilNoneIsDue(calls: TimerCalls, now: number, runs: string[], signal: AbortSignal): Promise<void> {
  for (let thrown: ClusterError | undefined; ;) {
    const { timers } = await calls.read(now, { signal });
    // A timer that has failed before this call gets another run, since the test may have removed the cause.
    const stuck = timers.find(({ name, cause }) => cause === 'due' || (cause === 'run' && name === runs.at(-1)));
    if (stuck !== undefined) throw toStuckError(stuck, thrown);
    if (thrown !== undefined) throw thrown;
    const [first] = listByDueTime(timers);
    if (first === undefined || first.dueAt > now) return;
    const outcome = await calls.propose(first.name, now, { signal, timeoutMs: MAX_DELAY_MS });
    if (outcome !== false) runs.push(first.name);
    if (outcome instanceof ClusterError) thrown = outcome;
  }
}

function toStuckError(timer: TimerReading, thrown: ClusterError | undefined): ClusterError {
  const { code, message, details } = invalid(describeProblem(timer), { reason: 'stuckTimer', timer: timer.name });
  return new ClusterError(code, message, details, thrown && { cause: thrown.cause });
}

/** The earliest comes first. Those that are never due are left out. */
export function listByDueTime(timers: readonly TimerReading[]): (TimerReading & { readonly dueAt: number })[] {
  return timers
    .flatMap(({ dueAt, ...timer }) => (dueAt === null ? [] : { ...timer, dueAt }))
    .sort((one, other) => one.dueAt - other.dueAt);
}
