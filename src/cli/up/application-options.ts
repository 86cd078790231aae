/** The options of `up` for the applications that call it. */
import { Option, type Command } from 'commander';
import { clientLimits } from '../../consensus/client/limits.ts';
import { parseAllowedHost } from '../../service/access.ts';
import type { ApplicationOptions } from '../../service/parts.ts';
import { usageError } from '../errors.ts';
import { countUpTo } from '../options.ts';
import { parseTokenOf } from '../remote/verbs.ts';

export interface ParsedApplicationOptions {
  token?: string;
  stateMachine?: URL;
  callToken?: string;
  allowHost?: string[];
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
      countUpTo(clientLimits.maxOperationBytes),
    );
}

function addHosts(text: string, before: readonly string[] = []): string[] {
  const names = text.split(',').map((name) => name.trim());
  return [
    ...before,
    ...names.filter((name) => name !== '').map((name) => parseAllowedHost(name, '--allow-host', usageError)),
  ];
}

/** Throws a usage `CommandError`. */
export function applicationOptionsOf(options: ParsedApplicationOptions): ApplicationOptions {
  const { callToken, allowHost, maxCallBytes, stateMachine } = options;
  if (maxCallBytes !== undefined && stateMachine === undefined)
    throw usageError('--max-call-bytes requires --state-machine.');
  return {
    ...(maxCallBytes !== undefined && { maxCallBytes }),
    ...(callToken !== undefined && { callToken }),
    ...(allowHost !== undefined && { allowedHosts: allowHost }),
  };
}
