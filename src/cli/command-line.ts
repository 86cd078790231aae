/**
 * The commands that the command line accepts. Turns words into a `Request`, and starts nothing. A mistake causes one
 * line that suggests the nearest option.
 */

import { Command, CommanderError } from 'commander';
import { brokerCommands } from './remote/broker-commands.ts';
import { callCommand } from './remote/call-command.ts';
import { callFaultCommands } from './remote/call-fault-commands.ts';
import { actorsCommand } from './remote/actors-command.ts';
import { clusterCommands } from './remote/cluster-commands.ts';
import { completionCommand, type CompletionRequest } from './completion.ts';
import { detachableUpCommand, downCommand, type DetachRequest, type DownRequest } from './up/detach-command.ts';
import { drillCommand, type DrillRequest } from './run/drill-command.ts';
import { oneLine } from '../base/text/printable.ts';
import { usageError } from './errors.ts';
import { fileCommands } from './data/file-commands.ts';
import { folderCommands } from './data/folder-commands.ts';
import type { OfflineRequest } from './data/offline.ts';
import { snapshotCommand } from './data/snapshot-command.ts';
import { verifyCommand } from './data/verify-command.ts';
import { groupCommands } from './remote/group-commands.ts';
import { findUsageHints } from './usage-hints.ts';
import { helperCommands } from './remote/helper-commands.ts';
import { launchCommand, type LaunchRequest } from './launch/launch-command.ts';
import { linkCommands } from './remote/link-commands.ts';
import { migrateCommand } from './data/migrate-command.ts';
import { nodeCommands } from './remote/node-commands.ts';
import { expandHome } from './options.ts';
import { repeatable } from './remote/verbs.ts';
import { partitionCommands } from './remote/partition-commands.ts';
import { runCommand, type RunRequest } from './run/run-command.ts';
import { schemaCommands } from './remote/schema-commands.ts';
import { topicCommands } from './remote/topic-commands.ts';
import type { AnyUpRequest } from './up/up-command.ts';
import { upgradeCommand } from './data/upgrade-command.ts';
import { remoteRequest, type AskRemote, type RemoteRequest } from './remote/verbs.ts';
import { packageVersion } from '../base/versions/package-version.ts';
import { asSentence, capitalized } from '../base/text/words.ts';

export type Request =
  | AnyUpRequest
  | DetachRequest
  | DownRequest
  | RunRequest
  | DrillRequest
  | LaunchRequest
  | RemoteRequest
  | OfflineRequest
  | ProgramRequest
  | CompletionRequest;

/** Separate programs with their own flags. */
export interface ProgramRequest {
  command: 'bench' | 'simulate';
  flags: string[];
}

interface Output {
  stdout: (text: string) => void;
  columns: number;
}

const USES = `Conclave is a Raft cluster of actors in one Node.js process, for Kafka's
metadata and brokers or your own state machine. It has three uses:

  Run a cluster          conclave up --nodes 3 --brokers 0
  Benchmark it           conclave bench ops
  Embed it in a test     import { testStore } from 'conclave/uvu'
`;

const OTHER_COMMANDS = 'Other commands:';

const EXAMPLES = `
Examples:
  $ conclave up --state-machine bank.ts
                                    run your own state machine
  $ conclave call deposit ann 5     call it, from a second terminal
  $ conclave run -- pytest          run your tests with a cluster of their own
  $ conclave drill -- pytest        find the faults of Kafka that break a test
  $ conclave up                     start brokers, and print bootstrap.servers
  $ conclave topic create orders --replication-factor 3
                                    create a topic, from a second terminal
  $ conclave broker kill 1          see how your service handles a failover
  $ conclave group list             show the lag of its consumers`;

