/** `conclave up`: its options, and the rules between them. Turns words into a request. */

import { Command, Option } from 'commander';
import {
  addBrokerConfigOptions,
  brokerConfigOf,
  givenFlag,
  type BrokerConfigOptions,
} from './broker-config-options.ts';
import {
  addSecurityOptions,
  securityFiles,
  type ParsedSecurityOptions,
  type SecurityFiles,
} from './broker-security.ts';
import { clientLimits } from '../../consensus/client/limits.ts';
import { usageError } from '../errors.ts';
import { parseToken } from '../remote/verbs.ts';
import { addEtcdOptions, etcdTarget, givenEtcdFlag, type EtcdTarget, type ParsedEtcdOptions } from '../etcd-options.ts';
import {
  countUpTo,
  offsetOption,
  outputOption,
  parseDuration,
  parseElectionTimeout,
  parseIds,
  parseLinkDelay,
  parseListenAddress,
  parseRegions,
  stateMachineOption,
  timeoutOption,
  type ListenAddress,
  type OutputFormat,
} from '../options.ts';
import { groupFlags } from '../help-groups.ts';
import { UP_FLAG_GROUPS, UP_HELP } from './up-help.ts';
import { checkServing } from './serving.ts';
import { addApplicationOptions, applicationOptionsOf, type ParsedApplicationOptions } from './application-options.ts';
import type { Regions } from '../../cluster/options/regions.ts';
import type { ApplicationOptions } from '../../service/parts.ts';

/** The options of every kind of `up`. */
export interface ServingRequest extends ApplicationOptions {
  /** Null: the default address, or any free port if it is taken. */
  listen: ListenAddress | null;
  token: string | null;
  readOnly: boolean;
  /** Null: no logging. */
  logLevel: LogLevel | null;
  timeoutMs: number;
  exitWhenUnreadyMs?: number;
}

/** The options for Raft nodes in this process. */
export interface NodesRequest extends ServingRequest {
  /** Null: as stored, or the default. */
  nodes: number | null;
  /** Null: the cluster stays in memory. */
  data: string | null;
  durability: 'fsync' | 'os';
  /** The nodes whose files are deleted before they start. */
  wipe: number[];
  electionTimeoutMs?: number;
  regions?: Regions;
  linkDelayMs?: number;
  preferredLeaders?: number[];
}

/** The options for Kafka's metadata that do not depend on the engine. */
export interface UpWork extends ServingRequest {
  /** Null: the brokers in the topic file, or the default. */
  brokers: number | null;
  /** Null: the sample in the package. */
  topics: string | null;
  kafka: BrokerConfigOptions;
  /** Added to every broker id in the topic file. */
  brokerOffset: number;
}

/** A cluster with Raft nodes in this process. */
export interface ClusterRequest extends UpWork, NodesRequest {
  strict: boolean;
  eager?: true;
  advice: boolean;
  /** Whether, or where, a schema registry runs. True selects the default address. */
  schemaRegistry: boolean | ListenAddress;
  /** The folder whose schemas the registry starts with. */
  schemas?: string;
  validateNewSchemas?: false;
  /** Null: Kafka clients connect without TLS and passwords. */
  security: SecurityFiles | null;
  /** Set if the user has a service. The brokers get a second listener for it, unless their address is fixed. */
  hasService?: true;
  /** Set if no broker runs, not even those of the data folder or the topic file. */
  runsOnlyNodes?: true;
}

export interface UpRequest extends ClusterRequest {
  command: 'up';
  output: OutputFormat;
  check: boolean;
}

/** The request of `up --engine etcd`. */
export interface UpEtcdRequest extends UpWork {
  command: 'up etcd';
  output: OutputFormat;
  etcd: EtcdTarget;
}

/** The request of `up --state-machine`. */
export interface UpMachineRequest extends NodesRequest {
  command: 'up machine';
  output: OutputFormat;
  /** The URL of the module, as a string, since `--detach` serializes the request. */
  module: string;
  compareResults: boolean;
  maxPendingCalls?: number;
  /** Null: Raft nodes order the entries. */
  etcd: EtcdTarget | null;
}

