/** Deduplicates the entries of a request, so that repeating a name does not multiply the response. */
import { refusesLikeKafka } from '../../findings/findings.ts';
import type { RequestContext } from './handler.ts';
import { invalidRequest } from './outcome.ts';

export const LISTED_TWICE = invalidRequest('The entry is listed more than once in the request.');

/** For APIs in which Kafka refuses duplicate entries. Only strict brokers separate them, grouped in `repeated`. */
export function splitRepeated<Entry>(
  context: RequestContext,
  entries: readonly Entry[],
  keyOf: (entry: Entry) => string,
): { readonly once: readonly Entry[]; readonly repeated: readonly (readonly [Entry, ...Entry[]])[] } {
  const groups = [...Map.groupBy(entries, keyOf).values()];
  const describe = (): string =>
    'listed a topic, a resource or a setting twice in one request; Apache Kafka responds with INVALID_REQUEST';
  if (groups.length === entries.length || !refusesLikeKafka(context, 'repeated-entry', describe))
    return { once: entries, repeated: [] };
  return {
    once: groups.filter(({ length }) => length === 1).flat(),
    repeated: groups.filter(({ length }) => length > 1),
  };
}

/** Keeps the last entry with each key. */
export function onceEach<Entry>(entries: readonly Entry[], keyOf: (entry: Entry) => string): Entry[] {
  return [...new Map(entries.map((entry) => [keyOf(entry), entry])).values()];
}

interface ListedTopic {
  readonly name: string;
  readonly topicId?: string;
  readonly partitionIndexes: readonly number[];
}

/** Lists each topic once, with each of its partitions once. */
export function mergeTopics<Topic extends ListedTopic>(topics: readonly Topic[]): Topic[] {
  return Array.from(Map.groupBy(topics, ({ name, topicId = '' }) => topicId + name).values(), (same) => ({
    ...same[0],
    partitionIndexes: [...new Set(same.flatMap(({ partitionIndexes }) => partitionIndexes))],
  }));
}
