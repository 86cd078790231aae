/** `conclave drill`: its options and its help. Turns words into a request. */

import { Option, type Command } from 'commander';
import { usageError } from '../errors.js';
import { outputOption, parseDuration, type OutputFormat } from '../options.js';
import { commandWithCluster, testCommandOf, type ParsedRunOptions, type TestCommand } from './run-command.js';
import { repeatable } from '../remote/verbs.js';

export interface DrillRequest extends TestCommand {
  command: 'drill';
  options: { client: string[]; only: string[]; skip: string[]; timeoutMs?: number; outageMs?: number };
  output: OutputFormat;
  /** The options as they were typed, as far as a replay needs them. */
  kept: readonly string[];
}

interface ParsedDrillOptions extends ParsedRunOptions {
  client?: string[];
  only?: string[];
  skip?: string[];
  outage?: number;
  output: OutputFormat;
}

/** A replay names its place itself, and a report must not contain the token. */
const NOT_KEPT = ['client', 'only', 'skip', 'output', 'token'];
/** A drill empties its cluster for each run. */
const OF_FOLDERS = ['data', 'durability', 'wipe'];
const START_TIMEOUT_MS = 60_000;

const DRILL_HELP = `
Examples:
  $ conclave drill -- pytest tests/test_billing.py
  $ conclave drill --client billing --skip outage -- npm test
  $ conclave drill --only ack-lost:billing:bills -- npm test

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
  write-denied         a write gets an error that is not retried (only with --only)

The command must pass without faults. It finds the brokers as with conclave run, and runs
some twenty times, so drill one test and not a suite. Only Kafka is reset between runs.
A passed drill proves nothing beyond its faults.

Exit codes:
  0  no fault broke the test    2  wrong command line
  1  a fault broke it           3  the drill could not be run, as with 124, 126 and 127`;

export function drillCommand(ask: (request: DrillRequest) => void): Command {
  const repeated = repeatable((text) => text);
  const command = commandWithCluster('drill', [
    new Option('--client <id>', 'disturb only this client; * stands for any text; may be repeated').argParser(repeated),
    new Option('--only <fault>', 'inject only this fault, or an id from a report; may be repeated').argParser(repeated),
    new Option('--skip <fault>', 'leave out this fault, or an id from a report; may be repeated').argParser(repeated),
    new Option('--outage <duration>', 'how long writes fail in the fault outage (default: 4s)').argParser(
      parseDuration,
    ),
    outputOption(),
  ]).description('run a passing test again under each fault of Kafka, and report which ones break it');
  const kept: string[] = [];
  for (const option of command.options) {
    const name = option.name();
    if (OF_FOLDERS.includes(name)) option.hideHelp();
    if (name === 'nodes') option.description = 'Raft nodes (default: 1)';
    if (name === 'timeout') {
      option.description = 'for one run of the test: seconds, or 500ms, 30s, 2m';
      option.defaultValueDescription = 'until its clients make no progress for 10s';
    }
    if (NOT_KEPT.includes(name)) continue;
    command.on(`option:${name}`, (value?: string) => kept.push(`--${name}`, ...(value === undefined ? [] : [value])));
  }
  return command.addHelpText('after', DRILL_HELP).action((words: string[], options: ParsedDrillOptions) => {
    const isTyped = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
    const ofFolder = OF_FOLDERS.find(isTyped);
    if (ofFolder !== undefined) throw usageError(`a drill empties its cluster for each run: remove --${ofFolder}`);
    const { client = [], only = [], skip = [], outage, timeout, output } = options;
    const drillOptions = {
      ...{ client, only, skip },
      ...(isTyped('timeout') && { timeoutMs: timeout }),
      ...(outage !== undefined && { outageMs: outage }),
    };
    const test = testCommandOf('drill', words, { nodes: 1, ...options, timeout: Math.max(timeout, START_TIMEOUT_MS) });
    ask({ command: 'drill', ...test, options: drillOptions, output, kept });
  });
}
