/** A run with a fault beside the quiet runs, and what a piece of evidence is. */
import type { Hit } from '../traffic.js';
import { keyOf, type Account } from './account.js';

export interface Evidence {
  /**
   * `harm` is proven. At-least-once delivery permits `duplicates` and a `delay`. With a `doubt` the record fits both harm
   * and an impatient test, and a `note` speaks neither for nor against the service. A `miss` can break a test
   * without any fault, so nothing lighter explains the failure.
   */
  readonly kind: 'harm' | 'duplicates' | 'delay' | 'doubt' | 'miss' | 'note';
  readonly text: string;
  /** Only if this evidence shows that the client lacks it. */
  readonly remedy?: string | undefined;
}

export interface Comparison {
  readonly run: Account;
  readonly quiet: Account;
  /** Where the two quiet runs differ, the test is not steady enough to compare. */
  readonly earlier: Account;
  readonly hit: Hit;
  /** The drill had to end the test, after it had waited long for progress. */
  readonly hasHung: boolean;
  /** That of the fault, for what only it can cause. */
  readonly remedy: string | undefined;
}

/** A client that does nothing for this long has stopped. The usual pauses, such as between commits, are 5 s. */
export const SILENCE_MS = 6_000;
export const NOTICEABLE_MS = 1_000;

export function nameOf(client: string): string {
  return client === '' ? 'a client without an id' : `client ${client}`;
}

export function capital(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}`;
}

/** The last request of another client that got an unusual error. A real fault reaches those of the test too, which are seldom built for it. */
export function errorOfBystander({ run, quiet, hit }: Comparison): Account['failures'][number] | undefined {
  const errorOf = (account: Account, request: Account['failures'][number]): string =>
    `${keyOf(account.partyOf(request))} ${request.api} ${String(request.error)}`;
  const usual = new Set(quiet.failures.map((request) => errorOf(quiet, request)));
  const struck = keyOf(run.partyOf(hit));
  const others = run.failures.filter((each) => each.at >= hit.at && keyOf(run.partyOf(each)) !== struck);
  return others.findLast((each) => each.error !== null && !usual.has(errorOf(run, each)));
}
