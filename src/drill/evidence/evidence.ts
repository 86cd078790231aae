/**
 * What the brokers saw in a run with a fault, compared with the same clients and groups in the quiet runs. A real bug and a
 * harmless delay often end a test with the same message, and only the requests tell them apart. The moment at which the
 * test's process ends proves no harm: a test may give up early, and a build tool may take long to exit.
 */
import { keyOf, type Account } from './account.js';
import { nameOf, type Comparison, type Evidence } from './comparison.js';
import { ofReads } from './reads.js';
import { deliveredAgain, writtenTwice } from './repetitions.js';
import { ofWrites } from './writes.js';

const ORDER: readonly Evidence['kind'][] = ['harm', 'doubt', 'duplicates', 'delay', 'note'];
/** A test may have hundreds of topics. */
const MAX_NOTES = 5;

/** The weightiest comes first. */
export function evidenceIn(comparison: Comparison): Evidence[] {
  const all = [ofWrites, writtenTwice, deliveredAgain, ofReads, bystanders].flatMap((find) => find(comparison));
  return ORDER.flatMap((kind) =>
    all.filter((each) => each.kind === kind).slice(0, kind === 'note' ? MAX_NOTES : undefined),
  );
}

/** A real fault reaches other clients too, and those of a test are seldom built for it. */
function bystanders({ run, quiet, hit }: Comparison): Evidence[] {
  type Request = Account['traffic']['requests'][number];
  const errorOf = (account: Account, request: Request): string =>
    `${keyOf(account.partyOf(request))} ${request.api} ${String(request.error)}`;
  const failed = ({ traffic }: Account): Request[] => traffic.requests.filter(({ error }) => error !== null);
  const usual = new Set(failed(quiet).map((request) => errorOf(quiet, request)));
  const struck = keyOf(run.partyOf(hit));
  const other = failed(run).findLast(
    (request) => request.at >= hit.at && keyOf(run.partyOf(request)) !== struck && !usual.has(errorOf(run, request)),
  );
  if (other === undefined) return [];
  const text = `The fault also reached ${nameOf(run.partyOf(other).client)}, which got ${String(other.error)} for ${other.api}.`;
  return [{ kind: 'note', text }];
}
