/** Builds the report's accounts: a small table of what each party wrote, received and committed in each test. */
import { sum } from '../recording.ts';
import type { DrillAccount } from '../report.ts';
import type { Delivery, Sent } from './account.ts';
import type { Comparison } from './comparison.ts';
import type { Run } from './groups.ts';

const MAX_ROWS = 12;
/** How the table names senders that are not Kafka clients, by the name of their call. */
const SENDERS: Readonly<Record<string, string>> = { send: 'the helpers', plant: 'the drill' };

type Entry = Pick<DrillAccount, 'test' | 'topic' | 'step' | 'party'> & {
  readonly count: number;
  readonly connection?: string;
};

/**
 * Returns the rows of the test that the fault hit, and all rows that differ from a quiet run. The latter have priority.
 */
export function tableOf({ run, quiet, hit }: Comparison): DrillAccount[] {
  // If a delivery's group is unknown in one run, all runs name the client instead, so that the columns can be compared.
  const doubtful = new Set(
    [run, ...quiet].flatMap(({ groups, readers }) =>
      [...groups.values()].flatMap(({ possible }) => possible.flatMap((each) => (readers.has(each) ? [] : each.topic))),
    ),
  );
  const runs = [run, ...quiet].map((each) =>
    Map.groupBy(entriesOf(each, doubtful), ({ test, topic, step, party }) =>
      JSON.stringify([test, topic, step, party]),
    ),
  );
  const rows = Array.from(new Set(runs.flatMap((each) => [...each.keys()])), (key): DrillAccount => {
    const [own = [], one = [], other = []] = runs.map((each) => each.get(key));
    const { test, topic, step, party } = (own[0] ?? one[0] ?? other[0]) as Entry;
    const total = (entries: readonly Entry[]): number => sum(entries.map(({ count }) => count));
    const connections = new Set(own.flatMap(({ connection }) => connection ?? [])).size;
    return { test, topic, step, party, connections, count: total(own), quiet: [total(other), total(one)] };
  });
  const differs = ({ count, quiet: usual }: DrillAccount): boolean => usual.some((each) => each !== count);
  const struck = run.account.testAt(hit.at) || null;
  const kept = new Set([...rows.filter(differs), ...rows.filter(({ test }) => test === struck)].values());
  const shown = new Set([...kept].slice(0, MAX_ROWS));
  const inOrder = rows.filter((row) => shown.has(row));
  return [...Map.groupBy(inOrder, ({ test, topic }) => `${topic} ${test}`).values()].flat();
}

function entriesOf({ account, groups, readers }: Run, doubtful: ReadonlySet<string>): Entry[] {
  const entry = (at: number, topic: string, step: Entry['step'], party: string): Entry => {
    return { test: account.testAt(at) || null, topic, step, party, count: 1 };
  };
  const ofWrite = (step: Entry['step'], { topic, write: { request } }: Sent): Entry => {
    return { ...entry(request.at, topic, step, account.nameOf(request)), connection: request.connection };
  };
  const ofDelivery = (delivery: Delivery): Entry => {
    const { request, topic, messages } = delivery;
    const party = (doubtful.has(topic) ? undefined : readers.get(delivery)) ?? account.nameOf(request);
    return {
      ...entry(request.answeredAt, topic, 'delivered', party),
      count: messages.length,
      connection: request.connection,
    };
  };
  return [
    ...(account.recording.calls ?? []).flatMap(({ name, at, subject, count = 0 }) => {
      const party = SENDERS[name];
      return party === undefined ? [] : { ...entry(at, account.topicLabel(subject), 'written', party), count };
    }),
    ...account.stored.map((each) => ofWrite('written', each)),
    ...account.failed.map((each) => ofWrite('not stored', each)),
    ...account.deliveries.map(ofDelivery),
    ...[...groups.values()].flatMap(({ name, receipts }) =>
      [...receipts.values()].flatMap(({ message, committedAt: at }) =>
        at < Infinity ? entry(at, message.topic, 'committed', `group ${name}`) : [],
      ),
    ),
  ];
}
