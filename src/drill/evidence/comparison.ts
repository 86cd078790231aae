/** A run with a fault beside the quiet runs, and what a piece of evidence is. */
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import type { Hit } from '../recording.js';
import { seconds } from '../words.js';
import { keyOf, type Account } from './account.js';

/**
 * The weightiest comes first. The first four say that something is missing, so none of them is ever permitted.
 *
 * - `lost`: a broker took a message, and no longer has it.
 * - `harm`: a client went on without a message, or changed the order.
 * - `unfinished`: a client began something, and the run ended without it.
 * - `short`: less happened than without the fault, as also in a test that fails by itself.
 */
export const KINDS = ['lost', 'harm', 'unfinished', 'short', 'duplicates', 'delay', 'note'] as const;

export interface Evidence {
  readonly kind: (typeof KINDS)[number];
  readonly text: string;
  /** Only if the record shows that the client lacks it. */
  readonly remedy?: string | undefined;
}

export interface Comparison {
  readonly run: Account;
  /** Only what both have is expected of the run. */
  readonly quiet: readonly [Account, Account];
  readonly hit: Hit;
  /** The drill had to end the test, after it had waited long for progress. */
  readonly hasHung: boolean;
}

/** The usual pauses of a client, such as between commits, are 5 s. */
export const SILENCE_MS = 6_000;
export const NOTICEABLE_MS = 1_000;

/** What both quiet runs have reached. */
export function usualOf({ quiet }: Pick<Comparison, 'quiet'>, count: (account: Account) => number): number {
  return Math.min(...quiet.map(count));
}

/** Such as "2 s after the fault began, and 12 s before the run ended". */
export function timeOf({ run, hit }: Comparison, at: number): string {
  const since = at < hit.at ? 'before the fault' : `${seconds(at - hit.at)} after the fault began`;
  return `${since}, and ${seconds(Math.max(0, run.recording.endedAt - at))} before the run ended`;
}

export function nameOf(client: string): string {
  return client === '' ? 'a client without an id' : `client ${client}`;
}

export function capital(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

/** The last request of another client that got an unusual error. A real fault reaches those of the test too. */
export function errorOfBystander({ run, quiet, hit }: Comparison): ClientRequest | undefined {
  const errorOf = (account: Account, request: ClientRequest): string =>
    `${keyOf(account.partyOf(request))} ${request.api} ${String(request.error)}`;
  const failuresOf = ({ recording }: Account): ClientRequest[] =>
    recording.requests.filter(({ error }) => error !== null);
  const usual = new Set(quiet.flatMap((account) => failuresOf(account).map((request) => errorOf(account, request))));
  const struck = keyOf(run.partyOf(hit));
  return failuresOf(run).findLast(
    (each) => each.at >= hit.at && keyOf(run.partyOf(each)) !== struck && !usual.has(errorOf(run, each)),
  );
}
