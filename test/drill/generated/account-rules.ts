/** Checks the cells of a drill's accounts, and the precondition of its remedy. */
import type { DrillAccount } from '../../../src/index.ts';
import { distinct } from './evidence-rules.ts';
import type { Drilled } from './faults.ts';
import { at, beside, DRILL, isPast, NO_RESPONSE, type Ledger } from './ledger.ts';
import { OUTPUT_TOPICS } from './plan.ts';
import { CLIENT } from './service.ts';
import { isWithin, type Rule } from './statements.ts';

export function checkAccounts({ result, ledger, quiet }: Drilled) {
  const rows = result.accounts ?? [];
  const errors = rows.flatMap((row) => {
    const cells = [row.count, ...row.quiet];
    const truths = [ledger, ...quiet].map((run) => countOf(run, row));
    // A write to a dead broker never arrives.
    const unanswered = row.step === 'not stored' ? ledger.all('produce', { error: NO_RESPONSE }).length : 0;
    const mosts = [ledger, ...quiet].map((run) => mostOf(run, row));
    const isTrue = truths.every((truth, run) =>
      isWithin(`${cells[run]}`, truth - (run === 0 ? unanswered : 0), mosts[run] ?? truth),
    );
    return isTrue ? [] : `the accounts have ${JSON.stringify(row)}, but the ledger ${truths.join()}`;
  });
  return { checked: 3 * rows.length, errors };
}

/** A commit counts although a later one goes back, or the service stops before its response. */
function mostOf(ledger: Ledger, row: DrillAccount): number {
  if (row.step !== 'committed') return countOf(ledger, row);
  const commits = ledger.all('offsetCommit', { group: row.party.replace('group ', '') });
  const offsets = commits
    .filter(({ error }) => error === null || error === NO_RESPONSE)
    .flatMap(({ entries }) => entries);
  return ledger.in(row.topic).filter((order) => offsets.filter(beside(order)).some((each) => isPast(each, order)))
    .length;
}

/** NaN: the row is unknown. */
function countOf(ledger: Ledger, { topic, step, party }: DrillAccount): number {
  const group = /^group (\w+)$/.exec(party)?.[1];
  const writes = ledger.all('produce', { client: CLIENT }).filter(({ topics }) => topics.includes(topic));
  switch (`${step}, ${group === undefined ? party : 'a group'}`) {
    case 'written, the helpers':
      return topic === 'orders' ? ledger.sent.length : 0;
    case `written, ${DRILL}`:
      return topic === 'orders' ? ledger.in(topic).length - ledger.sent.length : 0;
    case `written, client ${CLIENT}`:
      return topic === 'orders' ? 0 : ledger.in(topic).length;
    case `not stored, client ${CLIENT}`:
      return writes.length - ledger.in(topic).length;
    case 'delivered, a group':
    case `delivered, client ${CLIENT}`:
      return ledger.all('fetch', group === undefined ? {} : { group }).flatMap(({ got }) => got).length;
    case 'committed, a group':
      return ledger
        .in(topic)
        .filter((order) => ledger.sent.some(at(order)) || ledger.deliveries(String(group), order) > 0)
        .filter((order) => ledger.isCommitted(String(group), order)).length;
    default:
      return NaN;
  }
}

/** A remedy is right only for a service that lacks the setting, in a run that shows the symptom. */
export function remedyRules({ plan, ledger }: Drilled): Rule[] {
  const hasCopies = OUTPUT_TOPICS.some((topic) => distinct(ledger.in(topic)).length < ledger.in(topic).length);
  return [
    ['Write with acks=all, and let the producer retry each write that fails', () => plan.bug === 'acks-1'],
    ['Set auto.offset.reset=earliest, or fromBeginning: true in kafkajs', () => plan.bug === 'latest'],
    [
      'Make the producer idempotent \\(enable.idempotence=true, or idempotent: true in kafkajs\\), and leave retries to it',
      () => hasCopies && ledger.all('initProducerId').length === 0,
    ],
    // The services write one message of a key at a time, unless they put a failed one aside themselves.
    ['Keep the order with idempotence, or with one request in flight', () => false],
  ];
}
