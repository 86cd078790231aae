/**
 * `conclave up`: starts a new or stored cluster, registers brokers, creates topics, prints the state, and then stays up
 * or runs the check. This file determines the order and the output. Parsing, tables, the check and the live display are
 * in other files.
 */

import {
  ClusterError,
  startCluster,
  type BrokerListener,
  type Cluster,
  type ClusterOptions,
  type MetadataStore,
} from '../../index.js';
import { printableJson } from '../../text/printable.js';
import type { Lending } from '../../service/parts.js';
import type { Service } from '../../service/service.js';
import { withSettings } from '../../service/results/served-topics.js';
import { asSentence, counted } from '../../text/words.js';
import { checkFailover, countsOf, elapsedMs, type CheckReport } from './check.js';
import { CommandError, ExitCode, remark, usageError } from '../errors.js';
import { Heartbeats } from './heartbeats.js';
import { showUntil } from './live-status.js';
import { logWriter } from '../output/log-lines.js';
import { checkMessages, type MessageReport } from './message-check.js';
import type { OutputFormat } from '../options.js';
import { createProgress } from '../output/progress.js';
import { checkFilling, differencesFrom, fill, isOwn, missingFrom } from './provision.js';
import { brokersToRun, isPortInUse, runBrokers, type OwnBroker, type Ports } from './run-brokers.js';
import { reviewTopics, type RunningBrokers } from '../input/topic-review.js';
import { coloursFor, withPlainText, type Screen } from '../output/screen.js';
import { hasFixedAddress, withServiceListener } from './service-listener.js';
import {
  clusterOptions,
  problemOf,
  settledStatus,
  startingText,
  wipeAndReportNodes,
  type NodesRun,
} from './start-nodes.js';
import { checkAddress, serve } from './serving.js';
import {
  clientSettings,
  countsText,
  nodeTable,
  listing,
  topicTable,
  type Column,
  type RecordCounts,
} from '../output/tables.js';
import type { Terminal } from '../output/terminal.js';
import { readFolder } from '../../registry/files/folder.js';
import {
  checkSurvivors,
  SUBJECT_RULE,
  UP_DEFAULTS,
  type ClusterDefaults,
  type ClusterRequest,
  type UpRequest,
} from './up-command.js';
import type { UpConfig } from './up-config.js';
import type { UpFilling } from './up-filling.js';
import { readClusterInput } from './up-input.js';
import { TimeLimit } from '../time-limit.js';
import { packageVersion } from '../version.js';

const REGISTRY_PORT = 8081;
const LISTENER_COLUMNS: readonly Column<BrokerListener & { broker: number }>[] = [
  { heading: 'BROKER', text: ({ broker }) => broker, align: 'right' },
  { heading: 'LISTENER', text: ({ name }) => name },
  { heading: 'PROTOCOL', text: ({ protocol }) => protocol },
  { heading: 'LISTENS ON', text: ({ boundAddress }) => boundAddress.replace(/^:(?=\d)/, '*:') },
  { heading: 'ADVERTISES', text: ({ address }) => address },
];

interface Run extends NodesRun {
  options: ClusterRequest;
  defaults: ClusterDefaults;
  config: UpConfig;
  heartbeats: Heartbeats;
  /** What must end before the cluster, in this order. */
  endings: (() => Promise<void>)[];
}

interface Started {
  cluster: Cluster;
  store: MetadataStore;
  startMs: number;
  createMs: number;
  /** What an earlier run has left. Null without --data. */
  recovered: RecordCounts | null;
  expected: RecordCounts;
}

/** A cluster that clients can use, and the address of its HTTP service. */
export interface ServedCluster {
  cluster: Cluster;
  url: string;
  service: Service;
  /** Stops the service and the cluster. */
  stop: () => Promise<void>;
}