export type AnyUpRequest = UpRequest | UpEtcdRequest | UpMachineRequest;

/** What a command starts unless its options say otherwise. */
export interface ClusterDefaults {
  readonly brokers: number;
  readonly hasSample: boolean;
  /** Whether the brokers and the HTTP service listen on any free ports. */
  readonly hasFreePorts: boolean;
  readonly hasAdvice?: boolean;
  /** Whether `--brokers 0` is allowed. */
  readonly mayLackBrokers?: boolean;
}

export const UP_DEFAULTS: ClusterDefaults = { brokers: 6, hasSample: true, hasFreePorts: false, mayLackBrokers: true };

export const SUBJECT_RULE =
  'a file NAME-value.* or NAME-key.* gets that subject, and any other its Avro name or its path';

/** The default `--timeout` grows by this many round trips, since brokers and topics are created behind the delay. */
const START_ROUND_TRIPS = 50;

const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;
type LogLevel = (typeof LOG_LEVELS)[number];

export function upCommand(ask: (request: AnyUpRequest) => void): Command {
  const command = new Command('up').description(
    'run Raft nodes until Ctrl-C, with your state machine, or with Kafka brokers from 127.0.0.1:9092 on',
  );
  addClusterOptions(command, UP_DEFAULTS)
    .option(
      '--election-timeout <duration>',
      'how long a Raft node waits for its leader, such as 2s; raise it for slow links (default: 300ms, or more to fit --link-delay)',
      parseElectionTimeout,
    )
    .option(
      '--regions <ids>',
      'with --link-delay: the Raft nodes of each region, such as 1,2/3,4,5 (default: each node is its own region)',
      parseRegions,
    )
    .option(
      '--link-delay <duration>',
      'delay each direction between Raft nodes of different regions, such as 70ms',
      parseLinkDelay,
    )
    .option(
      '--preferred-leaders <ids>',
      'keep the leadership on a fit one of these Raft nodes, such as 3,4,5',
      (text: string, earlier?: number[]) => [...(earlier ?? []), ...parseIds(text)],
    )
    .addOption(stateMachineOption())
    .option('--no-compare-results', 'with --state-machine: turn off the automatic checks of results and state')
    .option(
      '--max-pending-calls <count>',
      'with --state-machine: refuse a command with 429 while this many are unanswered, and likewise a query',
      countUpTo(clientLimits.maxPendingOperations),
    )
    .addOption(outputOption())
    .addOption(
      new Option(
        '--exit-when-unready <duration>',
        'exit with code 1 once /readyz has failed for this long, such as 30s',
      )
        .argParser(parseDuration)
        .conflicts('check'),
    )
    .option('--check', 'run a failover check: kill the Raft leader and any one broker, verify the data, exit')
    .addOption(
      new Option('--engine <engine>', 'where the log is stored; with etcd, Kafka clients cannot connect')
        .choices(['embedded', 'etcd'])
        .default('embedded'),
    );
  addEtcdOptions(addApplicationOptions(command), 'with --engine etcd');
  groupFlags(command, UP_FLAG_GROUPS, 'Options:');
  return command.addHelpText('after', UP_HELP).action((given: ParsedUpOptions) => {
    const hasOwnTimeout = command.getOptionValueSource('timeout') !== 'default';
    const addedMs = hasOwnTimeout ? 0 : START_ROUND_TRIPS * 2 * (given.linkDelay ?? 0);
    const options = { ...given, timeout: given.timeout + addedMs };
    if (options.stateMachine !== undefined) ask(machineRequest(options, options.stateMachine));
    else if (options.compareResults === false) throw usageError('--no-compare-results needs --state-machine.');
    else if (options.maxPendingCalls !== undefined) throw usageError('--max-pending-calls needs --state-machine.');
    else ask(options.engine === 'etcd' ? etcdRequest(options) : embeddedRequest(options));
  });
}

