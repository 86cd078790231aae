/** The library's `drill()`. Its code is loaded on the first call, so programs that do not use it pay nothing. */
import type { DrilledTest, DrillOptions, DrillReport } from './report.js';

/**
 * Runs a passing test again under each fault that applies to it, and resolves with the report, whose `text` is the
 * readable form. Rejects with `InvalidArgument` if the test fails without a fault, or if no Kafka client is active in
 * it.
 */
export async function drill(test: DrilledTest, options?: DrillOptions): Promise<DrillReport & { text: string }> {
  return (await import('./drill-function.js')).drillFunction(test, options);
}
