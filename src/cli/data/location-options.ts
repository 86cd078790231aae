/** The options by which a command line names a data folder or a running cluster. */
import { Option, type Command } from 'commander';
import { usageError } from '../errors.ts';
import type { LocationRequest } from './location.ts';
import { outputOption, parseTimeout, type OutputFormat } from '../options.ts';
import { givenToken, remoteRequest, tokenOption, urlOption, type RemoteRequest, type Work } from '../remote/verbs.ts';

/** The options as Commander returns them. */
export interface ParsedLocation {
  url: string;
  token?: string;
}

export interface ParsedSource extends ParsedLocation {
  data?: string;
  output: OutputFormat;
  timeout?: number;
}

/** A folder on the command line wins. The address in the environment applies only if neither was given. */
export function locationFor(
  data: string | undefined,
  { url, token }: ParsedLocation,
  command: Command,
): LocationRequest {
  if (data === undefined) return { url, token: givenToken(token) };
  if (command.getOptionValueSource('url') !== 'cli') return { data };
  throw usageError(`Use either a folder or --url. The cluster in ${data} must be stopped to read its files.`);
}

export function addSourceOptions(command: Command): Command {
  // A folder needs no address, so a wrong CONCLAVE_URL or CONCLAVE_TOKEN must not refuse it.
  command.on('option:data', () => {
    for (const option of command.options) delete option.envVar;
  });
  return command
    .option('--data <folder>', 'folder of a stopped cluster (default: the cluster at --url)')
    .addOption(urlOption())
    .addOption(tokenOption())
    .addOption(outputOption());
}

export function optionalTimeout(what: string): Option {
  return new Option('--timeout <duration>', `${what}: seconds, or 500ms, 30s, 2m`).argParser(parseTimeout);
}

export function onRunningCluster(options: ParsedSource, work: Work): RemoteRequest {
  return remoteRequest({ ...options, output: options.output === 'json' ? 'json' : 'table', headers: true }, work);
}