/** Adds the options that describe a cluster. `clusterRequest` reads their values. */
export function addClusterOptions(command: Command, defaults: ClusterDefaults): Command {
  addEmbeddedOptions(addBrokerConfigOptions(addWorkOptions(command, defaults)));
  const hints = 'habits of clients that harm in production, such as acks=1';
  if (defaults.hasAdvice === true) command.option('--no-advice', `do not report ${hints}`);
  else command.option('--advice', `report ${hints}`);
  const defaultValue = defaults.hasFreePorts ? 'any free port' : '127.0.0.1:8081';
  const registry = new Option(
    '--schema-registry [address]',
    `also run a schema registry (default address: ${defaultValue})`,
  );
  const schemas = new Option(
    '--schemas <folder>',
    `run a schema registry with the .avsc, .proto and JSON Schema files of this folder; ${SUBJECT_RULE}`,
  ).implies({ schemaRegistry: true });
  const unchecked = new Option(
    '--no-validate-new-schemas',
    'run a schema registry that accepts what older registries accepted, such as an Avro default of the wrong type',
  ).implies({ schemaRegistry: true });
  command.addOption(registry.argParser(parseListenAddress)).addOption(schemas).addOption(unchecked);
  return addSecurityOptions(command);
}

function addWorkOptions(command: Command, defaults: ClusterDefaults): Command {
  const { brokers, hasSample, hasFreePorts, mayLackBrokers = false } = defaults;
  return command
    .addOption(
      new Option(
        '--brokers <count>',
        `brokers to start${mayLackBrokers ? ', or 0 for only Raft nodes' : ''}; above 9, none runs, and all are only registered in the metadata (default: ${brokers}, or those of the topic file or of --data)`,
      ).argParser(countUpTo(1_000, mayLackBrokers ? 0 : 1)),
    )
    .option('--topics <file>', `file with the topics to create (default: ${hasSample ? 'sample topics' : 'none'})`)
    .addOption(offsetOption('in the topic file'))
    .addOption(
      new Option(
        '--listen <address>',
        `address for HTTP and the console (default: ${hasFreePorts ? 'any free port' : '127.0.0.1:7400'})`,
      ).argParser(parseListenAddress),
    )
    .addOption(
      new Option('--token <token>', 'the token that every HTTP request must send')
        .env('CONCLAVE_TOKEN')
        .argParser(parseToken),
    )
    .option('--read-only', 'refuse all changes over HTTP, and run no timers')
    .addOption(new Option('--log-level <level>', 'log the events of all threads to stderr').choices(LOG_LEVELS))
    .addOption(timeoutOption('for the start, until the cluster is ready'));
}

function addEmbeddedOptions(command: Command): Command {
  return command
    .addOption(new Option('--nodes <count>', 'Raft nodes (default: 3, or those in --data)').argParser(countUpTo(9)))
    .option('--data <folder>', 'keep the cluster in this folder, and continue with the one in it')
    .addOption(
      new Option('--durability <mode>', 'with --data: when a metadata write is safe (default: "fsync")').choices([
        'fsync',
        'os',
      ]),
    )
    .addOption(
      new Option('--wipe <ids>', 'with --data: nodes that start without their stored data')
        .argParser(parseIds)
        .default([], 'none'),
    )
    .option('--strict', 'refuse what Apache Kafka refuses (default: on)')
    .option('--no-strict', 'accept what Apache Kafka refuses, and only report it')
    .option('--eager', "skip waits that only slow a test, such as a closing consumer's last fetch");
}

