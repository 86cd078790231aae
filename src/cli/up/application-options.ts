/** The options of `up` for the applications that call it. */
import { Option, type Command } from 'commander';
import type { ApplicationOptions } from '../../service/parts.js';
import { usageError } from '../errors.js';
import { countUpTo } from '../options.js';
import { parseTokenOf } from '../remote/verbs.js';
import { isLoopback } from './serving.js';

export interface ParsedApplicationOptions {
  token?: string;
  stateMachine?: URL;
  callToken?: string;
  allowHost?: string[];
  check?: boolean;
  maxCallBytes?: number;
}

export function addApplicationOptions(command: Command): Command {
  return command
    .addOption(
      new Option('--call-token <token>', 'a second token, which opens only /v1/calls; requires --token')
        .env('CONCLAVE_CALL_TOKEN')
        .argParser((given) => parseTokenOf('--call-token', given)),
    )
    .addOption(
      new Option('--allow-host <names>', 'further names for the Host and Origin headers; repeat it, or use commas')
        .env('CONCLAVE_ALLOW_HOST')
        .argParser(addHosts),
    )
    .option(
      '--max-call-bytes <bytes>',
      'refuse a call with a larger body, up to 1048576 (default: that, or 131072 for a call with args)',
      countUpTo(1_048_576),
    );
}

function addHosts(text: string, before: readonly string[] = []): string[] {
  const names = text.split(',').map((name) => name.trim());
  return [...before, ...names.filter((name) => name !== '').map(parseHost)];
}

function parseHost(name: string): string {
  const url = `http://${name}`;
  if (/^([\w.-]+|\[[\da-f:.]+\])$/i.test(name) && URL.canParse(url)) return new URL(url).hostname;
  throw usageError(
    `--allow-host takes names such as bank.default.svc, without a scheme, port or wildcard, but got ${JSON.stringify(name)}.`,
  );
}

/** Throws a usage `CommandError`. */
export function applicationOptionsOf(options: ParsedApplicationOptions): ApplicationOptions {
  const { token, callToken, allowHost, maxCallBytes, stateMachine } = options;
  if (callToken !== undefined) checkCallToken(callToken, token);
  const published = allowHost?.find((name) => !isLoopback(name));
  if (published !== undefined && token === undefined && options.check !== true)
    throw usageError(`Other machines can reach the service under --allow-host ${published}, so --token is required.`);
  if (maxCallBytes !== undefined && stateMachine === undefined)
    throw usageError('--max-call-bytes requires --state-machine.');
  return {
    ...(maxCallBytes !== undefined && { maxCallBytes }),
    ...(callToken !== undefined && { callToken }),
    ...(allowHost !== undefined && { allowedHosts: allowHost }),
  };
}

function checkCallToken(callToken: string, token: string | undefined): void {
  if (callToken === '') throw usageError('The call token is empty.');
  if (token === undefined) throw usageError('--call-token requires --token, which protects all other routes.');
  if (token === callToken) throw usageError('--call-token must differ from --token, or it would open every route.');
}
