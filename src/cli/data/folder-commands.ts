/**
 * The arguments and options of the commands for a data folder without a running cluster, and of those that read and
 * write other tools' files, which also work with a running cluster. `offline.ts` performs them.
 */

import { Command, Option } from 'commander';
import { must } from '../../errors/assert.js';
import { usageError } from '../errors.js';
import type { LocationRequest } from './location.js';
import type { MigrateRequest } from './migrate-command.js';
import type { MigrateToKafkaRequest } from './migrate-to-kafka-command.js';
import type { UpgradeRequest } from './upgrade-command.js';
import {
  countUpTo,
  dataOption,
  offsetOption,
  outputOption,
  parseDuration,
  parseId,
  stateMachineOption,
  timeoutOption,
  type OutputFormat,
} from '../options.js';
import { locationFor, type ParsedLocation } from './location-options.js';
import { saveRunning } from '../remote/save-snapshot.js';
import { verifyRunning } from '../remote/verify.js';
import {
  remoteRequest,
  tokenOption,
  urlOption,
  verb,
  type ParsedRemoteOptions,
  type RemoteRequest,
  type Work,
} from '../remote/verbs.js';
import type { FileFormat, KafkaTopicOptions } from '../../index.js';
import { done } from '../remote/verb-result.js';

/** A command for a data folder whose cluster is not running. */
export type OfflineRequest =
  | { command: 'log dump'; folder: string; node: number | null }
  | { command: 'snapshot inspect'; file: string; output: OutputFormat }
  | SaveFolderRequest
  | { command: 'snapshot restore'; file: string; data: string; nodes: number | null; stateMachine?: URL }
  | { command: 'recover'; data: string; fromNode: number }
  | { command: 'repair'; data: string }
  | VerifyFolderRequest
  | ImportRequest
  | ExportRequest
  | MigrateRequest
  | MigrateToKafkaRequest
  | UpgradeRequest;

export interface SaveFolderRequest extends ParsedSnapshotOptions {
  command: 'snapshot save';
  timeoutMs?: number;
  file: string;
  output: OutputFormat;
}

export interface VerifyFolderRequest {
  command: 'verify';
  data: string;
  output: OutputFormat;
}

export interface ImportRequest {
  command: 'import';
  location: LocationRequest;
  file: string;
  /** Added to every broker id of the file. */
  brokerOffset: number;
  dryRun: boolean;
  output: OutputFormat;
  timeoutMs: number;
}

export interface ExportRequest {
  command: 'export';
  location: LocationRequest;
  format: FileFormat;
  /** Added to every broker id. */
  brokerOffset: number;
  /** Options for the resources that the 'strimzi' format writes. */
  resources: KafkaTopicOptions;
}

type Ask = (request: OfflineRequest | RemoteRequest) => void;

const IMPORT_HELP = `
Examples:
  $ conclave import topics.yaml                          Strimzi KafkaTopic resources, to the cluster at --url
  $ conclave import ./cluster topics.yaml                to the folder of a stopped cluster
  $ kcat -b broker:9092 -L -J > kafka.json; conclave import ./cluster kafka.json
  $ conclave import moves.json --dry-run                 a file for kafka-reassign-partitions
  $ conclave export ./cluster --format kcat | conclave up --topics -

Existing brokers and topics are not changed. A reassignment is started, and is complete
once its new replicas are in sync. The whole file is checked first: if anything is refused,
each problem is listed and nothing is changed. Broker ids start at 1 in Conclave, so a
Kafka cluster with a broker 0 needs --broker-offset 1.`;

