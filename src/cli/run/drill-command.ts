/** `conclave drill`: its options and its help. Turns words into a request. */

import { Option, type Command } from 'commander';
import type { GivenOptions } from '../../drill/options.ts';
import { usageError } from '../errors.ts';
import { groupFlags } from '../help-groups.ts';
import { countUpTo, outputOption, parseDuration, type OutputFormat } from '../options.ts';
import { commandWithCluster, testCommandOf, type ParsedRunOptions, type TestCommand } from './run-command.ts';
import { repeatable } from '../remote/verbs.ts';

export interface DrillRequest extends TestCommand {
  command: 'drill';
  options: Omit<GivenOptions, 'signal' | 'onProgress' | 'known'>;
  /** The file of known failures. */
  known: { path: string; isUpdated: boolean } | null;
  /** The folder for the results. */
  report: string | null;
  output: OutputFormat;
  /** The options as they were typed, as far as a replay needs them. */
  kept: readonly string[];
}

interface ParsedDrillOptions
  extends
    ParsedRunOptions,
    Pick<GivenOptions, 'client' | 'only' | 'skip' | 'all' | 'eachTest' | 'plan' | 'jobs' | 'shard' | 'failOn'> {
  outage?: number;
  budget?: number;
  known?: string;
  updateKnown?: boolean;
  report?: string;
  output: OutputFormat;
}

/**
 * Options that are left out of replay commands: a replay names its own place and shows its failure, and a report must
 * not contain the token.
 */
const NOT_KEPT = [
  'client',
  'only',
  'skip',
  'all',
  'each-test',
  'plan',
  'budget',
  'jobs',
  'shard',
  'fail-on',
  'known',
  'update-known',
  'report',
  'output',
  'token',
];
/** Options that are refused, because a drill empties its cluster for each run. */
const OF_FOLDERS = ['data', 'durability', 'wipe'];
const START_TIMEOUT_MS = 60_000;
/** The headings of the help. All other options describe the cluster. */
const HELP_GROUPS = {
  'Choose the faults:': ['client', 'only', 'skip', 'all', 'each-test', 'outage', 'plan'],
  'Start the service and the test:': ['service', 'ready', 'env'],
  'Limit the time:': ['timeout', 'budget', 'jobs', 'shard'],
  'Decide and report:': ['fail-on', 'known', 'update-known', 'report', 'output'],
  'Create topics:': ['topic', 'topics', 'broker-offset', 'empty'],
  'Run a schema registry:': ['schema-registry', 'schemas', 'no-validate-new-schemas'],
  'Secure the cluster:': ['tls-cert', 'tls-key', 'sasl-users', 'sasl-mechanisms', 'super-users', 'token', 'read-only'],
};

const DRILL_HELP = `
Examples:
  $ conclave drill -- pytest tests/test_billing.py
  $ conclave drill --client billing --skip outage -- npm test
  $ conclave drill --service 'python billing.py' -- pytest
  $ conclave drill --only ack-lost:billing:bills -- npm test

The gate for CI, with a test that checks that all results arrive and tolerates duplicates:
  $ conclave drill --all --service 'python billing.py' --known drill.txt -- pytest

Faults:
  ack-lost             a write takes effect, and its acknowledgement is lost
  write-refused        one write gets a retriable error, and later ones pass
  leader-moved         a partition changes its leader just before a write
  leader-lost          a leader takes a write that no follower gets, and dies
  outage               all writes to a topic fail for some seconds
  evicted              a member is removed from its group just before its commit
  rebalance            the group rebalances between two messages
  coordinator-moved    the coordinator of a group moves just before a commit
  tombstone            a compacted input topic gets a key without a value
  end-txn-lost         a transaction is committed, and the response is lost
  transaction-expired  a transaction expires just before its commit
  acceptance-lost      the connection of a share consumer closes before it accepts
  lock-expired         the locks of a share consumer expire just before it accepts
  write-denied         a write gets an error that is not retried (with --all)
  offset-expired       retention passes the committed offset of a group (with --all)
  unreadable           an input topic gets messages that cannot be decoded (with --all)
  registry-outage      the schema registry fails at a consumer's first lookup (with --all)

Faults of the --service, which the drill starts for each run. Only its clients are disturbed.
  service-killed-after-delivery  kill -9 and a restart, after messages have arrived
  service-killed-before-commit   the same between a write and the commit
  service-killed-after-commit    the same just after a commit
  service-killed-before-acceptance  the same in a share group
  service-stopped                SIGTERM in the middle of a batch, and a restart
  service-doubled                a second instance joins during the work
  service-frozen                 it stands still until another has its partitions, and goes on
  service-killed-before-write    kill -9 at a write, which is lost; needs no group (with --all)
  service-killed-after-write     the same between a write and its response (with --all)
  service-stopped-at-write       SIGTERM during a write, and a restart (with --all)
The name service-killed stands for all kills.

The command must pass without faults. It finds the brokers as with conclave run, and runs
once for each place, which --plan lists. Only Kafka is reset between runs.
A passed drill proves nothing beyond its faults.

--fail-on harm passes a failed test if the topics differ only by duplicates or a delay. Brokers
cannot see a database, a call of another system or a dead thread, so it can pass a lost row or
a double payment. It passes nothing if the service writes no topic, or the run had to be ended.

Exit codes:
  0  no failure counts
  1  a fault broke the test, or lost a message
  2  wrong command line
  3  no fault ran its course, or the drill could not be run, as with 124, 126 and 127`;

