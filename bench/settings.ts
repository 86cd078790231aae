/** Parses the arguments of `npm run bench --` and `conclave bench` into settings. It measures nothing. */
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';

export interface Settings {
  /** The benchmarks to run. Null for all, or for all of a quick run. */
  readonly only: readonly string[] | null;
  readonly quick: boolean;
  readonly json: string | null;
  readonly compare: string | null;
  readonly thresholdPercent: number;
  readonly charts: string | null;
  /** Null for the folder that the tests use, where it exists. */
  readonly kafkaJars: string | null;
  /** A built checkout of another commit, whose start is measured too. */
  readonly checkout: string | null;
  /** The most rounds of the loads beside a warm Apache Kafka. */
  readonly warmRounds?: number;
}

/**
 * `worse`: with --compare, a figure got worse by more than the threshold; without it, a goal was missed; or a question
 * failed.
 */
export const ExitCode = { ok: 0, worse: 1, usage: 2 } as const;

/** A wrong command line or file. Its message is one line. */
export class UsageError extends Error {}

const defaultThresholdPercent = 20;

const INTRODUCTION = `Measure the operations of the store, or your own load:
  $ conclave bench ops                  every operation, within two minutes
  $ conclave bench ops --only mix       a mix of writes, in half a minute
  $ conclave bench ./load.mjs           the operation that your module exports
  $ conclave bench ops --help           the options of both, such as --nodes

Without ops or a module, it runs Conclave's own suite. The rest of this help is
about that suite, whose benchmarks are called questions.`;

const help = (questions: readonly string[]): string => `
Questions:
  ${questions.join(', ')}

Examples:
  $ conclave bench --quick                          only the figures with a goal, in several minutes
  $ conclave bench --json before.json               everything, in over 20 minutes; 30 more with Apache Kafka
  $ conclave bench --compare before.json            what has changed since
  $ conclave bench --only clients,failover          only these questions
  $ conclave bench --only kafka-warm                only the comparison with a warm Apache Kafka, in about ten minutes
  $ conclave bench --charts charts                  also draws SVG charts

Each figure and what it is compared with are measured in turns, so that a busy machine slows both.
Programs to compare with (etcd, Go) are used where they are installed.
A goal is a regression limit, with a margin below what Conclave reaches on an idle machine.

Exit codes:
  0    done: without --compare every goal is reached
  1    with --compare: a figure is worse beyond the threshold and the spread of its repeats;
       without: a goal is missed; or a question ended in an error
  2    wrong command line, or a file that cannot be read or written`;

/** Prints the help and returns undefined when help is asked for. Throws a `UsageError`. */
export function parseSettings(
  words: readonly string[],
  questions: readonly string[],
  print: (text: string) => void,
): Settings | undefined {
  const command = new Command('conclave bench')
    .usage('ops [options]\n       conclave bench ./load.mjs [options]\n       conclave bench [options]')
    .description(INTRODUCTION)
    .optionsGroup('Options of the suite:')
    .option('--quick', 'measure only figures with a goal, for a shorter time', false)
    .addOption(
      new Option('--only <questions>', 'these questions, comma-separated').argParser(listOf(questions, 'a question')),
    )
    .option('--json <file>', 'write all figures, with machine and settings, to this file')
    .option('--compare <file>', 'print what has changed since the run that wrote this file')
    .addOption(
      new Option('--threshold <percent>', 'how much worse than the file a figure may be')
        .argParser(parsePercent)
        .default(defaultThresholdPercent),
    )
    .option('--charts <folder>', 'draw SVG charts into this folder')
    .option('--kafka-jars <folder>', 'the jars of Apache Kafka, for the questions that compare with it')
    .option('--checkout <folder>', "a built checkout of another commit, for 'kafka-start' to compare with")
    .option(
      '--warm-rounds <count>',
      "end 'kafka-warm' and 'kafka-produce' after this many rounds, instead of at most 12",
      parseRounds,
    )
    .addHelpText('after', help(questions));
  const options = parseCommand(command, words, print)?.opts<ParsedOptions>();
  if (options === undefined) return undefined;
  const { threshold, ...given } = options;
  if (given.compare === undefined && command.getOptionValueSource('threshold') === 'cli')
    throw new UsageError('--threshold has no effect without --compare.');
  const absent = { only: null, json: null, compare: null, charts: null, kafkaJars: null, checkout: null };
  return { ...absent, ...given, thresholdPercent: threshold };
}

/** Prints the help and returns undefined when help is asked for. Throws a `UsageError`. */
export function parseCommand(
  command: Command,
  words: readonly string[],
  print: (text: string) => void,
): Command | undefined {
  command.exitOverride().configureOutput({ writeOut: print, writeErr: () => undefined });
  try {
    command.parse(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return undefined;
    throw new UsageError(error.message.replace(/^error: /, '').replace(/\s*\n\s*/g, ' '));
  }
  return command;
}

interface ParsedOptions {
  readonly quick: boolean;
  readonly threshold: number;
  readonly only?: string[];
  readonly json?: string;
  readonly compare?: string;
  readonly charts?: string;
  readonly kafkaJars?: string;
  readonly checkout?: string;
  readonly warmRounds?: number;
}

/** `kind`: what one of the `known` names is, with its article. */
export function listOf(known: readonly string[], kind: string): (text: string, before?: readonly string[]) => string[] {
  return (text, before = []) => {
    const names = text.split(',').map((name) => name.trim());
    const unknown = names.find((name) => !known.includes(name));
    if (unknown === undefined) return [...before, ...names];
    throw new InvalidArgumentError(`'${unknown}' is not ${kind}; choose from ${known.join(', ')}.`);
  };
}

function parseRounds(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a number of rounds, such as 8.');
}

export function parsePercent(text: string): number {
  const percent = /^\d+(\.\d+)?$/.test(text) ? Number(text) : NaN;
  if (percent >= 0) return percent;
  throw new InvalidArgumentError('It must be a number of percent, such as 20.');
}