/** Returns the exit code. An interrupt rejects with the error of the interrupted call. */
export async function up(options: UpRequest, onTerminal: Terminal): Promise<number> {
  if (options.check) {
    // The check uses free ports: no client needs to find the brokers, and another `up` could take a fixed port while
    // its broker is down.
    const setup = { defaults: { ...UP_DEFAULTS, hasFreePorts: true }, isCheck: true };
    const checked = await start(options, onTerminal, setup, (run, started) => check(run, started, options.output));
    await checked.stop();
    return checked.result;
  }
  const setup = { defaults: UP_DEFAULTS, isCheck: false };
  const { result, stop } = await start(options, onTerminal, setup, async (run, started) => {
    const { url } = await serveUntilStop(run, started.cluster, run.terminal.stderr);
    await printState(run, started, url, options.output);
    return { shown: { cluster: started.cluster, store: started.store, url }, terminal: run.terminal };
  });
  const { shown, terminal } = result;
  try {
    await showUntil(terminal.interrupt, shown, terminal.stderr, coloursFor(terminal.stderr, terminal.environment));
    // If the cluster has ended by itself, this rejects with the reason.
    if (!terminal.interrupt.aborted) await shown.store.listBrokers();
    return ExitCode.ok;
  } finally {
    await stop();
  }
}

/** Starts, fills and serves a cluster, and prints nothing on stdout. If it rejects, nothing runs any more. */
export async function startServed(
  options: ClusterRequest,
  terminal: Terminal,
  defaults: ClusterDefaults,
  lending?: Lending,
): Promise<ServedCluster> {
  const { result, stop } = await start(options, terminal, { defaults, isCheck: false }, async (run, { cluster }) => {
    const service = await serveUntilStop(run, cluster, { write: () => true }, lending);
    return { cluster, url: service.url, service };
  });
  return { ...result, stop };
}

async function serveUntilStop(run: Run, cluster: Cluster, stderr: Screen, lending?: Lending): Promise<Service> {
  const listen = run.options.listen ?? (run.defaults.hasFreePorts ? { host: '127.0.0.1', port: 0 } : null);
  const service = await serve(cluster, { ...run.options, listen, version: packageVersion(), lending }, stderr);
  run.endings.unshift(() => service.close());
  return service;
}

/** Starts and fills the cluster and calls `finish`, all within the time limit. If it rejects, nothing runs any more. */
async function start<Result>(
  request: ClusterRequest,
  onTerminal: Terminal,
  setup: Pick<Run, 'defaults' | 'isCheck'>,
  finish: (run: Run, started: Started) => Promise<Result>,
): Promise<{ result: Result; stop: () => Promise<void> }> {
  const log = logWriter(onTerminal.stderr, coloursFor(onTerminal.stderr, onTerminal.environment));
  const stderr = request.logLevel === null ? onTerminal.stderr : withPlainText(onTerminal.stderr);
  const terminal = { ...onTerminal, stderr };
  const onWarning = (line: string): void => remark(stderr, line);
  const { config, requested, security } = await readClusterInput(
    request,
    terminal.environment,
    setup.defaults,
    onWarning,
  );
  const options = { ...request, data: request.data ?? config.folder };
  if (options.schemas !== undefined) onWarning(await describeSchemas(options.schemas));
  await checkAddress(options.listen);
  const limit = new TimeLimit(options.timeoutMs, terminal.interrupt);
  const { wait } = limit;
  const progress = createProgress(terminal.stderr, coloursFor(terminal.stderr, terminal.environment));
  const heartbeats = new Heartbeats();
  const run: Run = {
    ...setup,
    options,
    config,
    terminal,
    progress,
    wait,
    heartbeats,
    endings: [() => heartbeats.end()],
  };
  let cluster: Cluster | undefined;
  const stop = async (): Promise<void> => {
    for (const end of run.endings.splice(0)) await end();
    await cluster?.stop();
  };
  try {
    const startedAtMs = performance.now();
    const brokers = { ...brokerOptions(run, security), ...initialBrokers(run, requested), onWarning };
    // The warnings come at once, so the spinner begins after them.
    const starting = startCluster({ ...clusterOptions(options, log, wait), brokers });
    progress.begin(startingText(options));
    cluster = await starting;
    const startMs = elapsedMs(startedAtMs);
    const nodes = cluster.nodeIds.length;
    if (setup.isCheck) checkSurvivors(nodes);
    const leader = await cluster.waitForLeader(wait);
    progress.end(`${counted(nodes, 'node')} up in ${startMs} ms; node ${leader.id} leads`);
    await wipeAndReportNodes(run, cluster);
    return { result: await finish(run, await prepare(run, cluster, requested, startMs)), stop };
  } catch (error) {
    const isLate = limit.hasCaused(error);
    const problem = isLate ? [progress.step, ...(await problemOf(cluster))].join('; ') : '';
    progress.stop();
    await stop();
    if (!isLate) throw toCommandError(error, request.data === null && options.data !== null);
    throw limit.error(problem);
  } finally {
    limit.end();
    progress.stop();
  }
}