/** Returns undefined if help or the version was requested, which it prints. Throws a usage `CommandError`. */
export function parseCommandLine(words: readonly string[], output: Output): Request | undefined {
  if (words.length === 0) throw usageError('A command is missing. Try: conclave up');
  let request: Request | undefined;
  const program = new Command('conclave')
    .addHelpText('before', USES)
    .addHelpText('after', EXAMPLES)
    .version(packageVersion(), '-V, --version');
  const ask = (parsed: Request): void => {
    request = parsed;
  };
  const runners = [runCommand(ask), drillCommand(ask)];
  const askRemote: AskRemote = (options, work) => ask(remoteRequest(options, work));
  const groups = {
    'Run and measure a cluster:': [detachableUpCommand(ask), downCommand(ask), ...programCommands(ask)],
    'Use any running cluster:': [
      clusterCommands,
      actorsCommand,
      callCommand,
      nodeCommands,
      linkCommands,
      callFaultCommands,
    ].flatMap((create) => create(askRemote)),
    'Back up, check and move its data:': [
      snapshotCommand(ask),
      verifyCommand(ask),
      ...folderCommands(ask),
      migrateCommand(ask),
      upgradeCommand(ask),
    ],
    'Test with Kafka brokers:': [...runners, launchCommand(ask), ...helperCommands(askRemote)],
    "Manage Kafka's metadata and messages:": [
      ...[topicCommands, partitionCommands, brokerCommands, groupCommands, schemaCommands].map((create) =>
        create(askRemote),
      ),
      ...fileCommands(ask),
    ],
    [OTHER_COMMANDS]: [completionCommand(ask)],
  };
  program.commandsGroup(OTHER_COMMANDS).helpCommand(true);
  for (const [heading, commands] of Object.entries(groups)) {
    for (const command of commands) program.addCommand(command.helpGroup(heading));
  }
  // Even without "--", all options after the user's command belong to that command, including --version.
  for (const runner of runners.filter((each) => each.name() === words[0])) {
    program.enablePositionalOptions();
    runner.passThroughOptions();
  }
  if (isCall(words)) program.enablePositionalOptions();
  for (const command of withSubcommands(program)) configure(command, output);
  try {
    program.parse(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return undefined; // help or version was requested
    if (error.code === 'commander.help')
      throw usageError(`"${words.join(' ')}" needs a subcommand. Use --help to list them.`);
    throw usageError(explain(error, program, words));
  }
  return request;
}

/** An argument of a call, such as the id -Vq81x, must not be taken for --version. */
function isCall([command, next]: readonly string[]): boolean {
  return command === 'call' && next !== '-V' && next !== '--version';
}

function explain({ code, message }: CommanderError, program: Command, words: readonly string[]): string {
  const problem = capitalized(message.replace(/^error: /, ''));
  const advice = findUsageHints(program, words);
  // Drop Commander's second line, which suggests a similar name: the advice for another tool's option is the better
  // guess.
  if (advice.length > 0) return oneLine([problem.replace(/\.?(\n.*)?$/s, ''), ...advice].join('. '));
  // Commander ends a suggestion with "?)", which needs no period.
  const sentence = oneLine(problem.endsWith('?)') ? problem : asSentence(problem));
  if (isCall(words) && code === 'commander.unknownOption')
    return `${sentence} If it is an argument, put -- before it, and all options before that.`;
  if (!isTooSoon(program, words[0])) return sentence;
  return `${sentence} It must follow the command: conclave COMMAND ${words[0]} …`;
}

function configure(command: Command, output: Output): void {
  for (const option of command.options) if (/<(?:file|folder)>$/.test(option.flags)) option.argParser(expandHome);
  // Expand `~` in paths, which Windows shells leave to the program.
  for (const argument of command.registeredArguments.filter((each) => /^(?:file|folder)$/.test(each.name()))) {
    if (argument.variadic) argument.argParser(repeatable(expandHome));
    else argument.argParser(expandHome);
  }
  command.exitOverride().configureOutput({
    writeOut: output.stdout,
    writeErr: () => undefined, // the caller prints the thrown error
    getOutHelpWidth: () => output.columns,
  });
}

/** Whether the word is an option of some command that was written before that command. */
function isTooSoon(program: Command, word: string | undefined): boolean {
  const name = word?.replace(/=.*/, '');
  return withSubcommands(program).some(({ options }) =>
    options.some(({ short, long }) => [short, long].includes(name)),
  );
}

function withSubcommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(withSubcommands)];
}

function programCommands(ask: (request: ProgramRequest) => void): Command[] {
  const programs = {
    bench: 'measure operations a second (bench ops), your own load, or the whole suite',
    simulate: 'run many clusters under faults in simulated time, or replay one',
  };
  return (['bench', 'simulate'] as const).map((command) =>
    new Command(command)
      .usage('[flags]')
      .argument('[flags...]')
      .description(`${programs[command]}; conclave ${command} --help lists the flags`)
      .allowUnknownOption()
      .helpOption(false)
      .action((flags: string[]) => ask({ command, flags })),
  );
}