function ownOptions(): Option[] {
  const repeated = repeatable((text) => text);
  return [
    new Option('--client <id>', 'disturb only this client; * stands for any text; may be repeated').argParser(repeated),
    new Option('--only <fault>', 'inject only this fault, or an id from a report; may be repeated').argParser(repeated),
    new Option('--skip <fault>', 'leave out this fault, or an id from a report; may be repeated').argParser(repeated),
    new Option('--all', 'also the optional faults, and each fault at a middle and at the last message'),
    new Option('--each-test', 'place each fault in each test that a launcher marks, and not only in the first'),
    new Option('--outage <duration>', 'how long writes fail in the fault outage (default: 4s)').argParser(
      parseDuration,
    ),
    new Option('--plan', 'only list the places, with an estimate of their time'),
    new Option(
      '--budget <duration>',
      'time for the runs with faults; crashes come first, then each kind of fault once',
    ).argParser(parseDuration),
    new Option('--jobs <count>', 'places to try side by side, each on its own cluster (default: 1)').argParser(
      countUpTo(32),
    ),
    new Option('--shard <index/count>', 'try only this part of the plan, such as 2/4'),
    new Option(
      '--fail-on <what>',
      'harm: duplicates and delays in topics pass; it cannot see a database (default: any)',
    ).choices(['any', 'harm']),
    new Option('--known <file>', 'the failures in this file do not fail the drill'),
    new Option('--update-known', 'write the failures of this drill to the file of --known'),
    new Option('--report <folder>', 'keep the output of each run, JSON, JUnit XML and a trace of each failure'),
    outputOption(),
  ];
}

export function drillCommand(ask: (request: DrillRequest) => void): Command {
  const command = commandWithCluster('drill', ownOptions())
    .description('run a passing test again under each fault of Kafka, and report which ones break it')
    .option('--no-eager', 'let clients wait as long as Apache Kafka does');
  groupFlags(command, HELP_GROUPS, 'Configure the cluster:');
  const kept: string[] = [];
  for (const option of command.options) {
    const name = option.name();
    if (OF_FOLDERS.includes(name) || name === 'eager') option.hideHelp();
    if (name === 'nodes') option.description = 'Raft nodes (default: 1)';
    if (name === 'timeout') {
      option.description = 'for one run of the test: seconds, or 500ms, 30s, 2m';
      option.defaultValueDescription = 'until its clients make no progress for 10s';
    }
    if (NOT_KEPT.includes(name)) continue;
    command.on(`option:${name}`, (value?: string | null) =>
      kept.push(`--${name}`, ...(typeof value === 'string' ? [value] : [])),
    );
  }
  return command.addHelpText('after', DRILL_HELP).action((words: string[], options: ParsedDrillOptions) => {
    const isTyped = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
    const ofFolder = OF_FOLDERS.find(isTyped);
    if (ofFolder !== undefined) throw usageError(`A drill empties its cluster for each run. Remove --${ofFolder}.`);
    const { timeout, output, report = null } = options;
    const test = testCommandOf('drill', words, {
      nodes: 1,
      eager: true,
      ...options,
      timeout: Math.max(timeout, START_TIMEOUT_MS),
    });
    const drillOptions = { ...drillOptionsOf(options), ...(isTyped('timeout') && { timeoutMs: timeout }) };
    ask({ command: 'drill', ...test, options: drillOptions, known: knownOf(options), report, output, kept });
  });
}

function drillOptionsOf(options: ParsedDrillOptions): DrillRequest['options'] {
  const { client, only, skip, all, eachTest, plan, jobs, shard, failOn, outage: outageMs, budget: budgetMs } = options;
  const ports = [
    options.port,
    options.listen?.port,
    options.schemaRegistry === true ? 0 : options.schemaRegistry?.port,
  ];
  if ((jobs ?? 1) > 1 && ports.some(Boolean))
    throw usageError('The clusters of --jobs cannot share a port. Remove either --jobs or the fixed port.');
  const given = Object.entries({ client, only, skip, all, eachTest, plan, jobs, shard, failOn, outageMs, budgetMs });
  return Object.fromEntries(given.filter(([, value]) => value !== undefined));
}

function knownOf({ known, updateKnown = false, plan = false }: ParsedDrillOptions): DrillRequest['known'] {
  if (updateKnown && (known === undefined || plan))
    throw usageError('--update-known requires --known FILE, and cannot be combined with --plan.');
  return known === undefined ? null : { path: known, isUpdated: updateKnown };
}
