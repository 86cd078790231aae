/** `conclave upgrade`: its options, and its request to a running process. `upgrade.ts` has the form that uses etcd. */

import { Command, Option } from 'commander';
import { counted } from '../../base/text/words.ts';
import { addEtcdOptions, etcdTarget, givenEtcdFlag, type EtcdTarget, type ParsedEtcdOptions } from '../etcd-options.ts';
import { outputOption, type OutputFormat } from '../options.ts';
import type { UpgradeResponse } from '../../service/routes/upgrade-route.ts';
import { ExitCode, remark, usageError } from '../errors.ts';
import { ServiceError } from '../remote/remote.ts';
import type { Terminal } from '../output/terminal.ts';
import { done } from '../remote/verb-result.ts';
import { parseToken, parseUrl, type RemoteRequest, type Work } from '../remote/verbs.ts';
import { warningInCommandTerms } from '../rewording.ts';
import { onRunningCluster, optionalTimeout, type ParsedSource } from './location-options.ts';

export interface UpgradeRequest {
  command: 'upgrade';
  etcd: EtcdTarget;
  output: OutputFormat;
}

type ParsedUpgrade = ParsedEtcdOptions & Partial<ParsedSource> & Pick<UpgradeRequest, 'output'> & { dryRun?: true };

const HELP = `
Examples:
  $ conclave upgrade --url http://127.0.0.1:7400 --dry-run
  $ conclave upgrade --url http://127.0.0.1:7400
  $ conclave upgrade --endpoints http://127.0.0.1:2379 --prefix /conclave

First restart every process of the prefix with the new code, and make a backup. Processes with
older code stop at the upgrade. Data folders and new prefixes do not need this command.

For your own state machine, pass the --url of any of its processes, which then puts its version
in force. Without --url, it upgrades the rules of Kafka's metadata, and changes no data.`;

export function upgradeCommand(ask: (request: UpgradeRequest | RemoteRequest) => void): Command {
  const command = new Command('upgrade')
    .description("put the newest metadata rules, or your state machine's version, in force on a prefix of etcd")
    .addOption(new Option('--url <url>', 'URL of a running process (CONCLAVE_URL is ignored)').argParser(parseUrl))
    // Parsed later, since a wrong CONCLAVE_TOKEN must not refuse the other form.
    .addOption(new Option('--token <token>', 'with --url: its token, if it requires one').env('CONCLAVE_TOKEN'))
    .option('--dry-run', 'with --url: only try migrate(), and exit with 1 if it fails or warns')
    .addOption(optionalTimeout('with --url, for the whole command'));
  return addEtcdOptions(command, 'etcd')
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action((options: ParsedUpgrade) =>
      ask(options.url === undefined ? throughEtcd(options, command) : throughProcess(options, options.url)),
    );
}

function throughEtcd(options: ParsedUpgrade, command: Command): UpgradeRequest {
  if (options.dryRun === true) throw usageError('--dry-run needs --url.');
  const misplaced = ['token', 'timeout'].find((name) => command.getOptionValueSource(name) === 'cli');
  if (misplaced !== undefined) throw usageError(`--${misplaced} needs --url.`);
  return { command: 'upgrade', etcd: etcdTarget(options), output: options.output };
}

function throughProcess(options: ParsedUpgrade, url: string): RemoteRequest {
  const misplaced = givenEtcdFlag(options);
  if (misplaced !== undefined) throw usageError(`The process at --url uses its own etcd. Remove ${misplaced}.`);
  return onRunningCluster(
    { ...options, url, token: parseToken(options.token ?? '') },
    options.dryRun === true ? askToTry : askToUpgrade,
  );
}

const NEWER_FORMAT = "this release's format, which ends the processes of earlier releases";

const askToUpgrade: Work = async (remote, _print, takeOver) => {
  const { warnings: _shown, ...change } = await showWarnings(remote.postSlow('/upgrade'), takeOver);
  return done(change, describePrefix(remote.url, change));
};

const askToTry: Work = async (remote, _print, takeOver) => {
  const { warnings = [], ...change } = await showWarnings(remote.postSlow('/upgrade/dry-run'), takeOver);
  const { from, to, changesFormat, recordsCommands } = change;
  const outcome = warnings.length === 0 ? 'passed' : `gave ${counted(warnings.length, 'warning')}`;
  const lines = [
    from === to
      ? `the prefix of ${remote.url} already has version ${to}`
      : `the trials of version ${to} ${outcome}; the prefix of ${remote.url} still has version ${from}`,
    ...(recordsCommands ? ['the upgrade would record the commands and timers of that version'] : []),
    ...(changesFormat ? [`the upgrade would switch it to ${NEWER_FORMAT}`] : []),
  ];
  return {
    ...done({ ...change, warnings }, lines.join('; ')),
    exitCode: warnings.length === 0 ? ExitCode.ok : ExitCode.failure,
  };
};

/** Prints the warnings of the trials, whether the request succeeds or not. */
async function showWarnings(request: Promise<unknown>, takeOver: () => Terminal): Promise<UpgradeResponse> {
  const show = (warnings: unknown): void => {
    if (!Array.isArray(warnings)) return;
    for (const warning of warnings) remark(takeOver().stderr, `warning: ${warningInCommandTerms(String(warning))}`);
  };
  try {
    const response = (await request) as UpgradeResponse;
    show(response.warnings);
    return response;
  } catch (error) {
    if (error instanceof ServiceError) show(error.details['warnings']);
    throw error;
  }
}

function describePrefix(url: string, { from, to, changesFormat, recordsCommands }: UpgradeResponse): string {
  const kept = recordsCommands ? 'has now recorded the commands and timers of' : 'already has';
  const version = from === to ? `${kept} version ${to}` : `now has version ${to}; it had version ${from}`;
  if (changesFormat) return `the prefix of ${url} ${version}; it is now in ${NEWER_FORMAT}`;
  return `the prefix of ${url} ${version}${from === to ? '; for a later one, first restart that process with its code' : ''}`;
}
