/** `conclave launch`: its options and its help. Turns words into a request. */

import { resolve } from 'node:path';
import { Command, CommanderError } from 'commander';
import { must } from '../../base/errors/assert.ts';
import type { TestOptions } from '../../index.ts';
import { unknownName } from '../../base/input/known-names.ts';
import { isObject } from '../../base/input/objects.ts';
import { usageError } from '../errors.ts';
import { countUpTo } from '../options.ts';
import {
  commitsOption,
  keptTopicOption,
  quietOption,
  testFlagsOf,
  testOptionsIn,
  type ParsedTestOptions,
} from '../remote/test-options.ts';
import { repeatable } from '../remote/verbs.ts';
import { parseSetting } from '../up/broker-config-options.ts';
import {
  addClusterOptions,
  clusterRequest,
  type ClusterDefaults,
  type ClusterRequest,
  type ParsedClusterOptions,
} from '../up/up-command.ts';
import { defaultsOfImage, isBeforeKafka4 } from './image-defaults.ts';
import { capitalized } from '../../base/text/words.ts';

export interface LaunchRequest {
  command: 'launch';
  /** The options for starting a new cluster. */
  cluster: ClusterRequest;
  /** What a borrowed cluster must provide. Its `testOptions` apply to a new cluster too. */
  wanted: ClusterRequirements;
  /** The flags that work only with a new cluster, not with a borrowed one. */
  ownFlags: string[];
  /** Whether the options are still to be read from stdin, and will replace the other fields. */
  isFromStdin: boolean;
}

/** What a launcher passes on from its user, as JSON. */
export interface LaunchOptions extends TestOptions {
  brokers?: number;
  nodes?: number;
  strict?: boolean;
  schemaRegistry?: boolean;
  schemas?: string;
  topics?: readonly string[];
  settings?: Readonly<Record<string, string | number | boolean>>;
  arguments?: readonly string[];
  /** The call that the launcher makes before each test. It does not affect how the cluster starts. */
  betweenTests?: 'reset' | 'clear';
  /** The folder into which the launcher writes the trace of a failed test. */
  traces?: string;
}

/** The options that a test has set explicitly, without defaults. */
export interface ClusterRequirements {
  brokers?: number | undefined;
  strict?: boolean | undefined;
  schemaRegistry?: boolean;
  /** The absolute path of the folder. */
  schemas?: string;
  /** Topics in the form that `--topic` takes. */
  topics?: readonly string[];
  settings?: Readonly<Record<string, string>>;
  partitions?: number;
  validateNewSchemas?: false;
  testOptions?: TestOptions;
}

interface ParsedLaunchOptions extends ParsedClusterOptions, ParsedTestOptions {
  fromStdin?: boolean;
  prefer?: (readonly [name: string, value: string])[];
  like?: string;
  partitions?: number;
}

/** The variable that `run` and `drill` set to the URL of their cluster, which launchers may reset. */
export const GIVEN_VARIABLE = 'CONCLAVE_TEST_CLUSTER';
export const LAUNCH_DEFAULTS: ClusterDefaults = {
  brokers: 3,
  hasSample: false,
  hasFreePorts: true,
  mayLackBrokers: true,
};

/** Flags that are refused, because a launcher empties its cluster. */
const REFUSED = ['data', 'durability', 'wipe', 'read-only'];
/**
 * Flags that also work with a borrowed cluster: it applies them or is checked against them, or tests cannot see their
 * effect.
 */
const FOR_ANY = [
  'brokers',
  'strict',
  'no-strict',
  'eager',
  'no-eager',
  'schema-registry',
  'schemas',
  'topic',
  'set',
  'prefer',
  'like',
  'partitions',
  'no-validate-new-schemas',
  'quiet-for',
  'kept-topic',
  'wait-for-commits',
  'empty',
  'timeout',
  'log-level',
];

const LAUNCH_HELP = `
The launchers for Python, the JVM and Go run this command. It prints the addresses as one
line of JSON, and ends the cluster when stdin closes. The brokers are strict and eager by default.
Under conclave run or drill, it borrows the cluster that they give.

With --from-stdin, it reads one line: {"options": {…}, "port": PORT, "secret": "TEXT"}. It then
sends the secret and the addresses to that port of 127.0.0.1, instead of printing them.`;

