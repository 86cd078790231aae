/**
 * The common options of the commands for a running cluster, and the request that such a command makes. Each noun has a
 * file with its verbs. Nothing is sent here.
 */

import { Command, InvalidArgumentError, Option } from 'commander';
import type { VerbResult, RemoteFormat } from './verb-result.ts';
import { isToken } from '../../base/input/token.ts';
import { usageError } from '../errors.ts';
import { secretIn } from '../../base/input/text-input.ts';
import { parseTimeout, withScheme } from '../options.ts';
import type { Remote } from './remote.ts';
import type { Terminal } from '../output/terminal.ts';

export interface RemoteRequest {
  command: 'remote';
  options: RemoteOptions;
  work: Work;
}

export interface RemoteOptions {
  url: string;
  token: string | null;
  output: RemoteFormat;
  headers: boolean;
  /** The limit for everything together. Null: only each call is limited. */
  timeoutMs: number | null;
  /** Repeats the request and shows changes. */
  watch: boolean;
  /** With `watch`: ends once the exit code is 0. */
  untilHealthy: boolean;
}

/**
 * Performs a verb. Resolves with null if it has printed everything itself. `takeOver` ends the progress line, for work
 * that uses the streams.
 */
export type Work = (
  remote: Remote,
  print: (line: string) => void,
  takeOver: () => Terminal,
) => Promise<VerbResult | null>;

export type AskRemote = (options: ParsedRemoteOptions, work: Work) => void;

/** The options as Commander returns them. */
export interface ParsedRemoteOptions {
  url: string;
  token?: string;
  output: RemoteFormat;
  headers: boolean;
  timeout?: number;
  watch?: true;
  exitWhenHealthy?: true;
}

export function remoteRequest(parsed: ParsedRemoteOptions, work: Work): RemoteRequest {
  const { url, output, headers, timeout: timeoutMs = null, exitWhenHealthy: untilHealthy = false } = parsed;
  const token = givenToken(parsed.token);
  const watch = untilHealthy || parsed.watch === true;
  return { command: 'remote', options: { url, token, output, headers, timeoutMs, watch, untilHealthy }, work };
}

/** Creates a command group such as `topic`. Its examples follow the help text. */
export function noun(name: string, description: string, examples: readonly string[]): Command {
  return new Command(name)
    .description(description)
    .addHelpText('after', `\nExamples:\n${examples.map((line) => `  $ conclave ${line}`).join('\n')}`);
}

/** A verb that makes a change. */
export function verb(usage: string, description: string): Command {
  const [name = '', ...words] = usage.split(' ');
  const command = new Command(name);
  for (const word of words) command.argument(word);
  return command
    .description(description)
    .addOption(urlOption())
    .addOption(tokenOption())
    .addOption(
      new Option('-o, --output <format>', 'format of stdout').choices(['table', 'wide', 'json']).default('table'),
    )
    .option('--no-headers', 'no headings above tables')
    .addOption(
      new Option(
        '--timeout <duration>',
        'for the whole command: seconds, or 500ms, 30s, 2m (default: 5s for a read or write, at most 60s a request)',
      ).argParser(parseTimeout),
    );
}

export function urlOption(): Option {
  return new Option('--url <url>', 'URL of the cluster')
    .env('CONCLAVE_URL')
    .default('http://127.0.0.1:7400')
    .argParser(parseUrl);
}

export function tokenOption(): Option {
  return new Option('--token <token>', 'token of the cluster, if it requires one')
    .env('CONCLAVE_TOKEN')
    .argParser(parseToken);
}

/** An empty environment variable counts as unset. */
export function givenToken(token: string | undefined): string | null {
  return token === undefined || token === '' ? null : token;
}

/** A verb that only reads. */
export function readingVerb(usage: string, description: string): Command {
  return verb(usage, description).option('--watch', 'repeat every second, and print changes');
}

export function parseUrl(text: string): string {
  const whole = withScheme(text);
  const url = whole === null ? undefined : new URL(whole);
  if (
    url === undefined ||
    !/^https?:$/.test(url.protocol) ||
    url.username !== '' ||
    url.search !== '' ||
    url.hash !== ''
  ) {
    throw new InvalidArgumentError('It must be like http://127.0.0.1:7400.');
  }
  return `${url.origin}${url.pathname}`.replace(/\/+$/, '');
}

/** Accepts any string that an HTTP header can contain. The error does not show the token. */
export function parseToken(given: string): string {
  return parseTokenOf('--token', given);
}

export function parseTokenOf(flag: string, given: string): string {
  const text = secretIn(given);
  if (isToken(text)) return text;
  throw usageError(`${flag} must contain only visible ASCII characters.`);
}

/** Collects the values of an option that may be repeated. */
export function repeatable<Value>(parse: (text: string) => Value): (text: string, before?: Value[]) => Value[] {
  return (text, before = []) => [...before, parse(text)];
}

/** Parses "orders:0". */
export function parsePartition(text: string): { topic: string; partition: number } {
  const match = /^([^:]+):(\d{1,9})$/.exec(text);
  if (match?.[1] === undefined) throw new InvalidArgumentError('It must be like orders:0.');
  return { topic: match[1], partition: Number(match[2]) };
}

/** Parses "1,2,3" and keeps the order. */
export function parseBrokerIds(text: string): number[] {
  if (!/^\d{1,10}(,\d{1,10})*$/.test(text)) throw new InvalidArgumentError('It must be like 1,2,3.');
  return text.split(',').map(Number);
}

export function parseWholeNumber(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be an integer.');
}

/** A verb that makes a single call without a body. */
export type PlainVerb = readonly [name: string, description: string, outcome: string];

/** The actions that apply to nodes and running brokers alike. */
export const MEMBER_VERBS: readonly PlainVerb[] = [
  ['kill', 'end its threads at once, like kill -9', 'killed'],
  ['stop', 'stop it cleanly, after others have taken over its leadership', 'stopped'],
  ['pause', 'suspend its threads, like a long garbage collection', 'paused'],
  ['resume', 'continue after a pause', 'resumed'],
];
