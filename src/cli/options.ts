/**
 * Options that several commands share, and the parsers of their values. Parsers throw commander's
 * `InvalidArgumentError`.
 */

import { isIP } from 'node:net';
import { homedir } from 'node:os';
import { pathToFileURL } from 'node:url';
import { InvalidArgumentError, Option } from 'commander';
import { checkRegions, MAX_LINK_DELAY_MS, type Regions } from '../cluster/options/regions.ts';
import { messageOf } from '../base/errors/errors.ts';
import { MAX_AGE_MS } from '../metadata/ages.ts';

export type OutputFormat = 'table' | 'json';

export interface ListenAddress {
  host: string;
  /** 0: any free port. */
  port: number;
}

export function outputOption(): Option {
  return new Option('-o, --output <format>', 'format of stdout').choices(['table', 'json']).default('table');
}

export function offsetOption(whose: string): Option {
  return new Option('--broker-offset <number>', `added to every broker id ${whose}`)
    .argParser(parseOffset)
    .default(0, 'none');
}

export function timeoutOption(what: string): Option {
  return new Option('--timeout <duration>', `${what}: seconds, or 500ms, 30s, 2m`)
    .argParser(parseTimeout)
    .default(60_000, '60s');
}

export function dataOption(): Option {
  return new Option('--data <folder>', 'folder of the cluster').makeOptionMandatory();
}

export function stateMachineOption(): Option {
  const option = new Option('--state-machine <module>', 'the file of your own state machine');
  return option.argParser((path) => pathToFileURL(path));
}

const isId = (text: string): boolean => /^[1-9]\d{0,8}$/.test(text);

export function parseId(text: string): number {
  if (isId(text)) return Number(text);
  throw new InvalidArgumentError('It must be a number, the id of a node or broker.');
}

export function parseIds(text: string): number[] {
  const ids = text.split(',');
  if (ids.every(isId)) return ids.map(Number);
  throw new InvalidArgumentError('It must be a list of ids with commas between them, such as 3,4,5.');
}

export function countUpTo(largest: number, smallest = 1): (text: string) => number {
  return (text) => {
    const count = /^\d+$/.test(text) ? Number(text) : NaN;
    if (count >= smallest && count <= largest) return count;
    throw new InvalidArgumentError(`It must be an integer from ${smallest} to ${largest}.`);
  };
}

function parseOffset(text: string): number {
  if (/^-?\d{1,9}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be an integer.');
}

/** A number in the place of a host is a misplaced port. The system would read 7400 as the address 0.0.28.232. */
export const NUMBER_AS_HOST = /^[1-9]\d*(?:[:/]|$)/;

/** Adds this machine's address to a port without a host. */
export function withHost(address: string): string {
  return /^:?\d{1,5}$/.test(address) ? `127.0.0.1:${address.replace(':', '')}` : address;
}

/**
 * Reads the URL of a server. Without a scheme it is http, and a port alone is one of this machine. Null if it is not a
 * valid URL.
 */
export function withScheme(typed: string): string | null {
  const text = typed.trim();
  const url = text.includes('://') ? text : `http://${withHost(text.replace(/\/$/, ''))}`;
  return URL.canParse(url) && !NUMBER_AS_HOST.test(url.replace(/^.*?:\/\//, '')) ? url : null;
}

/** Expands the tilde in a path, which the shell leaves unchanged in `--data=~/cluster`. */
export function expandHome(path: string): string {
  return /^~(?=$|[/\\])/.test(path) ? homedir() + path.slice(1) : path;
}

/** Accepts "127.0.0.1:7400", "[::1]:0", "my-machine:7400", "7400" and "http://127.0.0.1:7400". */
export function parseListenAddress(typed: string): ListenAddress {
  const text = withHost(typed.replace(/^http:\/\/([^/]*)\/?$/, '$1'));
  const match = /^(?:\[([^\]]+)\]|([a-z0-9.-]+)):(\d{1,5})$/i.exec(text);
  const [, bracketed, plain, digits] = match ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  const isHost = bracketed === undefined ? !NUMBER_AS_HOST.test(text) : isIP(bracketed) === 6;
  if (host !== undefined && isHost && port <= 65_535) return { host, port };
  throw new InvalidArgumentError('It must be HOST:PORT, such as 127.0.0.1:7400 or [::1]:0.');
}

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
export const MAX_TIMEOUT_MS = 2_147_483_647; // the longest delay of Node's timers

/** Like `parseDuration`, but a longer time than any timer allows counts as that time. */
export function parseTimeout(text: string): number {
  return millisecondsIn(text) > MAX_TIMEOUT_MS ? MAX_TIMEOUT_MS : parseDuration(text);
}

/** "30" means seconds. Units: ms, s, m, h. */
export function parseDuration(text: string): number {
  const durationMs = millisecondsIn(text);
  if (durationMs >= 1 && durationMs <= MAX_TIMEOUT_MS && !text.endsWith('d')) return durationMs;
  throw new InvalidArgumentError('It must be a time such as 30, 500ms, 30s or 2m.');
}

/** Requires a unit, since the library counts this time in milliseconds, and other flags count seconds. */
export function parseElectionTimeout(text: string): number {
  const timeoutMs = millisecondsIn(text);
  if (timeoutMs >= 10 && timeoutMs <= 3_600_000 && /[smh]$/.test(text)) return timeoutMs;
  throw new InvalidArgumentError('It must be a time from 10ms to 1h, with its unit, such as 1500ms or 2s.');
}

/** Requires a unit, like the election timeout. */
export function parseLinkDelay(text: string): number {
  const delayMs = millisecondsIn(text);
  if (delayMs <= MAX_LINK_DELAY_MS && text.endsWith('s')) return delayMs;
  throw new InvalidArgumentError(`It must be a time of up to ${MAX_LINK_DELAY_MS}ms, with its unit, such as 70ms.`);
}

/** Accepts "1,2/3,4,5". A repeated flag adds its regions. */
export function parseRegions(text: string, earlier: Regions = []): Regions {
  if (!/^[1-9]\d{0,8}([,/][1-9]\d{0,8})*$/.test(text))
    throw new InvalidArgumentError('It must be node ids, with a slash between regions, such as 1,2/3,4,5.');
  try {
    return checkRegions([...earlier, ...text.split('/').map(parseIds)]);
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}

export function parseAge(text: string): number {
  const ageMs = millisecondsIn(text);
  if (ageMs >= 1 && ageMs <= MAX_AGE_MS) return ageMs;
  throw new InvalidArgumentError('It must be a time such as 90s, 12h or 8d.');
}

function millisecondsIn(text: string): number {
  const match = /^(\d+(?:\.\d+)?)(ms|s|m|h|d)?$/.exec(text);
  return match ? Math.round(Number(match[1]) * (UNIT_MS[match[2] ?? 's'] ?? NaN)) : NaN;
}