/** The commands that inspect, save, restore and repair a folder. */
export function folderCommands(ask: Ask): Command[] {
  const log = new Command('log').description('inspect the log of a data folder');
  log
    .command('dump <folder>')
    .description('print the entries of a data folder, or of one of its nodes, as JSON lines (read-only)')
    .addOption(new Option('--node <id>', 'only the entries of this node').argParser(parseId))
    .action((folder: string, { node = null }: { node?: number | null }) => ask({ command: 'log dump', folder, node }));

  const snapshot = new Command('snapshot').description('save, inspect and restore snapshots');
  snapshot
    .command('inspect <file>')
    .description('show what a snapshot contains (read-only)')
    .addOption(outputOption())
    .action((file: string, { output }: { output: OutputFormat }) => ask({ command: 'snapshot inspect', file, output }));
  snapshot.addCommand(saveCommand(ask));
  snapshot
    .command('restore <file>')
    .description('create a new cluster, with a new id, from a snapshot')
    .addOption(dataOption())
    .addOption(new Option('--nodes <count>', 'Raft nodes (default: 3)').argParser(countUpTo(9)))
    .addOption(stateMachineOption())
    .action((file: string, options: ParsedSnapshotOptions & { nodes?: number }) => {
      ask({ command: 'snapshot restore', file, nodes: null, ...options });
    });
  snapshot.addCommand(forceCommand(ask));

  const recover = new Command('recover')
    .description(
      'create a new cluster from the log of one node, after a divergence or the loss of a majority of the disks',
    )
    .addOption(dataOption())
    .addOption(new Option('--from-node <id>', 'the node whose log is kept').argParser(parseId).makeOptionMandatory())
    .addOption(
      new Option('--accept-data-loss', 'accept that newer entries of other nodes are lost, even acknowledged ones'),
    )
    .action(({ data, fromNode, acceptDataLoss }: { data: string; fromNode: number; acceptDataLoss?: true }) => {
      if (acceptDataLoss !== true) {
        throw usageError(
          `Recovery loses all entries that node ${fromNode} lacks. To accept that, add --accept-data-loss.`,
        );
      }
      ask({ command: 'recover', data, fromNode });
    });

  const repair = new Command('repair')
    .argument('<folder>')
    .description(
      'rebuild damaged logs from the intact records of all nodes; if entries are lost, list them and change nothing',
    )
    .action((data: string) => ask({ command: 'repair', data }));
  return [log, snapshot, verifyCommand(ask), recover, repair];
}

function saveCommand(ask: Ask): Command {
  return addSourceOptions(new Command('save').argument('<file>'))
    .description('write the state of a running cluster, or of a data folder, to a file (read-only)')
    .addOption(optionalTimeout('for the whole command'))
    .addOption(stateMachineOption())
    .action((file: string, options: ParsedSource & { stateMachine?: URL }, command: Command) => {
      const { output, stateMachine, timeout: timeoutMs } = options;
      const source = locationFor(options.data, options, command);
      if ('data' in source)
        ask({
          command: 'snapshot save',
          file,
          ...source,
          output,
          ...(stateMachine && { stateMachine }),
          ...(timeoutMs !== undefined && { timeoutMs }),
        });
      else if (stateMachine === undefined) ask(onRunningCluster(options, saveRunning(file)));
      else throw usageError('--state-machine needs --data. To save the running cluster, leave out both.');
    });
}

function forceCommand(ask: Ask): Command {
  const work: Work = async (remote) => {
    const report = (await remote.send('POST', '/snapshot/force')) as { index: number };
    return done(report, `the prefix now has the state of ${remote.url} at entry ${report.index}`);
  };
  return verb('force', 'on etcd, after a divergence: make the state of the only running process that of its prefix')
    .option('--accept-data-loss', 'accept that the results which other processes have acknowledged no longer count')
    .action((options: ParsedRemoteOptions & { acceptDataLoss?: true }) => {
      if (options.acceptDataLoss !== true)
        throw usageError('Forcing discards the states of all other processes. To accept that, add --accept-data-loss.');
      ask(remoteRequest(options, work));
    });
}

function verifyCommand(ask: Ask): Command {
  return addSourceOptions(new Command('verify'))
    .description("compare the states of a running cluster's nodes, or check the files of a data folder (read-only)")
    .addOption(optionalTimeout('for a running cluster').conflicts('data'))
    .action((options: ParsedSource, command: Command) => {
      const source = locationFor(options.data, options, command);
      if ('data' in source) ask({ command: 'verify', ...source, output: options.output });
      else ask(onRunningCluster(options, verifyRunning));
    });
}

