/** The options of `conclave migrate --to kafka`. `migrate-to-kafka.ts` performs it. */
import { InvalidArgumentError, Option, type Command } from 'commander';
import { usageError } from '../errors.ts';
import type { LocationRequest } from './location.ts';
import { NUMBER_AS_HOST, withHost, type OutputFormat } from '../options.ts';
import { locationFor, type ParsedLocation } from './location-options.ts';
import { repeatable, tokenOption, urlOption } from '../remote/verbs.ts';

export interface MigrateToKafkaRequest {
  command: 'migrate to kafka';
  source: LocationRequest;
  /** Each is `host:port`. */
  bootstrap: string[];
  /** Files with the properties of a client of the target and of the source. */
  commandConfig: string | null;
  sourceConfig: string | null;
  /** Null: all topics. */
  topics: string[] | null;
  dryRun: boolean;
  output: OutputFormat;
}

/** The options as Commander returns them. */
export interface ParsedKafkaOptions extends ParsedLocation {
  bootstrap?: string[];
  commandConfig?: string;
  sourceConfig?: string;
  topic?: string[];
  dryRun?: true;
}

export function addKafkaOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--bootstrap <addresses>', 'kafka: its brokers, as HOST:PORT,HOST:PORT').argParser(parseBootstrap),
    )
    .option('--command-config <file>', "kafka: a client's properties for TLS and passwords, as for Kafka's tools")
    .option('--source-config <file>', 'kafka: such properties for the brokers of the source')
    .addOption(
      new Option('--topic <name>', 'kafka: copy only this topic; may be repeated').argParser(
        repeatable((name) => name),
      ),
    )
    .option('--dry-run', 'kafka: only show what would be copied')
    .addOption(urlOption())
    .addOption(tokenOption());
}

/** Returns one of the Kafka flags that were given, or undefined if none was. */
export function givenKafkaFlag(options: ParsedKafkaOptions, command: Command): string | undefined {
  const flags = {
    bootstrap: '--bootstrap',
    commandConfig: '--command-config',
    sourceConfig: '--source-config',
    topic: '--topic',
    dryRun: '--dry-run',
  } as const;
  const given = Object.entries(flags).find(([name]) => options[name as keyof typeof flags] !== undefined)?.[1];
  return given ?? (command.getOptionValueSource('url') === 'cli' ? '--url' : undefined);
}

/** Throws a usage `CommandError`. */
export function kafkaRequest(
  options: ParsedKafkaOptions,
  { data, output }: { readonly data: string | undefined; readonly output: OutputFormat },
  command: Command,
): MigrateToKafkaRequest {
  const { bootstrap, commandConfig = null, sourceConfig = null, topic: topics = null, dryRun = false } = options;
  if (bootstrap === undefined) throw usageError('--to kafka requires --bootstrap HOST:PORT, a broker of that cluster.');
  if (data !== undefined && sourceConfig !== null)
    throw usageError('--source-config applies only to a running cluster.');
  const source = locationFor(data, options, command);
  return { command: 'migrate to kafka', source, bootstrap, commandConfig, sourceConfig, topics, dryRun, output };
}

function parseBootstrap(text: string): string[] {
  return text.split(',').map((word) => {
    const address = withHost(word.trim());
    const [, port] = /^(?:\[[0-9a-f:.%]+\]|[\w.-]+):(\d{1,5})$/i.exec(address) ?? [];
    if (port !== undefined && !NUMBER_AS_HOST.test(address) && Number(port) >= 1 && Number(port) <= 65_535)
      return address;
    throw new InvalidArgumentError('It must be HOST:PORT, such as 127.0.0.1:9092, with commas between several.');
  });
}
