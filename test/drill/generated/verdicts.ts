/** Checks what a drill with `failOn: 'harm'` has decided about a run. */
import { failureLines, resultLine } from '../../../src/drill/output/report-text.ts';
import { gated } from '../../../src/drill/verdicts/gate.ts';
import type { Drilled } from './faults.ts';
import { NO_RESPONSE } from './ledger.ts';
import { GROUP } from './service.ts';
import { truthOf, type Truth } from './truth.ts';

export function countsAsFailure({ result }: Pick<Drilled, 'result'>): boolean {
  return (result.outcome === 'failed' || result.outcome === 'timed-out') && result.excused === null;
}

/** One sentence for each wrong decision. */
export function checkVerdict(drilled: Drilled): string[] {
  const { plan, result, runs, ledger } = drilled;
  const truth = truthOf(plan, ledger);
  const harms = runs.flatMap((run) => (run.hasPassed ? [] : truthOf(plan, run.ledger).harms));
  // An acknowledged message counts as lost even if later work has made up for it.
  const truths = runs.map((run) => truthOf(plan, run.ledger));
  const losses = truths.flatMap((each) => [
    ...each.losses,
    ...each.abandoned,
    ...each.vanished.map(({ value }) => String(value)),
  ]);
  const fails = countsAsFailure(drilled);
  const errors = {
    [`harm was permitted: ${harms.join('; ')}`]: !fails && harms.length > 0,
    [`a loss that can be named has passed the gate: ${losses.join('; ')}`]: !fails && canBeNamed(drilled, truth),
    'a passed test without a loss has failed the gate':
      fails && losses.length === 0 && runs.every((run) => run.hasPassed),
    'a loss is claimed, but there was none': result.hasLoss && losses.length === 0,
    'duplicates are permitted, but nothing was repeated': result.permitted === 'duplicates' && !truth.hasRepeats,
    'duplicates are permitted, but results are missing': result.permitted === 'duplicates' && truth.missing.length > 0,
  };
  return [...Object.keys(errors).filter((error) => errors[error]), ...checkPlainWording(drilled, truth)];
}

/** Checks what a drill without `failOn: 'harm'` would print about the same run. */
function checkPlainWording({ result }: Drilled, truth: Truth): string[] {
  const text = gated([{ ...result, excused: null }], { failOn: 'any', known: new Set() })
    .flatMap((plain) => [resultLine(plain), ...failureLines(plain)])
    .join('\n');
  const errors = {
    'a plain drill calls a failure permitted': /permit/i.test(text),
    'duplicates are called the effect, but nothing was repeated':
      text.includes('can cause these duplicates') && !truth.hasRepeats,
    'a delay is called the effect, but there was harm': text.includes('can cause this delay') && truth.harms.length > 0,
  };
  return Object.entries(errors).flatMap(([error, applies]) => (applies ? error : []));
}

/** The three kinds of loss that fail the gate even if the test has passed. */
function canBeNamed({ plan, ledger }: Drilled, { lost, vanished, skipped }: Truth): boolean {
  const isSteady = !plan.parts.includes('random-ids') && !plan.parts.includes('batch');
  // A write without a response may never have arrived.
  const refused = ledger
    .all('produce')
    .flatMap(({ error, entries }) => (error === null || error === NO_RESPONSE ? [] : entries));
  const isDropped = (duty: string) => {
    const order = ledger.sent.find(({ value }) => duty.endsWith(` ${value}`));
    const isOnce = order !== undefined && ledger.deliveries(GROUP, order) === 1;
    return isOnce && refused.some(({ topic, value }) => duty.startsWith(topic) && value?.includes(`"${order.value}"`));
  };
  const isPassed = skipped.some(({ group, order }) => ledger.isCommitted(group, order));
  // Otherwise the message may belong to the input that is still open.
  const isAllCommitted = ledger.sent.every((order) => ledger.isCommitted(GROUP, order));
  const isGone = vanished.some(({ value }) => !ledger.stored.some((each) => each.value === value));
  return isGone || isPassed || (isSteady && isAllCommitted && lost.some(isDropped));
}