function addSourceOptions(command: Command): Command {
  // A folder needs no address, so a wrong CONCLAVE_URL or CONCLAVE_TOKEN must not refuse it.
  command.on('option:data', () => {
    for (const option of command.options) delete option.envVar;
  });
  return command
    .option('--data <folder>', 'folder of a stopped cluster (default: the cluster at --url)')
    .addOption(urlOption())
    .addOption(tokenOption())
    .addOption(outputOption());
}

function optionalTimeout(what: string): Option {
  return new Option('--timeout <duration>', `${what}: seconds, or 500ms, 30s, 2m`).argParser(parseDuration);
}

function onRunningCluster(options: ParsedSource, work: Work): RemoteRequest {
  return remoteRequest({ ...options, output: options.output === 'json' ? 'json' : 'table', headers: true }, work);
}

/** The commands that import and export other tools' files. */
export function fileCommands(ask: (request: OfflineRequest) => void): Command[] {
  const importing = new Command('import')
    .usage('[options] [folder] <file>')
    .argument(
      '<file...>',
      'the file, and before it the data folder of a stopped cluster (default: the cluster at --url)',
    )
    .description("import another tool's file: topics (Strimzi), a cluster (kcat), a reassignment")
    .addOption(urlOption())
    .addOption(tokenOption())
    .addOption(offsetOption('of the file'))
    .option('--dry-run', 'only show what would change')
    .addOption(outputOption())
    .addOption(timeoutOption('for the whole command'))
    .addHelpText('after', IMPORT_HELP)
    .action((words: readonly string[], options: ParsedImportOptions, command: Command) => {
      const { dryRun = false, timeout: timeoutMs, brokerOffset, output } = options;
      if (words.length > 2)
        throw usageError('Too many arguments: import takes a file, and optionally a folder before it.');
      const location = locationFor(words.length === 2 ? words[0] : undefined, options, command);
      const file = must(words.at(-1), 'a file');
      ask({ command: 'import', location, file, dryRun, timeoutMs, brokerOffset, output });
    });

  const exporting = new Command('export')
    .argument('[folder]', 'data folder of a stopped cluster (default: the cluster at --url)')
    .description("print a cluster's topics in the format of another tool (read-only)")
    .addOption(urlOption())
    .addOption(tokenOption())
    .addOption(
      new Option('--format <format>', 'format of the output')
        .choices(['kcat', 'strimzi', 'reassignment'])
        .makeOptionMandatory(),
    )
    .addOption(offsetOption('of the cluster'))
    .option('--strimzi-cluster <name>', 'with strimzi: the Kafka resource that the topics belong to')
    .addOption(
      new Option('--api-version <version>', 'with strimzi: v1beta2 for Strimzi before 0.49')
        .choices(['v1', 'v1beta2'])
        .default('v1'),
    )
    .action((data: string | undefined, options: ParsedExportOptions, command: Command) => {
      const location = locationFor(data, options, command);
      const { format, brokerOffset, strimziCluster: cluster, apiVersion } = options;
      const resources = { apiVersion, ...(cluster === undefined ? {} : { cluster }) };
      ask({ command: 'export', location, format, brokerOffset, resources });
    });
  return [importing, exporting];
}

/** The options as Commander returns them. */
interface ParsedSnapshotOptions {
  data: string;
  stateMachine?: URL;
}

interface ParsedSource extends ParsedLocation {
  data?: string;
  output: OutputFormat;
  timeout?: number;
}

interface ParsedImportOptions extends ParsedLocation, Pick<ImportRequest, 'brokerOffset' | 'output'> {
  dryRun?: true;
  timeout: number;
}

interface ParsedExportOptions extends ParsedLocation, Pick<ExportRequest, 'format' | 'brokerOffset'> {
  strimziCluster?: string;
  apiVersion: 'v1' | 'v1beta2';
}