/**
 * Turns a library error into a command error; a wrong setting is a usage error. `isFolderFromSettings` says that
 * `log.dirs` named the data folder.
 */
function toCommandError(error: unknown, isFolderFromSettings: boolean): unknown {
  if (!(error instanceof ClusterError)) return error;
  if (isFolderFromSettings && ['StorageFailed', 'DataDirInUse'].includes(error.code)) {
    const advice =
      'This folder comes from log.dirs. Use --data to choose another, or --set log.dirs= to keep the cluster in memory.';
    return new CommandError(`${asSentence(error.message)} ${advice}`, ExitCode.failure);
  }
  if (error.code !== 'InvalidArgument') return error;
  if (error.message.startsWith('stateMachine is the metadata'))
    return new CommandError(
      `${error.message} To run it, pass its module to conclave up --state-machine.`,
      ExitCode.failure,
    );
  if ('setting' in error.details) return usageError(error.message);
  // Only a failure to listen on a port has a `reason`.
  return 'reason' in error.details ? new CommandError(error.message, ExitCode.failure) : error;
}

function portsOf({ options, config, defaults }: Run, { hasGivenIds }: UpFilling): Ports {
  if (options.kafka.port !== undefined) return options.kafka.port;
  if (config.namesPorts) return 'configured';
  if (defaults.hasFreePorts) return 'free';
  return hasGivenIds ? 'inOrder' : 'byId';
}

function brokerOptions(
  { options, config }: Run,
  security: Parameters<typeof withServiceListener>[1],
): Exclude<ClusterOptions['brokers'], number | undefined> {
  const modes = { strict: options.strict, eager: options.eager === true, advice: options.advice };
  const { kafkaVersion, firstBrokerId: firstId = 1 } = options.kafka;
  const release = kafkaVersion === undefined ? {} : { kafkaVersion };
  const hasListener = options.hasService === true && !hasFixedAddress(options, config);
  const settings = config.settings.map((each) => (hasListener ? withServiceListener(each, security) : each));
  return { firstId, ...modes, ...release, ...security, config: settings };
}

/**
 * The brokers to start together with the nodes: only a test cluster's plain ones. Others may depend on stored metadata.
 */
function initialBrokers(run: Run, requested: UpFilling): { count: number; racks?: string[] } {
  const isPlain =
    run.options.data === null && !run.isCheck && !requested.hasGivenIds && portsOf(run, requested) === 'free';
  const partitions = requested.topics.reduce((sum, topic) => sum + topic.partitions, 0);
  const running = isPlain ? brokersToRun(requested.brokers, partitions, () => undefined) : [];
  const racks = running.flatMap(({ rack }) => rack ?? []);
  return racks.length === 0 || racks.length === running.length ? { count: running.length, racks } : { count: 0 };
}

