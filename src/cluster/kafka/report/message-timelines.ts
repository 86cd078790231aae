/**
 * Follows the messages of a test, topic by topic: who wrote them, who received them, and which group committed them.
 * Pure.
 */
import type { ConnectionRecord, Span } from '../../../kafka/broker/clients/activity.ts';
import type { Written } from '../../../kafka/broker/control/written-since.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { TestActivity } from './test-activity.ts';
import { nameOf } from './words.ts';

/** What one party has done with the messages of a topic. Times are in Unix ms. */
export interface Step {
  readonly who: string;
  readonly firstAt: number;
  readonly lastAt: number;
}

export interface MessageTimeline {
  readonly topic: string;
  readonly partitions: readonly Written[];
  readonly messages: number;
  readonly aborted: number;
  readonly undecided: number;
  readonly writes: readonly Step[];
  /**
   * `count`: the number of distinct messages. Clients with the same id count as one, since a Fetch does not tell them
   * apart.
   */
  readonly deliveries: readonly (Step & { readonly count: number })[];
  /**
   * The commits of the groups that read the topic. `at`: when the last commit for these messages arrived, if that was
   * recorded.
   */
  readonly commits: readonly {
    readonly groupId: string;
    readonly share: 'all' | 'some' | 'none';
    readonly at: number | null;
  }[];
}

/** One timeline per topic, in the order of their first writes. */
export function followMessages(seen: TestActivity): MessageTimeline[] {
  const passages = Map.groupBy(seen.connections.flatMap(passagesOf), ({ topic }) => topic);
  const timelines = Array.from(
    Map.groupBy(seen.written, ({ topic }) => topic),
    ([topic, partitions]) => follow(seen, partitions, topic, passages.get(topic) ?? []),
  );
  const startOf = ({ writes }: MessageTimeline): number =>
    Math.min(Number.MAX_VALUE, ...writes.map(({ firstAt }) => firstAt));
  return timelines.sort((one, other) => startOf(one) - startOf(other) || one.topic.localeCompare(other.topic));
}

type Passage = ConnectionRecord['partitions'][number] & { readonly who: string };

function passagesOf(connection: ConnectionRecord): Passage[] {
  return connection.partitions.map((record) => ({ ...record, who: nameOf(connection) }));
}

function follow(
  seen: TestActivity,
  partitions: readonly Written[],
  topic: string,
  passages: readonly Passage[],
): MessageTimeline {
  const total = (kind: 'messages' | 'aborted' | 'undecided'): number =>
    partitions.reduce((sum, each) => sum + each[kind], 0);
  const isRecent = ({ lastAt }: Span): boolean => lastAt >= seen.beganAt;
  const sendsOf = (call: string): Pick<Span, 'firstAt' | 'lastAt'>[] =>
    seen.calls.flatMap(({ name, subject, at, count = 0 }) =>
      name === call && subject === topic && count > 0 ? { firstAt: at, lastAt: at } : [],
    );
  const byParty = [...Map.groupBy(passages, ({ who }) => who)];
  const deliveries = byParty.flatMap(([who, own]) => {
    const byPartition = Map.groupBy(own, ({ partition }) => partition);
    const received = partitions.map((written) => {
      const spans = byPartition.get(written.partition)?.flatMap(({ delivered }) => delivered) ?? [];
      return {
        written,
        spans: spans.filter((span) => isRecent(span) && span.to > written.from && span.from < written.to),
      };
    });
    const count = received.reduce((sum, { written, spans }) => sum + countCovered(written, spans), 0);
    return stepOf(
      who,
      received.flatMap(({ spans }) => spans),
    ).map((step) => ({ ...step, count }));
  });
  return {
    topic,
    partitions,
    messages: total('messages'),
    aborted: total('aborted'),
    undecided: total('undecided'),
    writes: [
      ...stepOf('the drill', sendsOf('plant')),
      ...stepOf('the test', sendsOf('send')),
      ...byParty.flatMap(([who, own]) =>
        stepOf(
          who,
          own.flatMap(({ written }) => written.filter(isRecent)),
        ),
      ),
    ],
    deliveries,
    commits: findCommits(
      seen,
      partitions.filter(({ messages }) => messages > 0),
      passages,
    ),
  };
}

/** Returns no step if `times` is empty. */
function stepOf(who: string, times: readonly Pick<Span, 'firstAt' | 'lastAt'>[]): Step[] {
  const firstAt = times.reduce((first, each) => Math.min(first, each.firstAt), Infinity);
  const lastAt = times.reduce((last, each) => Math.max(last, each.lastAt), 0);
  return times.length === 0 ? [] : [{ who, firstAt, lastAt }];
}

/** A message that was delivered twice counts once. */
function countCovered(written: Written, spans: readonly Span[]): number {
  let count = 0;
  let next = written.from;
  for (const span of spans.toSorted((one, other) => one.from - other.from)) {
    const end = Math.min(span.to, written.to);
    count += Math.max(0, Math.min(span.count, end - Math.max(span.from, next)));
    next = Math.max(next, end);
  }
  return Math.min(count, written.messages);
}

function findCommits(
  { groups }: TestActivity,
  partitions: readonly Written[],
  passages: readonly Passage[],
): MessageTimeline['commits'] {
  const [{ topic } = { topic: null }] = partitions;
  const starts = new Map(partitions.map(({ partition, from }) => [partition, from]));
  return (topic === null ? [] : (groups ?? [])).flatMap(({ groupId, offsets, subscribed }) => {
    const committed = new Map(offsets.map((each) => [partitionId(each.topic, each.partition), each.offset]));
    const offsetIn = (written: Written): number => committed.get(partitionId(written.topic, written.partition)) ?? -1;
    const isSome = partitions.some((written) => offsetIn(written) > written.from);
    if (!isSome) return subscribed.includes(topic ?? '') ? { groupId, share: 'none' as const, at: null } : [];
    const times = passages.flatMap(({ partition, commits }) =>
      commits.filter((each) => each.groupId === groupId && each.offset > (starts.get(partition) ?? Infinity)),
    );
    const share = partitions.every((written) => offsetIn(written) >= written.to) ? 'all' : 'some';
    return {
      groupId,
      share,
      at: times.length === 0 ? null : times.reduce((last, { firstAt }) => Math.max(last, firstAt), 0),
    };
  });
}
