/** `conclave run`: its options and its help. Turns words into a request. */

import { Command, Option } from 'commander';
import { parseVariables } from './address-templates.ts';
import { usageError } from '../errors.ts';
import { JOB_PLACEHOLDER, parseReady } from './ready-check.ts';
import {
  addClusterOptions,
  clusterRequest,
  type ClusterDefaults,
  type ClusterRequest,
  type ParsedClusterOptions,
} from '../up/up-command.ts';

export interface RunRequest extends TestCommand {
  command: 'run';
  /** The folder for the trace. Null if nothing is recorded. */
  report: string | null;
}

export interface ParsedRunOptions extends ParsedClusterOptions {
  env?: string[];
  service?: string;
  ready?: string;
  /** The number of parallel jobs. Only a drill has them. */
  jobs?: number;
}

/** The user's command, and the cluster that it gets. */
export interface TestCommand {
  cluster: ClusterRequest;
  /** The program and its arguments. */
  words: readonly [string, ...string[]];
  /** The variables beside KAFKA_BOOTSTRAP_SERVERS, each as `NAME` or `NAME=TEMPLATE`. */
  variables: readonly string[];
  /** The service's shell command. Null if the test starts what it needs. */
  service: string | null;
  /** The port or URL of the service. Null if it is ready once it has connected. */
  ready: string | null;
}

export const RUN_DEFAULTS: ClusterDefaults = { brokers: 3, hasSample: false, hasFreePorts: true, hasAdvice: true };

export const ADDRESS_ADVICE = 'name its variable with --env, or its fixed port with --port';

const RUN_HELP = `
Examples:
  $ conclave run -- pytest
  $ conclave run --eager -- go test -count=1 ./...
  $ conclave run --env SPRING_KAFKA_BOOTSTRAP_SERVERS -- mvn test
  $ conclave run --env 'BROKER_URL=kafka://{address}' -- pytest
  $ conclave run --port 9092 -- npm test
  $ conclave run --service 'python billing.py' -- pytest
  $ conclave run --service 'npm start' --ready http://localhost:8080/health -- npm test
  $ conclave run --report reports -- npm test
  $ conclave run -- sh -c 'kcat -L -b $KAFKA_BOOTSTRAP_SERVERS'

The command finds the brokers in KAFKA_BOOTSTRAP_SERVERS, the HTTP service in
CONCLAVE_URL, and a --schema-registry in SCHEMA_REGISTRY_URL. It has stdin and stdout
to itself, and gets the signals. The cluster stops when the command has ended.
A --service has the same variables, writes to stderr, and is ended after the command.

Placeholders of --env NAME=TEMPLATE:
  {servers}                  the addresses of all brokers, separated by commas
  {address}, {host}, {port}  those of the first broker
  {registry}                 the URL of the --schema-registry

Exit codes:
  that of the command, or 128 plus the number of the signal that ended it
  1, 2, 124  the cluster did not start, as with up
  1          the service did not become ready, or ended before the command
  126, 127   the command cannot be run, or is not found`;

export function runCommand(ask: (request: RunRequest) => void): Command {
  const report = new Option(
    '--report <folder>',
    'if the command fails, write its requests to trace.html in this folder',
  );
  return commandWithCluster('run', [report])
    .description('start an empty cluster on free ports, run a command with it, and stop it')
    .addHelpText('after', RUN_HELP)
    .action((words: string[], options: ParsedRunOptions & { report?: string }) => {
      ask({ command: 'run', report: options.report ?? null, ...testCommandOf('run', words, options) });
    });
}

/** Takes the user's command, its `own` options, and those of a cluster. `testCommandOf` reads the values. */
export function commandWithCluster(name: string, own: readonly Option[]): Command {
  const command = new Command(name).usage('[options] -- <command...>').argument('[command...]');
  const env = new Option(
    '--env <name>',
    "another variable for the brokers, also as 'NAME=kafka://{address}'; may be repeated",
  );
  const service = new Option('--service <command>', 'start this with a shell first, and wait until it has connected');
  const ready = new Option('--ready <port|url>', 'wait until the service answers here, even if it has not connected');
  for (const option of [...own, service, ready.argParser(parseReady), env.argParser(parseVariables)])
    command.addOption(option);
  return addClusterOptions(command, RUN_DEFAULTS);
}

/** Throws a usage `CommandError`. */
export function testCommandOf(name: string, [program = '', ...rest]: string[], options: ParsedRunOptions): TestCommand {
  if (program === '') throw usageError(`${name} needs a command, for example: conclave ${name} -- pytest`);
  const cluster = clusterRequest(options);
  const variables = options.env ?? [];
  if (!cluster.schemaRegistry && variables.some((entry) => entry.includes('{registry}'))) {
    throw usageError('{registry} in --env requires --schema-registry.');
  }
  const { service = null, ready = null } = options;
  checkReady(options);
  if (service?.trim() === '') throw usageError("--service needs a command, for example: --service 'python billing.py'");
  return {
    cluster: { ...cluster, ...(service !== null && { hasService: true }) },
    words: [program, ...rest],
    variables,
    service,
    ready,
  };
}

function checkReady({ ready, service, jobs = 1 }: ParsedRunOptions): void {
  if (ready === undefined) return;
  if (service === undefined)
    throw usageError("--ready needs a service to wait for, for example: --service 'npm start'");
  if (jobs > 1 && !ready.includes(JOB_PLACEHOLDER)) {
    throw usageError(
      `The services of --jobs cannot share a port. Let each listen on 808$CONCLAVE_JOB, and write --ready '808${JOB_PLACEHOLDER}'`,
    );
  }
}
