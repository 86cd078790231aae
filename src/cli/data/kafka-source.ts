/**
 * The brokers from which messages are copied: a running cluster's, or a data folder's, started for the duration of the
 * copy.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '../../index.ts';
import type { BrokerMetrics } from '../../index.ts';
import { CommandError, ExitCode, remark } from '../errors.ts';
import { WITHOUT_HEARTBEATS } from '../up/heartbeats.ts';
import type { LocationRequest } from './location.ts';
import { connect } from '../remote/remote.ts';
import { brokersToRun, runBrokers } from '../up/run-brokers.ts';
import type { Terminal } from '../output/terminal.ts';
import { packageVersion } from '../../base/versions/package-version.ts';

/** The start timeout. After a crash, brokers read their whole logs before they serve. */
const START_MS = 600_000;

export interface KafkaSource {
  /** The addresses of its brokers. */
  readonly servers: readonly string[];
  stop(): Promise<void>;
}

export async function openSource(location: LocationRequest, terminal: Terminal): Promise<KafkaSource> {
  const source = 'data' in location ? await startFrom(location.data, terminal) : await findRunning(location, terminal);
  if (source.servers.length > 0) return source;
  await source.stop();
  const name = 'data' in location ? location.data : location.url;
  throw new CommandError(`${name} has no brokers that store messages, so there is nothing to copy.`, ExitCode.failure);
}

async function findRunning(
  location: Exclude<LocationRequest, { data: string }>,
  { interrupt }: Terminal,
): Promise<KafkaSource> {
  const remote = connect({ ...location, version: packageVersion(), timeoutMs: null, interrupt });
  const { brokers = [] } = (await remote.get('/status')) as { readonly brokers?: readonly BrokerMetrics[] };
  const running = brokers.filter(({ state }) => state === 'running');
  return { servers: running.map(({ address }) => address), stop: () => Promise.resolve() };
}

/** Starts the cluster in `dataDir`. Its brokers get the addresses that `up` would give them. */
async function startFrom(dataDir: string, { stderr, interrupt }: Terminal): Promise<KafkaSource> {
  // Without this check, starting would create a new cluster.
  if (!existsSync(join(dataDir, 'cluster.json'))) {
    throw new CommandError(`${dataDir} contains no cluster.`, ExitCode.failure);
  }
  const patience = { startTimeoutMs: START_MS, proposalTimeoutMs: START_MS };
  const cluster = await startCluster({ ...WITHOUT_HEARTBEATS, ...patience, dataDir, signal: interrupt });
  try {
    const { brokers, partitions } = await cluster.store().metadata({ signal: interrupt });
    const running = brokersToRun(Object.values(brokers), Object.keys(partitions).length, (line) => {
      remark(stderr, line);
    });
    await runBrokers(cluster, running, 'byId');
    return { servers: cluster.bootstrapServers, stop: () => cluster.stop() };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}