export function launchCommand(ask: (request: LaunchRequest) => void): Command {
  const command = addClusterOptions(new Command('launch'), LAUNCH_DEFAULTS)
    .description('start a cluster for the tests of the parent process, and end it with them')
    .option('--from-stdin', "read a launcher's options from stdin, and answer on its port")
    .option('--no-eager', 'let clients wait as long as Apache Kafka does')
    .option('--prefer <name=value>', 'a setting that a given cluster need not have', repeatable(parseSetting))
    .option('--like <image>', 'for a cluster of its own: the defaults of a test container with this image')
    .option('--partitions <count>', 'of topics that name no number, also on a given cluster', countUpTo(10_000))
    .addOption(quietOption())
    .addOption(keptTopicOption())
    .addOption(commitsOption())
    .addHelpText('after', LAUNCH_HELP);
  const typed: string[] = [];
  const topics: string[] = [];
  command.on('option:topic', (text: string) => topics.push(text));
  for (const option of command.options) {
    const name = option.name();
    command.on(`option:${name}`, () => typed.push(name));
    if (name === 'nodes') option.description = 'Raft nodes (default: 1)';
    if (REFUSED.includes(name)) option.hideHelp();
  }
  return command.action((options: ParsedLaunchOptions) => {
    const isFromStdin = options.fromStdin === true;
    if (isFromStdin && typed.length > 1) throw usageError('--from-stdin cannot be combined with other flags.');
    const refused = typed.find((name) => REFUSED.includes(name));
    if (refused !== undefined) throw usageError(`A launcher empties its cluster for each test. Remove --${refused}.`);
    const { brokers, strict, schemaRegistry, schemas } = options;
    const { kafka, ...wantedSettings } = settingsIn(options);
    const testOptions = testOptionsIn(options);
    ask({
      command: 'launch',
      cluster: clusterRequest({ nodes: 1, eager: true, ...options, ...kafka }),
      wanted: {
        brokers,
        strict,
        schemaRegistry: schemaRegistry !== undefined,
        ...(schemas !== undefined && { schemas: resolve(schemas) }),
        topics,
        ...wantedSettings,
        ...(options.validateNewSchemas === false && { validateNewSchemas: false }),
        ...(Object.keys(testOptions).length > 0 && { testOptions }),
      },
      ownFlags: typed.filter((name) => !FOR_ANY.includes(name)).map((name) => `--${name}`),
      isFromStdin,
    });
  });
}

/**
 * Reads a launcher's settings. In the result, `kafka` applies only to a new cluster; the other fields are also required
 * of a borrowed cluster.
 */
function settingsIn({ like, partitions, set = [], prefer = [] }: ParsedLaunchOptions): Pick<
  ClusterRequirements,
  'settings' | 'partitions'
> & {
  kafka: Partial<ParsedClusterOptions>;
} {
  const settings = Object.fromEntries(set);
  const hasPartitions = partitions !== undefined && !Object.hasOwn(settings, 'num.partitions');
  const preferred = prefer.filter(([name]) => !Object.hasOwn(settings, name));
  if (hasPartitions) preferred.push(['num.partitions', String(partitions)]);
  const ofImage = like === undefined ? {} : { ofImage: defaultsOfImage(like), isOldImage: isBeforeKafka4(like) };
  const kafka = { set: [...preferred, ...set], ...ofImage };
  return { kafka, settings, ...(hasPartitions && { partitions }) };
}

/** Builds the request for a launcher that starts its cluster in-process. Throws a usage `CommandError`. */
export function requestFor(options: LaunchOptions): LaunchRequest {
  let request: LaunchRequest | undefined;
  const command = launchCommand((parsed) => (request = parsed));
  command.exitOverride().configureOutput({ writeErr: () => undefined });
  try {
    command.parse(flagsOf(options), { from: 'user' });
  } catch (error) {
    throw error instanceof CommanderError ? usageError(capitalized(error.message.replace(/^error: /, ''))) : error;
  }
  return must(request, 'the options were read');
}

/** Throws a usage `CommandError` for a wrong option. */
export function flagsOf(options: object): string[] {
  const {
    brokers,
    nodes,
    strict,
    schemaRegistry,
    schemas,
    topics = [],
    settings = {},
    arguments: words = [],
    ...others
  } = readLaunchOptions(options);
  return [
    ...(brokers === undefined ? [] : [`--brokers=${brokers}`]),
    ...(nodes === undefined ? [] : [`--nodes=${nodes}`]),
    ...(strict === undefined ? [] : [strict ? '--strict' : '--no-strict']),
    ...(schemaRegistry === true ? ['--schema-registry'] : []),
    ...(schemas === undefined ? [] : [`--schemas=${schemas}`]),
    ...topics.map((topic) => `--topic=${topic}`),
    ...Object.entries(settings).map(([name, value]) => `--set=${name}=${String(value)}`),
    ...testFlagsOf(others),
    ...words,
  ];
}

const isFlag = (value: unknown): boolean => typeof value === 'boolean';
const isTexts = (value: unknown): boolean => Array.isArray(value) && value.every((each) => typeof each === 'string');
const FORMS: Readonly<Record<keyof LaunchOptions, readonly [string, (value: unknown) => boolean]>> = {
  brokers: ['a number', Number.isInteger],
  nodes: ['a number', Number.isInteger],
  strict: ['true or false', isFlag],
  schemaRegistry: ['true or false', isFlag],
  schemas: ['the path of a folder', (value) => typeof value === 'string'],
  topics: ['a list of strings', isTexts],
  settings: ['a map from names to values', isObject],
  arguments: ['a list of strings', isTexts],
  betweenTests: ['reset or clear', (value) => value === 'reset' || value === 'clear'],
  traces: ['the path of a folder', (value) => typeof value === 'string'],
  quietMs: ['a non-negative integer number of milliseconds', (value) => Number.isInteger(value) && Number(value) >= 0],
  keptTopics: ['a list of strings', isTexts],
  waitForCommits: ['a list of group ids, or of "*" for all connected groups', isTexts],
};

function readLaunchOptions(given: object): LaunchOptions {
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined) continue;
    if (!Object.hasOwn(FORMS, name)) throw usageError(unknownName(name, Object.keys(FORMS), 'option'));
    const [form, fits] = FORMS[name as keyof LaunchOptions];
    if (!fits(value)) throw usageError(`Option "${name}" must be ${form}.`);
  }
  return given;
}