function embeddedRequest(options: ParsedUpOptions): UpRequest {
  const { nodes = null, output, check = false } = options;
  refuseEtcdFlags(options);
  const ofBrokers = check ? givenFlag(options, BROKER_FLAGS) : undefined;
  if (ofBrokers !== undefined)
    throw usageError(`--check runs brokers with its own settings and ports. Remove ${ofBrokers}.`);
  if (check && options.schemaRegistry !== undefined)
    throw usageError(`--check cannot be combined with ${registryFlag(options)}.`);
  if (check && nodes !== null) checkSurvivors(nodes);
  const runsOnlyNodes = options.brokers === 0;
  if (runsOnlyNodes) refuseBrokerFlags(options, '--brokers 0');
  return { command: 'up', ...clusterRequest(options), output, check, ...(runsOnlyNodes && { runsOnlyNodes }) };
}

function refuseWithoutData({ durability, wipe }: ParsedClusterOptions): void {
  if (durability !== undefined) throw usageError('--durability requires --data.');
  if (wipe.length > 0) throw usageError('--wipe requires --data.');
}

/** Throws a usage `CommandError`. */
export function clusterRequest(options: ParsedClusterOptions): ClusterRequest {
  const { nodes = null, data = null, durability = 'fsync', wipe, schemaRegistry = false, schemas } = options;
  const work = workOf(options);
  if (schemas === '') throw usageError('--schemas needs the path of a folder.');
  if (data === null) refuseWithoutData(options);
  const strict = options.strict !== false;
  const advice = options.advice === true;
  const security = securityFiles(options);
  return {
    ...work,
    nodes,
    data,
    durability,
    wipe,
    ...raftOptionsOf(options),
    strict,
    ...(options.eager === true && { eager: true }),
    advice,
    schemaRegistry,
    security,
    ...(schemas !== undefined && { schemas }),
    ...(options.validateNewSchemas === false && { validateNewSchemas: false }),
  };
}

function raftOptionsOf(
  options: ParsedClusterOptions,
): Pick<NodesRequest, 'electionTimeoutMs' | 'regions' | 'linkDelayMs' | 'preferredLeaders'> {
  const { electionTimeout, regions, linkDelay, preferredLeaders } = options;
  if (regions !== undefined && linkDelay === undefined)
    throw usageError('--regions requires --link-delay, such as --link-delay 70ms.');
  return {
    ...(electionTimeout !== undefined && { electionTimeoutMs: electionTimeout }),
    ...(regions !== undefined && { regions }),
    ...(linkDelay !== undefined && { linkDelayMs: linkDelay }),
    ...(preferredLeaders !== undefined && { preferredLeaders }),
  };
}

function registryFlag({ schemas, validateNewSchemas }: ParsedClusterOptions): string {
  if (validateNewSchemas === false) return '--no-validate-new-schemas';
  return schemas === undefined ? '--schema-registry' : '--schemas';
}

function machineRequest(options: ParsedUpOptions, { href: module }: URL): UpMachineRequest {
  refuseBrokerFlags(options, '--state-machine');
  const ofMetadata = [
    (options.brokers ?? 0) > 0 && '--brokers',
    options.topics !== undefined && '--topics',
    options.brokerOffset !== 0 && '--broker-offset',
    options.check === true && '--check',
    givenFlag(options, ['topic', 'empty']),
  ].find((flag) => typeof flag === 'string');
  if (ofMetadata !== undefined)
    throw usageError(`${ofMetadata} applies to Kafka's metadata, which --state-machine replaces.`);
  if (options.engine === 'etcd') refuseNodeFlags(options);
  else refuseEtcdFlags(options);
  const etcd = options.engine === 'etcd' ? etcdTarget(options) : null;
  return {
    ...clusterRequest(options),
    command: 'up machine',
    output: options.output,
    module,
    etcd,
    compareResults: options.compareResults !== false,
    ...(options.maxPendingCalls !== undefined && { maxPendingCalls: options.maxPendingCalls }),
  };
}

function etcdRequest(options: ParsedUpOptions): UpEtcdRequest {
  refuseNodeFlags(options);
  refuseBrokerFlags(options, '--engine etcd');
  return { command: 'up etcd', ...workOf(options), output: options.output, etcd: etcdTarget(options) };
}

