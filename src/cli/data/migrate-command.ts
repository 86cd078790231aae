/** `conclave migrate`: its options and the direction of the migration. `migrate.ts` performs it. */

import { Command, Option } from 'commander';
import { usageError } from '../errors.ts';
import { addEtcdOptions, etcdTarget, givenEtcdFlag, type EtcdTarget, type ParsedEtcdOptions } from '../etcd-options.ts';
import {
  addKafkaOptions,
  givenKafkaFlag,
  kafkaRequest,
  type MigrateToKafkaRequest,
  type ParsedKafkaOptions,
} from './migrate-to-kafka-command.ts';
import { countUpTo, outputOption, stateMachineOption, type OutputFormat } from '../options.ts';

export interface MigrateRequest {
  command: 'migrate';
  direction: 'to etcd' | 'from etcd';
  etcd: EtcdTarget;
  data: string;
  /** The number of Raft nodes for `--from etcd`, or null for the default. */
  nodes: number | null;
  /** The module of the user's own state machine. */
  stateMachine?: URL;
  output: OutputFormat;
}

const HELP = `
Examples:
  $ conclave migrate --to kafka --bootstrap kafka:9092                    the cluster at --url
  $ conclave migrate --to kafka --bootstrap kafka:9092 --data ./cluster   one that does not run
  $ conclave migrate --data ./cluster --to etcd --endpoints http://127.0.0.1:2379
  $ conclave migrate --from etcd --prefix /conclave --data ./cluster
  $ conclave migrate --data ./jobs-data --to etcd --prefix /jobs --state-machine ./jobs.js

To Kafka, this copies topics with their settings and messages, and the committed offsets of consumer
groups. It can be interrupted: the same command continues, and also copies what has arrived since.

To and from etcd, it copies the whole metadata, groups, and the records that make each write happen
exactly once. The source is not changed; stop all processes that write to it first. The target
must be empty, and receives either everything or nothing. The command prints a hash of both
states, after reading the target back. The exit code is 1 if they differ.`;

export function migrateCommand(ask: (request: MigrateRequest | MigrateToKafkaRequest) => void): Command {
  const command = new Command('migrate')
    .description('move to a Kafka cluster; or copy the state of a data folder to etcd, or back')
    .addOption(new Option('--to <system>', 'copy to this system').choices(['kafka', 'etcd']))
    .addOption(new Option('--from <system>', 'copy from this system to --data').choices(['etcd']))
    .addOption(new Option('--data <folder>', 'folder of a cluster that does not run'))
    .addOption(new Option('--nodes <count>', 'with --from: Raft nodes (default: 3)').argParser(countUpTo(9)))
    .addOption(stateMachineOption());
  return addEtcdOptions(addKafkaOptions(command), 'etcd')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action((options: ParsedMigrateOptions) => {
      const { to, from, nodes } = options;
      if ((to === undefined) === (from === undefined)) {
        throw usageError('Specify the direction: --to kafka, --to etcd or --from etcd.');
      }
      if (to !== undefined && nodes !== undefined) throw usageError('--nodes requires --from.');
      ask(to === 'kafka' ? toKafka(options, command) : withEtcd(options, command));
    });
}

function toKafka(options: ParsedMigrateOptions, command: Command): MigrateToKafkaRequest {
  const foreign = options.stateMachine === undefined ? givenEtcdFlag(options) : '--state-machine';
  if (foreign !== undefined) throw usageError(`${foreign} applies to etcd, not to --to kafka.`);
  return kafkaRequest(options, options, command);
}

function withEtcd(options: ParsedMigrateOptions, command: Command): MigrateRequest {
  const { to, data, nodes = null, stateMachine, output } = options;
  const foreign = givenKafkaFlag(options, command);
  if (foreign !== undefined) throw usageError(`${foreign} requires --to kafka.`);
  if (data === undefined) throw usageError("Required option '--data <folder>' not specified.");
  const direction = to === undefined ? 'from etcd' : 'to etcd';
  return {
    command: 'migrate',
    direction,
    etcd: etcdTarget(options),
    data,
    nodes,
    ...(stateMachine && { stateMachine }),
    output,
  };
}

/** The options as Commander returns them. */
interface ParsedMigrateOptions extends ParsedEtcdOptions, ParsedKafkaOptions {
  to?: 'kafka' | 'etcd';
  from?: 'etcd';
  data: string | undefined;
  nodes?: number;
  stateMachine?: URL;
  output: OutputFormat;
}
