/**
 * The judge keeps accounts. For each topic and group it sets what was written, delivered and committed in a run with a
 * fault against the two quiet runs, and states the differences with their times. It does not guess what a client meant.
 */
import { seconds } from '../words.js';
import { balancesOf } from './balance.js';
import { finishedGroups, ofCommits, ofShareGroups } from './committed.js';
import { errorOfBystander, KINDS, nameOf, SILENCE_MS, type Comparison, type Evidence } from './comparison.js';
import { ofDeliveries } from './delivered.js';
import { ofStuckConsumers } from './stuck.js';
import { ofWrites } from './written.js';

/** A test may have hundreds of topics. */
const MAX_OF_KIND = 5;

/** The weightiest comes first. */
export function evidenceIn(comparison: Comparison): Evidence[] {
  if ([comparison.run, ...comparison.quiet].some(({ recording }) => recording.isCut))
    return [{ kind: 'short', text: 'A run made more requests than the record keeps, so the runs cannot be compared.' }];
  const balances = balancesOf(comparison);
  const { evidence: delivered, repeated } = ofDeliveries(comparison, balances);
  const all = [
    ...silence(comparison),
    ...ofStuckConsumers(comparison),
    ...ofWrites(comparison, balances, { repeated, finished: finishedGroups(comparison, balances) }),
    ...delivered,
    ...ofCommits(comparison, balances),
    ...ofShareGroups(comparison),
    ...bystanders(comparison),
  ];
  return KINDS.flatMap((kind) => all.filter((each) => each.kind === kind).slice(0, MAX_OF_KIND));
}

function silence({ run: { recording }, hasHung }: Comparison): Evidence[] {
  const ms = recording.endedAt - (recording.requests.at(-1)?.at ?? 0);
  const text = `No client sent a request in the last ${seconds(ms)}, although the test had not ended.`;
  return hasHung && ms > SILENCE_MS ? [{ kind: 'note', text }] : [];
}

function bystanders(comparison: Comparison): Evidence[] {
  const other = errorOfBystander(comparison);
  if (other === undefined) return [];
  const text = `The fault also reached ${nameOf(comparison.run.partyOf(other).client)}, which got ${String(other.error)} for ${other.api}.`;
  return [{ kind: 'note', text }];
}
