/** The sentences of a drill's evidence, each with its check. */
import type { Drilled } from './faults.ts';
import { at, isPast, type Act, type Entry, type Ledger } from './ledger.ts';
import { dutiesOf } from './plan.ts';
import { CLIENT } from './service.ts';
import { isWithin, type Rule } from './statements.ts';
import { outputIn, truthOf } from './truth.ts';

/** Reports round to a tenth of a second, and threads round their clocks. */
const ROUNDING_MS = 80;
const MESSAGES = '(\\d+) messages?(?: was| were)?';
const WHEN = '(?:before the fault|([\\d.]+) s after the fault began), and ([\\d.]+) s before the run ended';

/** What the sentences so far were about. */
interface Context {
  topic: string;
  group: string;
  messages: readonly Entry[];
}

export function evidenceRules(drilled: Drilled): Rule[] {
  const context = { topic: '', group: '', messages: [] };
  return [
    ...topicRules(drilled, context),
    ...writeRules(drilled, context),
    ...groupRules(drilled, context),
    ...otherRules(drilled),
  ];
}

export function distinct(messages: readonly Entry[]): Entry[] {
  return messages.filter((one) => messages.find(({ value }) => value === one.value) === one);
}

/** The values of each key in their order, without repeats. */
function lanesOf(ledger: Ledger, topic: string): string[][] {
  const messages = distinct(ledger.in(topic));
  return ['a', 'd'].map((key) => messages.flatMap((each) => (each.key === key ? String(each.value) : [])));
}

function isWhen({ ledger, end }: Drilled, acts: readonly Act[], since: string, left: string): boolean {
  const isBeforeEnd = (seconds: number, slackMs: number) => (act: Act) =>
    isWithin(`${seconds * 1_000}`, end.began - act.ended - slackMs, end.ended - act.began + slackMs);
  const struck = ledger.acts.filter(({ name }) => ['produce', 'offsetCommit', 'fetch'].includes(name));
  const isFaultTime = since === '' || struck.some(isBeforeEnd(Number(left) + Number(since), 2 * ROUNDING_MS));
  return isFaultTime && acts.some(isBeforeEnd(Number(left), ROUNDING_MS));
}

function topicRules({ ledger, quiet }: Drilled, context: Context): Rule[] {
  const isUsual = ({ value }: Entry) => quiet.some((run) => run.in(context.topic).some((each) => each.value === value));
  const isBeginning = (topic: string) =>
    lanesOf(ledger, topic).every((lane, key) =>
      lane.every((value, index) => lanesOf(quiet[0] as Ledger, topic)[key]?.[index] === value),
    );
  return [
    [
      `Topic (\\w+) has ${MESSAGES}( apart from repeats)?, and (\\d+(?: or \\d+)?) without the fault`,
      (topic, count, apart, usual) => {
        const messages = ledger.in((context.topic = topic));
        const sizes = new Set(quiet.map((run) => String(run.in(topic).length)));
        const isSize = (apart ? distinct(messages) : messages).length === Number(count);
        return isSize && usual.split(' or ').sort().join() === [...sizes].sort().join();
      },
    ],
    [
      'No quiet run has (\\d+) of them',
      (count) => {
        const others = ledger.in(context.topic).filter((each) => !isUsual(each));
        return isWithin(count, distinct(others).length, others.length);
      },
    ],
    ['They are not the first ones of the quiet runs', () => !isBeginning(context.topic)],
    [
      'The order changed in topic (\\w+): a message came before an earlier one with its key',
      (topic) => {
        const usual = (quiet[0] as Ledger).in(topic).map(({ value }) => value);
        const overtakes = (one: Entry, other: Entry) =>
          one.key === other.key && one.offset < other.offset && usual.indexOf(one.value) > usual.indexOf(other.value);
        const firsts = distinct(ledger.in(topic));
        context.messages = firsts.filter((one) => firsts.some((other) => overtakes(one, other)));
        return context.messages.length > 0;
      },
    ],
    [
      'The runs cannot be compared, since the messages of topic (\\w+) or their order differ between the quiet runs',
      (topic) => new Set(quiet.map((run) => JSON.stringify(lanesOf(run, topic)))).size > 1,
    ],
    [
      `${MESSAGES} written twice to (\\w+) by client ${CLIENT}`,
      (count, topic) => ledger.in(topic).length - distinct(ledger.in(topic)).length === Number(count),
    ],
    ['which writes without idempotence', () => ledger.all('initProducerId').length === 0],
    ['as a new write of an idempotent producer', () => ledger.all('initProducerId').length > 0],
  ];
}

