/** The arguments and options of `import` and `export`, which read and write the files of other tools. */
import { Command, Option } from 'commander';
import { must } from '../../base/errors/assert.ts';
import type { KafkaTopicOptions } from '../../index.ts';
import type { FileFormat } from '../input/import-file.ts';
import { usageError } from '../errors.ts';
import { offsetOption, outputOption, timeoutOption, type OutputFormat } from '../options.ts';
import { tokenOption, urlOption } from '../remote/verbs.ts';
import { locationFor, type ParsedLocation } from './location-options.ts';
import type { LocationRequest } from './location.ts';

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

export function fileCommands(ask: (request: ImportRequest | ExportRequest) => void): Command[] {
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
interface ParsedImportOptions extends ParsedLocation, Pick<ImportRequest, 'brokerOffset' | 'output'> {
  dryRun?: true;
  timeout: number;
}

interface ParsedExportOptions extends ParsedLocation, Pick<ExportRequest, 'format' | 'brokerOffset'> {
  strimziCluster?: string;
  apiVersion: 'v1' | 'v1beta2';
}
