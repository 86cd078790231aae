/**
 * What the brokers saw in a run with a fault, compared with the same clients and groups in the quiet runs. A real bug and a
 * harmless delay often end a test with the same message, and only the requests tell them apart. The moment at which the
 * test's process ends proves no harm: a test may give up early, and a build tool may take long to exit.
 */
import { seconds } from '../words.js';
import { errorOfBystander, nameOf, SILENCE_MS, type Comparison, type Evidence } from './comparison.js';
import { ofQueue } from './queues.js';
import { ofReads } from './reads.js';
import { ofDeliveries, writtenTwice } from './repetitions.js';
import { ofWrites } from './writes.js';

const ORDER: readonly Evidence['kind'][] = ['harm', 'doubt', 'miss', 'duplicates', 'delay', 'note'];
/** A test may have hundreds of topics. */
const MAX_OF_KIND = 5;

/** The weightiest comes first. */
export function evidenceIn(comparison: Comparison): Evidence[] {
  if ([comparison.run, comparison.quiet, comparison.earlier].some(({ traffic }) => traffic.isCut))
    return [{ kind: 'note', text: 'A run made more requests than the record keeps, so the runs cannot be compared.' }];
  const all = [silence, ofWrites, writtenTwice, ofDeliveries, ofReads, ofQueue, bystanders].flatMap((find) =>
    find(comparison),
  );
  return ORDER.flatMap((kind) => all.filter((each) => each.kind === kind).slice(0, MAX_OF_KIND));
}

function silence({ run: { traffic }, hasHung }: Comparison): Evidence[] {
  const ms = traffic.endedAt - (traffic.requests.at(-1)?.at ?? 0);
  const text = `No client sent a request in the last ${seconds(ms)}, although the test had not ended.`;
  return hasHung && ms > SILENCE_MS ? [{ kind: 'note', text }] : [];
}

function bystanders(comparison: Comparison): Evidence[] {
  const other = errorOfBystander(comparison);
  if (other === undefined) return [];
  const text = `The fault also reached ${nameOf(comparison.run.partyOf(other).client)}, which got ${String(other.error)} for ${other.api}.`;
  return [{ kind: 'note', text }];
}
