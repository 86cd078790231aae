/** Gives a started cluster the brokers, the topics and the schema registry that the command asks for. */
import type { Cluster, MetadataStore } from '../../index.ts';
import { deadlineIn, endsBy } from '../../consensus/client/waiting.ts';
import { counted } from '../../base/text/words.ts';
import { countsOf, elapsedMs } from './check.ts';
import { remark, usageError } from '../errors.ts';
import type { Heartbeats } from './heartbeats.ts';
import { MAX_TIMEOUT_MS } from '../options.ts';
import { checkFilling, differencesFrom, fill, isOwn, missingFrom } from './provision.ts';
import { brokersToRun, isPortInUse, runBrokers, type OwnBroker, type Ports } from './run-brokers.ts';
import { reviewInternalTopics } from '../input/topic-review.ts';
import type { NodesRun } from './start-nodes.ts';
import { countsText, type RecordCounts } from '../output/tables.ts';
import type { ClusterDefaults, ClusterRequest } from './up-command.ts';
import type { UpConfig } from './up-config.ts';
import type { UpFilling } from './up-filling.ts';

const REGISTRY_PORT = 8081;

export interface KafkaRun extends NodesRun {
  options: ClusterRequest;
  defaults: ClusterDefaults;
  config: UpConfig;
  heartbeats: Heartbeats;
  /** The data folder, if this start creates its cluster. */
  newFolder: string | null;
  /** What must end before the cluster, in this order. */
  endings: (() => Promise<void>)[];
}

export interface FilledCluster {
  cluster: Cluster;
  store: MetadataStore;
  startMs: number;
  createMs: number;
  /** What an earlier run has left. Null without --data. */
  recovered: RecordCounts | null;
  expected: RecordCounts;
}

export function portsOf({ options, config, defaults }: KafkaRun, { hasGivenIds }: UpFilling): Ports {
  if (options.kafka.port !== undefined) return options.kafka.port;
  if (config.namesPorts) return 'configured';
  if (defaults.hasFreePorts) return 'free';
  return hasGivenIds ? 'inOrder' : 'byId';
}

export async function fillCluster(
  run: KafkaRun,
  cluster: Cluster,
  requested: UpFilling,
  startMs: number,
): Promise<FilledCluster> {
  const { progress, wait, options, terminal } = run;
  progress.begin('Reading the state');
  const store = cluster.store();
  const found = await store.metadata(wait);
  const recovered = countsOf(found);
  const filling = requested.forStore(found, isNewState(run));
  if (options.runsOnlyNodes !== true && options.brokers !== null && recovered.brokers > options.brokers)
    remark(terminal.stderr, `the cluster keeps its ${recovered.brokers} brokers; --brokers says ${options.brokers}`);
  for (const line of differencesFrom(found, filling)) remark(terminal.stderr, line);
  if (recovered.brokers > cluster.brokerIds.length) progress.end(`${countsText(recovered)} found`);

  const lacking = missingFrom(found, filling);
  const partitions = lacking.topics.reduce((sum, topic) => sum + topic.partitions, recovered.partitions);
  const running = chooseRunning(run, [...Object.values(found.brokers), ...lacking.brokers], partitions);
  const topics = reviewInternalTopics(lacking.topics, ownsInternalTopics(run, running), (line) =>
    remark(terminal.stderr, line),
  );
  const missing = { ...lacking, topics };
  const brokers = recovered.brokers + missing.brokers.length;
  if (options.runsOnlyNodes === true) checkTopicsHaveBrokers(missing.topics.length, brokers);
  // An in-memory test cluster leaves nothing behind after a refusal, so it need not load the code for a dry run.
  const isForTests = run.defaults.hasFreePorts && !run.isCheck;
  if (options.data !== null || !isForTests) await checkFilling(found, missing, wait);
  progress.begin(`Starting ${counted(running.length, 'broker')}`);
  if (cluster.brokerIds.length === 0) await runBrokers(cluster, running, portsOf(run, requested));
  const records = missing.brokers.filter((broker) => !running.includes(broker));
  progress.begin(`Creating ${counted(missing.topics.length, 'topic')}`);
  const createdAtMs = performance.now();
  await fill(store, { ...missing, brokers: records }, wait);
  await beginHeartbeats(run, cluster, store);
  const createMs = elapsedMs(createdAtMs);
  const created = [...missing.topics, ...missing.incomplete].reduce(
    (sum, { partitions, placed }) => sum + (placed?.length ?? partitions),
    0,
  );
  const expected = {
    brokers,
    topics: recovered.topics + missing.topics.length,
    partitions: recovered.partitions + created,
  };
  progress.end(`${countsText(expected)} in ${createMs} ms`);
  await runRegistry(run, cluster);
  return { cluster, store, startMs, createMs, recovered: options.data === null ? null : recovered, expected };
}

function isNewState({ options, newFolder }: KafkaRun): boolean {
  return options.data === null || newFolder !== null;
}

/** With `--brokers 0`, every broker is somebody else's, whatever its address is. */
async function beginHeartbeats(run: KafkaRun, cluster: Cluster, store: MetadataStore): Promise<void> {
  if (run.options.runsOnlyNodes === true) return;
  const standing = (await store.listBrokers(run.wait)).filter(({ id }) => !cluster.brokerIds.includes(id));
  run.heartbeats.begin(store, standing.filter(isOwn));
}

function ownsInternalTopics({ options }: KafkaRun, running: readonly OwnBroker[]): boolean {
  return running.length > 0 && options.strict;
}

function checkTopicsHaveBrokers(topics: number, brokers: number): void {
  if (topics > 0 && brokers === 0)
    throw usageError('Topics need brokers for their replicas. Remove either the topics or --brokers 0.');
}

function chooseRunning(
  { options, terminal }: KafkaRun,
  brokers: readonly OwnBroker[],
  partitions: number,
): readonly OwnBroker[] {
  if (options.runsOnlyNodes !== true) return brokersToRun(brokers, partitions, (line) => remark(terminal.stderr, line));
  if (brokers.length > 0)
    remark(terminal.stderr, `the metadata has ${counted(brokers.length, 'broker')}, but none runs with --brokers 0`);
  return [];
}

/** Starts the schema registry, if requested. It uses a free port if its default port is taken. */
async function runRegistry(
  { options: { schemaRegistry, schemas, validateNewSchemas }, defaults, progress, terminal, wait }: KafkaRun,
  cluster: Cluster,
): Promise<void> {
  if (schemaRegistry === false) return;
  progress.begin('Starting the schema registry');
  const defaultRegistry = { port: defaults.hasFreePorts ? 0 : REGISTRY_PORT };
  const content = { schemas, validateNewSchemas: validateNewSchemas ?? true };
  const starting = cluster
    .startSchemaRegistry({ ...(schemaRegistry === true ? defaultRegistry : schemaRegistry), ...content })
    .catch((error: unknown) => {
      if (schemaRegistry !== true || !isPortInUse(error)) throw error;
      remark(terminal.stderr, `port ${REGISTRY_PORT} is in use, so the schema registry takes a free one`);
      return cluster.startSchemaRegistry(content);
    });
  const url = await endsBy(starting, deadlineIn(MAX_TIMEOUT_MS, wait.signal ?? null, 'the schema registry to start'));
  progress.end(`Schema registry at ${url}`);
}
