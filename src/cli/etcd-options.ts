/**
 * The options for connecting to etcd, named like those of etcdctl where it has them. The password comes from a file,
 * which is read only when needed, since other users can see the command line.
 */

import { originOf, secretIn } from '../base/input/text-input.ts';
import { InvalidArgumentError, Option, type Command } from 'commander';
import type { EtcdPlace } from '../index.ts';
import { ClusterError } from '../base/errors/errors.ts';
import { CommandError, ExitCode, usageError } from './errors.ts';
import { readBytes, readTextFile } from './input/text-file.ts';
import { withScheme } from './options.ts';
import { asSentence } from '../base/text/words.ts';
import { inCommandTerms } from './rewording.ts';

/** The options as Commander returns them. An option that was not given is undefined. */
export interface ParsedEtcdOptions {
  endpoints?: string[];
  prefix?: string;
  user?: string;
  passwordFile?: string;
  cacert?: string;
  cert?: string;
  key?: string;
}

/** Validated etcd options. The password file has not been read yet. */
export interface EtcdTarget {
  location: EtcdPlace;
  passwordFile: string | null;
}

/** The default of etcdctl. */
const DEFAULT_ENDPOINTS = ['http://127.0.0.1:2379'];
const DEFAULT_PREFIX = '/conclave';

/** `whose` is the label that precedes each option's description in the help. */
export function addEtcdOptions(command: Command, whose: string): Command {
  return command
    .addOption(
      new Option('--endpoints <urls>', `${whose}: its URLs (default: ${DEFAULT_ENDPOINTS.join()})`).argParser(
        parseEndpoints,
      ),
    )
    .addOption(
      new Option('--prefix <prefix>', `${whose}: the prefix of all its keys (default: ${DEFAULT_PREFIX})`).argParser(
        parsePrefix,
      ),
    )
    .option('--user <name>', `${whose}: the user name`)
    .option('--password-file <file>', `${whose}: a file with only the password of --user`)
    .option('--cacert <file>', `${whose}: PEM file of the CA that signed its certificate`)
    .option('--cert <file>', `${whose}: PEM file of this client's certificate`)
    .option('--key <file>', `${whose}: PEM file of the key of --cert`);
}

/** Adds to the error which endpoints did not respond, and what to check. */
export function withAdvice(error: unknown, { endpoints }: EtcdPlace): unknown {
  if (!(error instanceof ClusterError) || error.code !== 'NoLeader') return error;
  const advice = error.details['reason'] === 'tls' ? ' See --cacert, --cert and --key.' : '';
  return new CommandError(
    `${error.code}: ${asSentence(inCommandTerms(error))} Tried ${endpoints.join(', ')}.${advice}`,
    ExitCode.failure,
  );
}

/** Returns one of the etcd flags that were given, or undefined if none was. */
export function givenEtcdFlag(options: ParsedEtcdOptions): string | undefined {
  const flags: Readonly<Record<keyof ParsedEtcdOptions, string>> = {
    endpoints: '--endpoints',
    prefix: '--prefix',
    user: '--user',
    passwordFile: '--password-file',
    cacert: '--cacert',
    cert: '--cert',
    key: '--key',
  };
  return Object.entries(flags).find(([name]) => options[name as keyof ParsedEtcdOptions] !== undefined)?.[1];
}

/** Throws a usage `CommandError` for options that contradict each other. */
export function etcdTarget(options: ParsedEtcdOptions): EtcdTarget {
  const { endpoints = DEFAULT_ENDPOINTS, prefix = DEFAULT_PREFIX } = options;
  const { user, passwordFile = null, cacert, cert, key } = options;
  checkTogether(options, endpoints);
  return {
    location: {
      endpoints,
      prefix,
      ...(user === undefined ? {} : { username: user }),
      ...(cacert === undefined ? {} : { caFile: cacert }),
      ...(cert === undefined || key === undefined ? {} : { certFile: cert, keyFile: key }),
    },
    passwordFile,
  };
}

function checkTogether(options: ParsedEtcdOptions, endpoints: readonly string[]): void {
  const { user, passwordFile, cacert, cert, key } = options;
  const isOne = (one: unknown, other: unknown): boolean => (one === undefined) !== (other === undefined);
  if (isOne(user, passwordFile)) throw usageError('--user and --password-file must be used together.');
  if (isOne(cert, key)) throw usageError('--cert and --key must be used together.');
  if (cert !== undefined && cacert === undefined) throw usageError('--cert and --key require --cacert.');
  if (cacert !== undefined && endpoints.some((url) => url.startsWith('http:'))) {
    throw usageError('--cacert requires https:// in --endpoints.');
  }
}

/**
 * Reads the password, if one is needed, from the first line of its file, and keeps the certificates for the library,
 * which reports those that cannot be read. Rejects with a usage `CommandError`.
 */
export async function readLocation({ location, passwordFile }: EtcdTarget): Promise<EtcdPlace> {
  const { caFile, certFile, keyFile } = location;
  await Promise.allSettled([caFile, certFile, keyFile].flatMap((path) => (path === undefined ? [] : readBytes(path))));
  if (passwordFile === null) return location;
  const password = secretIn(await readTextFile(passwordFile));
  if (password === '') throw usageError(`${passwordFile}: The first line must contain the password, but it is empty.`);
  return { ...location, password };
}

/** Accepts the format of etcdctl: separated by commas, and http by default. */
function parseEndpoints(text: string): string[] {
  const urls = text.split(',').map((word) => {
    const url = withScheme(word) ?? '';
    const parsed = url === '' ? null : new URL(url);
    const isPlain = parsed !== null && parsed.pathname === '/' && parsed.search === '' && parsed.username === '';
    if (isPlain && /^https?:$/.test(parsed.protocol) && parsed.hash === '') return originOf(url);
    throw new InvalidArgumentError('It must be a comma-separated list of URLs such as http://127.0.0.1:2379.');
  });
  if (new Set(urls.map((url) => url.split(':', 1)[0])).size === 1) return urls;
  throw new InvalidArgumentError('They must all be http:// or all https://.');
}

function parsePrefix(text: string): string {
  if (/^[\x21-\x7e]{1,256}$/.test(text)) return text;
  throw new InvalidArgumentError('It must be 1 to 256 ASCII characters without spaces, such as /conclave.');
}
