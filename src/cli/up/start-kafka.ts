/** Starts Raft nodes with Kafka's metadata within the command's time limit, and explains a start that fails. */
import { SKIPS_NONCE_CHECK } from '../../base/input/drop-in-options.ts';
import { ClusterError, startCluster, type Cluster, type ClusterOptions } from '../../index.ts';
import { asSentence, counted } from '../../base/text/words.ts';
import { elapsedMs } from './check.ts';
import { CommandError, ExitCode, remark, usageError } from '../errors.ts';
import { Heartbeats } from './heartbeats.ts';
import { findNewFolder } from './new-state.ts';
import { logWriter } from '../output/log-lines.ts';
import { createProgress } from '../output/progress.ts';
import { brokersToRun } from './run-brokers.ts';
import { coloursFor, withPlainText } from '../output/screen.ts';
import { hasFixedAddress, withServiceListener } from './service-listener.ts';
import { clusterOptions, problemOf, startingText, wipeAndReportNodes } from './start-nodes.ts';
import { checkAddress } from './serving.ts';
import type { Terminal } from '../output/terminal.ts';
import { readFolder } from '../../kafka/registry/files/folder.ts';
import { checkSurvivors, SUBJECT_RULE, type ClusterRequest } from './up-command.ts';
import type { UpFilling } from './up-filling.ts';
import type { UpConfig } from './up-config.ts';
import { readClusterInput } from './up-input.ts';
import { TimeLimit } from '../time-limit.ts';
import { fillCluster, portsOf, type FilledCluster, type KafkaRun } from './fill-cluster.ts';
import { inCommandTerms } from '../rewording.ts';

/** Starts and fills the cluster and calls `finish`, all within the time limit. If it rejects, nothing runs any more. */
export async function startKafka<Result>(
  request: ClusterRequest,
  onTerminal: Terminal,
  setup: Pick<KafkaRun, 'defaults' | 'isCheck'>,
  finish: (run: KafkaRun, started: FilledCluster) => Promise<Result>,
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
  if (options.listen !== null || !setup.defaults.hasFreePorts) await checkAddress(options.listen);
  const limit = new TimeLimit(options.timeoutMs, terminal.interrupt);
  const { wait } = limit;
  const progress = createProgress(terminal.stderr, coloursFor(terminal.stderr, terminal.environment));
  const heartbeats = new Heartbeats();
  const run: KafkaRun = {
    ...setup,
    options,
    config,
    terminal,
    progress,
    wait,
    heartbeats,
    newFolder: findNewFolder(options.data),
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
    return { result: await finish(run, await fillCluster(run, cluster, requested, startMs)), stop };
  } catch (error) {
    const isLate = limit.hasTimedOut(error);
    const problem = isLate ? [progress.step, ...(await problemOf(cluster))].join('; ') : '';
    progress.stop();
    await stop();
    if (!isLate) throw toCommandError(error, request.data === null && options.data !== null, config.filesOf);
    throw limit.error(problem, error);
  } finally {
    limit.end();
    progress.stop();
  }
}

/**
 * Turns a library error into a command error; a wrong setting is a usage error. `isFolderFromSettings` says that
 * `log.dirs` named the data folder.
 */
function toCommandError(error: unknown, isFolderFromSettings: boolean, filesOf: UpConfig['filesOf']): unknown {
  if (!(error instanceof ClusterError)) return error;
  if (isFolderFromSettings && ['StorageFailed', 'DataDirInUse'].includes(error.code)) {
    const advice =
      'This folder comes from log.dirs. Use --data to choose another, or --set log.dirs= to keep the cluster in memory.';
    return new CommandError(`${asSentence(error.message)} ${advice}`, ExitCode.failure);
  }
  if (error.code !== 'InvalidArgument') return error;
  const { reason, setting } = error.details;
  if (reason === 'otherStateMachine')
    return new CommandError(
      `${inCommandTerms(error)} To run it, pass its module to conclave up --state-machine.`,
      ExitCode.failure,
    );
  if (typeof setting === 'string') {
    const files = filesOf(setting);
    return usageError(files.length === 0 ? error.message : `${files.join(' or ')}: ${error.message}`);
  }
  // Any other `reason` is the system's, for a port.
  return reason === undefined ? error : new CommandError(error.message, ExitCode.failure);
}

function brokerOptions(
  { options, config }: KafkaRun,
  security: Parameters<typeof withServiceListener>[1],
): Exclude<ClusterOptions['brokers'], number | undefined> {
  const modes = { strict: options.strict, eager: options.eager === true, advice: options.advice };
  const { kafkaVersion, firstBrokerId: firstId = 1, isOldImage = false } = options.kafka;
  const release = {
    ...(kafkaVersion !== undefined && { kafkaVersion }),
    ...(isOldImage && { [SKIPS_NONCE_CHECK]: true }),
  };
  const hasListener = options.hasService === true && !hasFixedAddress(options, config);
  const settings = config.settings.map((each) => (hasListener ? withServiceListener(each, security) : each));
  return { firstId, ...modes, ...release, ...security, config: settings };
}

/**
 * The brokers to start together with the nodes: only a test cluster's plain ones. Others may depend on stored metadata.
 */
function initialBrokers(run: KafkaRun, requested: UpFilling): { count: number; racks?: string[] } {
  const isPlain =
    run.options.data === null && !run.isCheck && !requested.hasGivenIds && portsOf(run, requested) === 'free';
  const partitions = requested.topics.reduce((sum, topic) => sum + topic.partitions, 0);
  const running = isPlain ? brokersToRun(requested.brokers, partitions, () => undefined) : [];
  const racks = running.flatMap(({ rack }) => rack ?? []);
  return racks.length === 0 || racks.length === running.length ? { count: running.length, racks } : { count: 0 };
}

/** Reads the folder before anything starts, so that a wrong path or a circle of references is refused at once. */
async function describeSchemas(folder: string): Promise<string> {
  const { files } = await readFolder(folder).catch((error: unknown) => {
    throw toCommandError(error, false, () => []);
  });
  return `${folder} has ${counted(files.length, 'schema')}; ${SUBJECT_RULE}`;
}