function refuseEtcdFlags(options: ParsedUpOptions): void {
  const foreign = givenEtcdFlag(options);
  if (foreign !== undefined) throw usageError(`${foreign} requires --engine etcd.`);
}

function refuseNodeFlags(options: ParsedUpOptions): void {
  const foreign = EMBEDDED_FLAGS.find((flag) => {
    const given = options[flag];
    return given !== undefined && !(Array.isArray(given) && given.length === 0);
  });
  if (foreign !== undefined) {
    const flag = foreign.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`);
    throw usageError(`--${flag} applies to Raft nodes in this process. Remove either it or --engine etcd.`);
  }
}

/** `cause`: the option because of which no broker runs. */
function refuseBrokerFlags(options: ParsedUpOptions, cause: string): void {
  if (securityFiles(options) !== null) {
    throw usageError(`--tls-cert, --tls-key and --sasl-users apply to brokers, and none runs with ${cause}.`);
  }
  if (options.schemaRegistry !== undefined)
    throw usageError(`${registryFlag(options)} needs brokers, and none runs with ${cause}.`);
  if (options.strict === false) throw usageError(`--no-strict applies to brokers, and none runs with ${cause}.`);
  const check = (['strict', 'eager', 'advice'] as const).find((flag) => options[flag] === true);
  const ofBrokers = check === undefined ? givenFlag(options, BROKER_FLAGS) : `--${check}`;
  if (ofBrokers !== undefined) throw usageError(`${ofBrokers} applies to brokers, and none runs with ${cause}.`);
}

const BROKER_FLAGS = ['config', 'configFromEnv', 'set', 'port', 'firstBrokerId', 'kafkaVersion', 'racks'] as const;
const EMBEDDED_FLAGS = [
  'nodes',
  'data',
  'durability',
  'wipe',
  'check',
  'electionTimeout',
  'regions',
  'linkDelay',
  'preferredLeaders',
] as const;

function workOf(options: ParsedClusterOptions): UpWork {
  checkServing(options);
  const { brokers = null, topics = null, brokerOffset, timeout: timeoutMs } = options;
  const { listen = null, token = null, readOnly = false, logLevel = null } = options;
  return {
    brokers,
    topics,
    kafka: brokerConfigOf(options),
    brokerOffset,
    listen,
    token,
    readOnly,
    logLevel,
    timeoutMs,
    ...applicationOptionsOf(options),
    ...(options.exitWhenUnready !== undefined && { exitWhenUnreadyMs: options.exitWhenUnready }),
  };
}

interface ParsedUpOptions extends ParsedClusterOptions, ParsedEtcdOptions {
  engine: 'embedded' | 'etcd';
  compareResults?: boolean;
  maxPendingCalls?: number;
  output: OutputFormat;
  check?: boolean;
}

/** The options as Commander returns them. */
export interface ParsedClusterOptions
  extends
    Pick<ClusterRequest, 'brokerOffset' | 'wipe'>,
    ParsedSecurityOptions,
    ParsedApplicationOptions,
    BrokerConfigOptions {
  strict?: boolean;
  eager?: boolean;
  schemaRegistry?: true | ListenAddress;
  schemas?: string;
  validateNewSchemas?: boolean;
  advice?: boolean;
  nodes?: number;
  brokers?: number;
  topics?: string;
  data?: string;
  durability?: UpRequest['durability'];
  listen?: ListenAddress;
  readOnly?: boolean;
  logLevel?: LogLevel;
  timeout: number;
  exitWhenUnready?: number;
  electionTimeout?: number;
  regions?: Regions;
  linkDelay?: number;
  preferredLeaders?: number[];
}

/** Throws a usage `CommandError` if killing the leader would leave no majority. */
export function checkSurvivors(nodes: number): void {
  if (nodes >= 3) return;
  throw usageError(`--check needs at least 3 nodes, not ${nodes}, because it writes while the leader is down.`);
}
