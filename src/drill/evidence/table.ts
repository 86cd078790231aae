/** The accounts as a small table: what each party wrote, got and committed in each test. */
import { groupBy } from '../../collections/group-by.js';
import { sum } from '../recording.js';
import type { DrillAccount } from '../report.js';
import type { Comparison } from './comparison.js';
import type { Run } from './groups.js';

const MAX_ROWS = 12;

type Entry = Pick<DrillAccount, 'test' | 'topic' | 'step' | 'party'> & {
  readonly count: number;
  readonly connection?: string;
};

/** The rows of the test that was struck, and all that differ from a quiet run. Those are kept first. */
export function tableOf({ run, quiet, hit }: Comparison): DrillAccount[] {
  const runs = [run, ...quiet].map((each) =>
    groupBy(entriesOf(each), ({ test, topic, step, party }) => JSON.stringify([test, topic, step, party])),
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
  return [
    ...groupBy(
      rows.filter((row) => shown.has(row)),
      ({ test, topic }) => `${topic} ${test}`,
    ).values(),
  ].flat();
}

function entriesOf({ account, groups, readers }: Run): Entry[] {
  const entry = (at: number, topic: string, step: Entry['step'], party: string, count = 1): Entry => {
    return { test: account.testAt(at) || null, topic, step, party, count };
  };
  const writes = (all: typeof account.failed, step: Entry['step']): Entry[] =>
    all.map(({ topic, write: { request } }) => ({
      ...entry(request.at, topic, step, account.nameOf(request)),
      connection: request.connection,
    }));
  return [
    ...(account.recording.calls ?? [])
      .filter(({ name }) => name === 'send')
      .map(({ at, subject, count = 0 }) => entry(at, account.topicLabel(subject), 'written', 'the helpers', count)),
    ...writes(account.stored, 'written'),
    ...writes(account.failed, 'not stored'),
    ...account.deliveries.map((each) => {
      const { request, topic, messages } = each;
      const party = readers.get(each) ?? account.nameOf(request);
      return {
        ...entry(request.answeredAt, topic, 'delivered', party, messages.length),
        connection: request.connection,
      };
    }),
    ...[...groups.values()].flatMap(({ name, receipts }) =>
      [...receipts.values()].flatMap(({ message, committedAt: at }) =>
        at < Infinity ? entry(at, message.topic, 'committed', `group ${name}`) : [],
      ),
    ),
  ];
}
