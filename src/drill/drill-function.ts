/** Drills a test that is a function in this process. */
import { inspect } from 'node:util';
import type { Cluster } from '../cluster/cluster.ts';
import type { ClusterOptions } from '../cluster/options/options.ts';
import { startCluster } from '../cluster/start-cluster.ts';
import { ClusterError, invalid } from '../base/errors/errors.ts';
import { refuseUnknown } from '../base/input/known-names.ts';
import { Date } from '../base/time/real-time.ts';
import { Crashes } from './crashes.ts';
import { excerptOf } from './output/excerpt.ts';
import { OPTION_NAMES } from './options.ts';
import type { TestEnd } from './runs/test-executor.ts';
import { planText, reportText } from './output/report-text.ts';
import type { DrilledTest, DrillOptions, DrillReport } from './report.ts';
import { runDrill } from './run-drill.ts';

export async function drillFunction(test: DrilledTest, given: unknown = {}): Promise<DrillReport & { text: string }> {
  if (typeof test !== 'function')
    throw invalid('The first argument of drill() must be a test function, such as async (cluster) => { … }.');
  if (typeof given !== 'object' || given === null) throw invalid('options must be an object.');
  refuseUnknown(given, [...OPTION_NAMES, 'cluster'], 'option');
  const { cluster: own = {}, ...callOptions } = given as DrillOptions;
  const { options, isDefault } = clusterOptionsOf(own);
  const crashes = new Crashes();
  const runner = {
    async start() {
      const cluster = await startCluster(options);
      return {
        cluster,
        prepare: () => ({ service: null, test: (signal: AbortSignal) => runOnce(test, cluster, signal, crashes) }),
        stop: () => cluster.stop(),
      };
    },
    replayOf: (id: string) => `drill(test, { ...options, only: ${inspect(id)} })`,
    addressAdvice: 'give it cluster.bootstrapServers',
    onePartition: isDefault ? 'the option cluster: { brokers: { defaultPartitions: 1 } }' : null,
  };
  try {
    const report = await runDrill(runner, callOptions);
    return { ...report, text: callOptions.plan === true ? planText(report) : reportText(report) };
  } catch (error) {
    const output = error instanceof ClusterError ? error.details['output'] : undefined;
    if (typeof output !== 'string' || output === '') throw error;
    throw invalid(`${(error as Error).message}\n${output}`, { output });
  } finally {
    crashes.close();
  }
}

/** In the result, `isDefault` says that the drill chose the number of partitions, not the user. */
function clusterOptionsOf(given: unknown): { options: ClusterOptions; isDefault: boolean } {
  if (typeof given !== 'object' || given === null)
    throw invalid('cluster must be an object with startCluster() options.');
  const { brokers = {}, ...rest } = given as ClusterOptions;
  if (rest.dataDir !== undefined) throw invalid('A drill empties its cluster for each run. Remove dataDir.');
  const own = typeof brokers === 'object' ? { ...brokers } : { count: brokers };
  const isDefault =
    own.defaultPartitions === undefined && ![own.config].flat().some((each) => each?.['num.partitions']);
  return {
    options: {
      nodes: 1,
      ...rest,
      brokers: { advice: true, eager: true, ...(isDefault && { defaultPartitions: 3 }), ...own },
    },
    isDefault,
  };
}

function runOnce(test: DrilledTest, cluster: Cluster, signal: AbortSignal, crashes: Crashes): Promise<TestEnd> {
  return new Promise((resolve) => {
    const end = (hasPassed: boolean, output = ''): void => resolve({ hasPassed, output, at: Date.now() });
    const fail = (error: unknown): void => end(false, excerptOf(inspect(error, { depth: 1 }), 'start'));
    signal.addEventListener('abort', () => end(false));
    crashes.during(fail, async () => await test(cluster, { signal })).then(() => end(true), fail);
  });
}
