/** `drill()` of the library. Its code is loaded at the first call, so that it costs others nothing. */
import type { Cluster } from '../cluster/cluster.js';
import type { ClusterOptions } from '../cluster/options.js';
import type { DrillReport, DrillTerms } from './report.js';

/** It passes unless it throws. The signal is aborted when the drill stops waiting for it. */
export type DrilledTest = (cluster: Cluster, context: { readonly signal: AbortSignal }) => unknown;

export interface DrillOptions extends DrillTerms {
  /** As for `startCluster`. Default: three brokers, which create topics with three partitions. */
  cluster?: Omit<ClusterOptions, 'dataDir' | 'durability' | 'stateMachine' | 'signal'>;
}

/**
 * Runs a passing test again under each fault that applies to it, and resolves with the report, also as `text` for
 * people. Rejects with `InvalidArgument` if the test fails without a fault, or if no Kafka client does anything in it.
 */
export async function drill(test: DrilledTest, options?: DrillOptions): Promise<DrillReport & { text: string }> {
  return (await import('./drill-function.js')).drillFunction(test, options);
}
