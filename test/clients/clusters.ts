/**
 * Clusters for real clients. Their brokers are eager, as are those of the launchers and of drills, unless the variable
 * below is `false`. The proof sets it, to run the same tests with Kafka's waits.
 */
import { startCluster as start, type Cluster, type ClusterOptions } from '../../src/index.ts';
import { withCluster as withAny } from '../support/clusters.ts';

export const EAGER = 'CONCLAVE_TEST_EAGER';

function forClients(options: ClusterOptions): ClusterOptions {
  const { brokers } = options;
  if (process.env[EAGER] === 'false' || !brokers) return options;
  return { ...options, brokers: { eager: true, ...(typeof brokers === 'object' ? brokers : { count: brokers }) } };
}

export function startCluster(options: ClusterOptions): Promise<Cluster> {
  return start(forClients(options));
}

export const withCluster: typeof withAny = (name, options, ...rest) => withAny(name, forClients(options), ...rest);
