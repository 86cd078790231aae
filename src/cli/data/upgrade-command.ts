/** `conclave upgrade`: its options, and its request to a running process. `upgrade.ts` has the forms that use etcd. */

import { Command, Option } from 'commander';
import { addEtcdOptions, etcdTarget, givenEtcdFlag, type EtcdTarget, type ParsedEtcdOptions } from '../etcd-options.js';
import { outputOption, stateMachineOption, type OutputFormat } from '../options.js';
import { usageError } from '../errors.js';
import { done } from '../remote/verb-result.js';
import { parseToken, parseUrl, type RemoteRequest, type Work } from '../remote/verbs.js';
import { onRunningCluster, optionalTimeout, type ParsedSource } from './location-options.js';

export interface UpgradeRequest {
  command: 'upgrade';
  etcd: EtcdTarget;
  output: OutputFormat;
  stateMachine?: URL;
}

type ParsedUpgrade = ParsedEtcdOptions & Partial<ParsedSource> & Pick<UpgradeRequest, 'output' | 'stateMachine'>;

const HELP = `
Examples:
  $ conclave upgrade --url http://127.0.0.1:7400
  $ conclave upgrade --endpoints http://127.0.0.1:2379 --prefix /conclave

First restart every process of the prefix with the new code, and make a backup. Processes with
older code stop at the upgrade. Data folders and new prefixes do not need this command.

For your own state machine, pass the --url of any of its processes, which then puts its version
in force. With --state-machine instead, this command runs migrate() itself, so its own code and
environment count. With neither, it upgrades the rules of Kafka's metadata, and changes no data.`;

export function upgradeCommand(ask: (request: UpgradeRequest | RemoteRequest) => void): Command {
  const command = new Command('upgrade')
    .description("put the newest metadata rules, or your state machine's version, in force on a prefix of etcd")
    .addOption(new Option('--url <url>', 'URL of a running process (CONCLAVE_URL is ignored)').argParser(parseUrl))
    // Parsed later, since a wrong CONCLAVE_TOKEN must not refuse the other forms.
    .addOption(new Option('--token <token>', 'with --url: its token, if it requires one').env('CONCLAVE_TOKEN'))
    .addOption(optionalTimeout('with --url, for the whole command'));
  return addEtcdOptions(command, 'etcd')
    .addOption(stateMachineOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action((options: ParsedUpgrade) =>
      ask(options.url === undefined ? throughEtcd(options, command) : throughProcess(options, options.url)),
    );
}

function throughEtcd(options: ParsedUpgrade, command: Command): UpgradeRequest {
  const misplaced = ['token', 'timeout'].find((name) => command.getOptionValueSource(name) === 'cli');
  if (misplaced !== undefined) throw usageError(`--${misplaced} needs --url.`);
  const { output, stateMachine } = options;
  return { command: 'upgrade', etcd: etcdTarget(options), output, ...(stateMachine && { stateMachine }) };
}

function throughProcess(options: ParsedUpgrade, url: string): RemoteRequest {
  const misplaced = options.stateMachine === undefined ? givenEtcdFlag(options) : '--state-machine';
  if (misplaced !== undefined)
    throw usageError(`The process at --url uses its own state machine and etcd. Remove ${misplaced}.`);
  return onRunningCluster({ ...options, url, token: parseToken(options.token ?? '') }, askToUpgrade);
}

const askToUpgrade: Work = async (remote) => {
  const report = (await remote.postSlow('/upgrade')) as VersionChange;
  const hint = report.from === report.to ? '; for a later one, first restart that process with its code' : '';
  return done(report, `the prefix of ${remote.url} ${describeVersionChange(report)}${hint}`);
};

export interface VersionChange {
  readonly from: number;
  readonly to: number;
}

export function describeVersionChange({ from, to }: VersionChange): string {
  return from === to ? `already has version ${to}` : `now has version ${to}; it had version ${from}`;
}