function writeRules(drilled: Drilled, context: Context): Rule[] {
  const { plan, ledger } = drilled;
  const truth = truthOf(plan, ledger);
  const writesOf = (messages: readonly Entry[]) =>
    ledger
      .all('produce')
      .filter(({ entries }) =>
        messages.some(({ topic, value }) => topic === entries[0]?.topic && value === entries[0].value),
      );
  const unstored = (topic: string) =>
    distinct(ledger.all('produce').flatMap(({ entries }) => entries.filter((each) => each.topic === topic))).filter(
      ({ value }) => !ledger.in(topic).some((each) => each.value === value),
    );
  const duties = (message: Entry) => dutiesOf([outputIn(message)]);
  const outcomes: Record<string, (message: Entry) => boolean> = {
    ' and never stored, although the input was committed': (each) =>
      duties(each).some((duty) => truth.lost.includes(duty) || truth.abandoned.includes(duty)),
    ', and the client was still trying': (each) =>
      !ledger.hasStopped && duties(each).every((duty) => ledger.owed.has(duty)),
    ' and had not been stored when the run ended': () => true,
  };
  return [
    [`Writes of client ${CLIENT} to topic (\\w+)`, (topic) => unstored((context.topic = topic)).length > 0],
    [
      `${MESSAGES} acknowledged and lost: (?:(with acks=1, no follower had a copy)|the producer had used that sequence number for another write)`,
      (count, hasNoCopy) => {
        context.messages = truth.vanished.filter(({ topic }) => topic === context.topic);
        const isWhy = hasNoCopy ? plan.bug === 'acks-1' : ledger.all('initProducerId').length > 0;
        return isWhy && isWithin(count, 1, context.messages.length);
      },
    ],
    [
      `${MESSAGES} (refused|sent)(${Object.keys(outcomes).join('|')})`,
      (count, how, outcome) => {
        const isRefused = (each: Entry) => writesOf([each]).some(({ error }) => /^[A-Z_]+$/.test(String(error)));
        context.messages = unstored(context.topic).filter(
          (each) => outcomes[outcome]?.(each) === true && (how === 'sent' || isRefused(each)),
        );
        return isWithin(count, 1, context.messages.length);
      },
    ],
    [
      '(?:It|The first) was (?:for|at offset (\\d+) of) partition (\\d+)(?:, with the key "(\\w+)")?',
      (offset, partition, key) =>
        context.messages.some((each) => {
          const isThere = each.partition === Number(partition) && [String(each.offset), ''].includes(offset);
          return isThere && [each.key, ''].includes(key);
        }),
    ],
    [
      `The last attempt (?:came|got (\\w+),) ${WHEN}`,
      (error, since, left) => {
        const lasts = context.messages.flatMap((each) => writesOf([each]).at(-1) ?? []);
        return isWhen(
          drilled,
          lasts.filter((act) => error === '' || act.error === error),
          since,
          left,
        );
      },
    ],
    [
      `A write of client ${CLIENT} to topic (\\w+) was stored ([\\d.]+) s after its first attempt`,
      (topic, time) =>
        ledger.in(topic).some((each) => {
          const writes = writesOf([each]);
          const [first] = writes;
          const ms = Number(time) * 1_000;
          const fits = ({ began, ended }: Act) =>
            first !== undefined && ms >= began - first.ended - ROUNDING_MS && ms <= ended - first.began + ROUNDING_MS;
          return writes.slice(1).some(fits);
        }),
    ],
  ];
}

function groupRules(drilled: Drilled, context: Context): Rule[] {
  const { plan, ledger } = drilled;
  const isGot = (order: Entry) => ledger.deliveries(context.group, order) > 0;
  const isOpen = (order: Entry) => !ledger.isCommitted(context.group, order);
  const names = (count: string, fits: (order: Entry) => boolean) =>
    isWithin(count, 1, (context.messages = ledger.sent.filter(fits)).length);
  const isSkipped = (order: Entry) =>
    truthOf(plan, ledger).skipped.some((each) => each.group === context.group && at(order)(each.order));
  const own = () => ledger.acts.filter(({ group }) => group === context.group);
  return [
    ['Group (\\w+)', (group) => ledger.all('joinGroup', { group: (context.group = group) }).length > 0],
    [`went past ${MESSAGES} of topic orders that it never got`, (count) => names(count, isSkipped)],
    [
      `asked for the end of the log and went on from there, without a commit of ${MESSAGES} of topic orders`,
      (count) => {
        const positions = ledger.all('fetch', { group: context.group }).flatMap(({ entries }) => entries);
        return plan.bug === 'latest' && names(count, (order) => positions.some((each) => isPast(each, order)));
      },
    ],
    [
      `committed ${MESSAGES} of topic orders while the registry refused lookups`,
      (count) => ledger.refusedLookups > 0 && names(count, (order) => !isOpen(order)),
    ],
    [`did not get ${MESSAGES} that a quiet run delivers`, (count) => names(count, (order) => !isGot(order))],
    [`left ${MESSAGES} uncommitted`, (count) => names(count, isOpen)],
    [
      `Its last member left ${WHEN}`,
      (since, left) => isWhen(drilled, ledger.all('leaveGroup', { group: context.group }).slice(-1), since, left),
    ],
    [`The last sign of life of a member came ${WHEN}`, (since, left) => isWhen(drilled, own(), since, left)],
    [
      `${MESSAGES} delivered again from orders to (?:group (\\w+)|client ${CLIENT})`,
      (count, group) => {
        const repeats = (group ? [group] : ['billing', 'audit']).flatMap((each) =>
          ledger.sent.map((order) => Math.max(0, ledger.deliveries(each, order) - 1)),
        );
        return isWithin(
          count,
          1,
          repeats.reduce((one, other) => one + other),
        );
      },
    ],
  ];
}

function otherRules({ ledger, end }: Drilled): Rule[] {
  const methodOf = (api: string) => (api === 'FindCoordinator' ? 'findGroupCoordinator' : api).toLowerCase();
  return [
    [
      `(?:After the fault, )?client ${CLIENT} got (\\w+) for (\\w+)`,
      (error, api) => ledger.acts.some((act) => act.name.toLowerCase() === methodOf(api) && act.error === error),
    ],
    // The brokers may count a lookup that came just as the outage ended.
    [
      'The registry refused (\\d+) schema lookups? with status 503',
      (count) => isWithin(count, ledger.refusedLookups, ledger.refusedLookups + 1),
    ],
    [
      'No client sent a request in the last ([\\d.]+) s of the run',
      (time) => ledger.all('fetch').every(({ began }) => began <= end.ended - Number(time) * 1_000 + ROUNDING_MS),
    ],
  ];
}
