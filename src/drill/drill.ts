/** `drill()` of the library. Its code is loaded at the first call, so that it costs others nothing. */
import type { DrilledTest, DrillOptions, DrillReport } from './report.js';

/**
 * Runs a passing test again under each fault that applies to it, and resolves with the report, also as `text` for
 * people. Rejects with `InvalidArgument` if the test fails without a fault, or if no Kafka client does anything in it.
 */
export async function drill(test: DrilledTest, options?: DrillOptions): Promise<DrillReport & { text: string }> {
  return (await import('./drill-function.js')).drillFunction(test, options);
}
