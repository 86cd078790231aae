/** The library's drills. Their code is loaded on the first call, so programs that do not use them pay nothing. */
import type { CallDrillOptions, CallDrillReport } from './calls/options.ts';
import type { DrilledTest, DrillOptions, DrillReport } from './report.ts';

/**
 * Runs a passing test again under each fault that applies to it, and resolves with the report, whose `text` is the
 * readable form. Rejects with `InvalidArgument` if the test fails without a fault, or if no Kafka client is active in
 * it.
 */
export async function drill(test: DrilledTest, options?: DrillOptions): Promise<DrillReport & { text: string }> {
  return (await import('./drill-function.ts')).drillFunction(test, options);
}

/**
 * Runs `setUp`, `run` and `check` without a fault, and then on a fresh cluster for each error of each call that `run`
 * makes. Rejects with `InvalidArgument` if a run fails, and names the `disturbCalls()` line that repeats it.
 */
export async function drillCalls<Prepared = undefined, Result = undefined>(
  options: CallDrillOptions<Prepared, Result>,
): Promise<CallDrillReport> {
  return (await import('./calls/drill-calls.ts')).runCallDrill(options);
}
