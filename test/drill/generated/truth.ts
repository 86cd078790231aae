/** What has become of each order in a run, by the ledger and by what the service is meant to do. */
import { at, isPast, type Entry, type Ledger } from './ledger.ts';
import { dutiesOf, ORDERS, outputsOf, type Output, type Plan } from './plan.ts';
import { CLIENT, GROUP } from './service.ts';

export type Truth = ReturnType<typeof truthOf>;

export function outputIn({ value = '' }: Entry): Output {
  return JSON.parse(value) as Output;
}

/** The duties that these messages fulfil, in their order. A dead letter for a failed write fulfils none. */
export function fulfilledBy(messages: readonly Entry[]): string[] {
  const outputs = messages.filter(({ topic }) => topic !== 'orders');
  return dutiesOf(outputs.flatMap((each) => (outputIn(each).topic === each.topic ? outputIn(each) : [])));
}

/** The duties of one topic and key, which must be fulfilled in this order. */
export function chainsOf(plan: Plan): string[][] {
  const outputs = outputsOf(plan, ORDERS);
  const nameOf = ({ topic, key }: Output) => `${topic} ${key}`;
  return Array.from(new Set(outputs.map(nameOf)), (name) => dutiesOf(outputs.filter((each) => nameOf(each) === name)));
}

export function truthOf(plan: Plan, ledger: Ledger) {
  const fulfilled = fulfilledBy(ledger.stored);
  const firsts = [...new Set(fulfilled)];
  const missing = chainsOf(plan)
    .flat()
    .filter((duty) => !firsts.includes(duty));
  const orderOf = (duty: string) => ledger.sent.find(({ value }) => duty.endsWith(` ${value}`)) as Entry;
  const isOwed = (duty: string) => ledger.owed.has(duty) && !ledger.hasStopped;
  const isGone = (duty: string) => ledger.isCommitted(GROUP, orderOf(duty)) && !isOwed(duty);
  const lost = missing.filter((duty) => isGone(duty) && !ledger.diverted.has(duty));
  const vanished = ledger
    .all('produce', { client: CLIENT, error: null })
    .flatMap(({ entries }) => entries)
    .filter((entry) => !ledger.stored.some((each) => at(entry)(each) && each.value === entry.value));
  const isMissed = (message: Entry) => fulfilledBy([message]).some((duty) => missing.includes(duty));
  const skipped = [GROUP, 'audit'].flatMap((group) =>
    ledger.sent.flatMap((order) => (hasSkipped(ledger, group, order) ? { group, order } : [])),
  );
  // A gap counts too: the missing result can only come after a later one.
  const disordered = chainsOf(plan).filter((chain) =>
    firsts.filter((duty) => chain.includes(duty)).some((duty, index) => duty !== chain[index]),
  );
  const losses = [
    ...lost.map((duty) => `${duty} is lost`),
    ...vanished.filter(isMissed).map(({ value }) => `${value} was acknowledged and lost`),
    ...skipped.map(({ group, order }) => `${group} has skipped ${order.value}`),
  ];
  const harms = [
    ...losses,
    ...Array.from(ledger.diverted, (duty) => `${duty} is a dead letter`),
    ...disordered.map((chain) => `${chain.join(', ')} are not in this order`),
  ];
  return {
    missing,
    lost,
    /**
     * The test has stopped the service between its commit and its write. No restart would bring these results, so a
     * drill may call them lost. It need not, since it cannot always see that the service has stopped trying.
     */
    abandoned: missing.filter((duty) => isOwed(duty) && ledger.isCommitted(GROUP, orderOf(duty))),
    vanished,
    skipped,
    disordered,
    losses,
    harms,
    hasRepeats: firsts.length < fulfilled.length || ledger.sent.some((order) => isRedelivered(ledger, order)),
    /** Nothing is lost yet, but only a restart of the service would bring the rest. */
    isStalled: ledger.hasStopped || missing.some((duty) => ledger.dropped.has(duty)),
  };
}

function hasSkipped(ledger: Ledger, group: string, order: Entry): boolean {
  const isBeyond = ledger.all('fetch', { group }).some(({ entries }) => entries.some((each) => isPast(each, order)));
  return isBeyond && ledger.deliveries(group, order) === 0;
}

function isRedelivered(ledger: Ledger, order: Entry): boolean {
  return [GROUP, 'audit'].some((group) => ledger.deliveries(group, order) > 1);
}