async function prepare(run: Run, cluster: Cluster, requested: UpFilling, startMs: number): Promise<Started> {
  const { progress, wait, options, terminal } = run;
  progress.begin('Reading the state');
  const store = cluster.store();
  const found = await store.metadata(wait);
  const recovered = countsOf(found);
  const filling = requested.forStore(found);
  if (options.runsOnlyNodes !== true && options.brokers !== null && recovered.brokers > options.brokers)
    remark(terminal.stderr, `the cluster keeps its ${recovered.brokers} brokers; --brokers says ${options.brokers}`);
  for (const line of differencesFrom(found, filling)) remark(terminal.stderr, line);
  if (recovered.brokers > cluster.brokerIds.length) progress.end(`${countsText(recovered)} found`);

  const lacking = missingFrom(found, filling);
  const partitions = lacking.topics.reduce((sum, topic) => sum + topic.partitions, recovered.partitions);
  const running = chooseRunning(run, [...Object.values(found.brokers), ...lacking.brokers], partitions);
  const topics = reviewTopics(lacking.topics, describeRunning(run, running), (line) => remark(terminal.stderr, line));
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
  const standing = (await store.listBrokers(wait)).filter(({ id }) => !cluster.brokerIds.includes(id));
  run.heartbeats.begin(store, standing.filter(isOwn));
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

function describeRunning({ options, config }: Run, { length: count }: readonly OwnBroker[]): RunningBrokers | null {
  if (count === 0) return null;
  const given = (name: string): number | undefined => {
    const value = config.settings[0]?.[name];
    return value === undefined ? undefined : Number(value);
  };
  return {
    count,
    skipsInternalTopics: options.strict,
    partitions: given('num.partitions'),
    replicationFactor: given('default.replication.factor'),
  };
}

function checkTopicsHaveBrokers(topics: number, brokers: number): void {
  if (topics > 0 && brokers === 0)
    throw usageError('Topics need brokers for their replicas. Remove either the topics or --brokers 0.');
}

function chooseRunning(
  { options, terminal }: Run,
  brokers: readonly OwnBroker[],
  partitions: number,
): readonly OwnBroker[] {
  if (options.runsOnlyNodes !== true) return brokersToRun(brokers, partitions, (line) => remark(terminal.stderr, line));
  if (brokers.length > 0)
    remark(terminal.stderr, `the metadata has ${counted(brokers.length, 'broker')}, but none runs with --brokers 0`);
  return [];
}

/** Reads the folder before anything starts, so that a wrong path or a circle of references is refused at once. */
async function describeSchemas(folder: string): Promise<string> {
  const { files } = await readFolder(folder).catch((error: unknown) => {
    throw toCommandError(error, false);
  });
  return `${folder} has ${counted(files.length, 'schema')}; ${SUBJECT_RULE}`;
}

/** Starts the schema registry, if requested. It uses a free port if its default port is taken. */
async function runRegistry(
  { options: { schemaRegistry, schemas, validateNewSchemas }, defaults, progress, terminal }: Run,
  cluster: Cluster,
): Promise<void> {
  if (schemaRegistry === false) return;
  progress.begin('Starting the schema registry');
  const defaultRegistry = { port: defaults.hasFreePorts ? 0 : REGISTRY_PORT };
  const content = { schemas, validateNewSchemas: validateNewSchemas ?? true };
  const url = await cluster
    .startSchemaRegistry({ ...(schemaRegistry === true ? defaultRegistry : schemaRegistry), ...content })
    .catch((error: unknown) => {
      if (schemaRegistry !== true || !isPortInUse(error)) throw error;
      remark(terminal.stderr, `port ${REGISTRY_PORT} is in use, so the schema registry takes a free one`);
      return cluster.startSchemaRegistry(content);
    });
  progress.end(`Schema registry at ${url}`);
}

/** `url`: the address of the service. Null if there is none. */
async function printState(
  run: Run,
  { cluster, store }: Started,
  url: string | null,
  output: OutputFormat,
): Promise<void> {
  const { stdout, stderr, environment } = run.terminal;
  const { bootstrapServers, schemaRegistryUrl } = cluster;
  run.progress.begin('Reading the state');
  const status = await settledStatus(cluster, run.wait);
  const topics = (await store.listTopics(run.wait)).map((topic) => withSettings(topic, cluster.topicDefaults));
  const brokers = await store.listBrokers(run.wait);
  run.progress.stop();
  const ids = run.config.namesPorts ? cluster.brokerIds : [];
  const listeners = ids.flatMap((broker) => cluster.broker(broker).listeners.map((each) => ({ broker, ...each })));
  if (output === 'json') {
    stdout.write(
      `${printableJson({ bootstrapServers, schemaRegistryUrl, ...(ids.length > 0 && { listeners }), url, status, brokers, topics })}\n`,
    );
    return;
  }
  if (stderr.isTTY) stderr.write('\n');
  const colours = coloursFor(stdout, environment);
  if (bootstrapServers.length > 0) stdout.write(`${clientSettings(cluster)}\n`);
  if (listeners.length > 0)
    stdout.write(`${listing(LISTENER_COLUMNS, listeners, { colours, wide: false, headers: true })}\n\n`);
  const { runsOnlyNodes = false } = run.options;
  if (runsOnlyNodes) stdout.write('Only Raft nodes run, so Kafka clients cannot connect.\n\n');
  stdout.write(`${nodeTable(status.nodes, colours)}\n`);
  if (!runsOnlyNodes || topics.length > 0) stdout.write(`\n${topicTable(topics, colours)}\n`);
}

async function check(run: Run, started: Started, output: OutputFormat): Promise<number> {
  const { terminal, progress, wait } = run;
  if (output === 'table') await printState(run, started, null, output);
  const messages = started.cluster.brokerIds.length === 0 ? null : await checkMessages(started, wait, progress);
  const report = await checkFailover(started, started.expected, wait, progress);
  if (messages !== null && messages.read < messages.written) {
    report.differences.push(`${messages.written} messages were acknowledged, and others were read back`);
  }
  const nodes = started.cluster.nodeIds.length;
  const { startMs, createMs, recovered } = started;
  const summary = {
    nodes,
    startMs,
    createMs,
    ...(recovered === null ? {} : { recovered }),
    ...report,
    ...(messages === null ? {} : { messages }),
    nodeVersion: process.version,
  };
  if (output === 'json') terminal.stdout.write(`${printableJson(summary)}\n`);
  else terminal.stdout.write(`\n${summaryText(nodes, report, messages)}\n`);
  if (report.differences.length === 0) return ExitCode.ok;
  throw new CommandError(`The check failed: ${report.differences.join('; ')}.`, ExitCode.failure);
}

export function summaryText(nodes: number, report: CheckReport, messages: MessageReport | null = null): string {
  const killed = `node ${report.leaderBefore}`;
  const successor = `node ${report.leaderAfter}`;
  const records = (['brokers', 'topics', 'partitions'] as const).map((kind) => `${report[kind]} ${kind}`);
  return [
    ...(messages === null ? [] : [messagesText(messages)]),
    `failover   ${killed} killed; ${successor} acknowledged a write ${report.failoverMs} ms later`,
    `recovery   ${killed} restarted; all nodes healthy ${report.recoveryMs} ms later`,
    `state      ${records.join(', ')} at log index ${report.appliedIndex}`,
    `hash       ${report.stateHash}`,
    `equal      ${report.equal ? `yes, on all ${nodes} nodes` : 'NO, the nodes differ'}`,
  ].join('\n');
}

function messagesText({ written, read, killedBroker, failoverMs }: MessageReport): string {
  const taken = `broker ${killedBroker} killed; the next leader took messages ${failoverMs} ms later`;
  return `messages   ${written} written with acks=all, ${read} read back; ${taken}`;
}
