/** One run of `drillCalls()`: a fresh cluster, the user's three functions, and faults while `run` runs. */
import { clearTimeout, setImmediate, setTimeout } from '../../base/time/real-time.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { DisturbedCalls } from '../../cluster/faults/disturbed-calls.ts';
import { clusterInternals } from '../../cluster/internals.ts';
import type { Crashes } from '../crashes.ts';
import type { CallDrillOptions } from './options.ts';
import { createRunHandle } from './run-handle.ts';

export interface Steps extends Pick<CallDrillOptions, 'run'> {
  readonly setUp: CallDrillOptions['setUp'] | undefined;
  readonly check: CallDrillOptions['check'] | undefined;
  readonly runTimeoutMs: number;
}

export interface RunFailure {
  /** A sentence without its period, such as "check() has thrown". */
  readonly what: string;
  readonly error?: unknown;
  /** Whether the run had already waited for its late writes and slow calls. */
  readonly isInCheck: boolean;
}

/** The runs that have made a call through the cluster of a run that has ended, each known by its function `crash`. */
const callersOfEndedRuns = new WeakSet<object>();

const KEPT_CLIENT =
  'It has used a client or a store of an earlier run, whose calls never settle. Create them from the cluster of each run';

/** Resolves with null if the run has passed. The caller stops the cluster. */
export async function runSteps(
  cluster: Cluster,
  { setUp, run, check, runTimeoutMs }: Steps,
  beginFaults: () => Promise<readonly DisturbedCalls[]>,
  crashes: Crashes,
): Promise<RunFailure | null> {
  const ending = new AbortController();
  const { signal } = ending;
  const handle = createRunHandle(cluster, () => {
    if (signal.aborted && crashes.current !== undefined) callersOfEndedRuns.add(crashes.current);
    return signal.aborted;
  });
  let step = 'setUp()';
  const perform = async (): Promise<unknown> => {
    const prepared = await setUp?.(handle, { signal, prepared: undefined, result: undefined });
    signal.throwIfAborted();
    step = 'run()';
    const faults = await beginFaults();
    const result = await run(handle, { signal, prepared, result: undefined });
    for (const fault of faults) fault.end();
    await clusterInternals.get(cluster)?.testFaults.settleCalls();
    signal.throwIfAborted();
    step = 'check()';
    const verdict = await check?.(handle, { signal, prepared, result });
    // Node reports an unhandled rejection only after the present turn.
    await new Promise((resolve) => setImmediate(resolve));
    return verdict;
  };
  let timer: NodeJS.Timeout | undefined;
  const failure = await new Promise<RunFailure | null>((resolve) => {
    const fail = (what: string, thrown?: { error: unknown }): void =>
      resolve({ what, ...thrown, isInCheck: step === 'check()' });
    const crash = (error: unknown): void => fail('An error was not caught', { error });
    timer = setTimeout(() => {
      const advice = callersOfEndedRuns.has(crash) ? KEPT_CLIENT : 'If it only needs more time, raise runTimeoutMs';
      fail(`${step} had not ended after ${runTimeoutMs} ms. ${advice}`);
    }, runTimeoutMs);
    crashes.during(crash, perform).then(
      (verdict) => (verdict === false ? fail('check() has returned false') : resolve(null)),
      (error: unknown) => fail(`${step} has thrown`, { error }),
    );
  });
  clearTimeout(timer);
  // The signal's listeners belong to the run, whose result is final.
  crashes.during(
    () => undefined,
    () => ending.abort(),
  );
  return failure;
}
