/** Iterates over the partitions of requests and responses, regardless of each API's field names. */
import { errorName } from '../../protocol/error-codes.ts';
import type { RequestOf } from '../../protocol/api.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import type { Request } from '../../protocol/frames.ts';
import type { fetch } from '../../protocol/schemas/records.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { Broker } from '../broker.ts';
import { isIncremental, wantedIn } from '../fetch-sessions.ts';
import type { NamedPartition } from '../log/partition-state.ts';
import { handlerOf, listIn, type Values } from '../connection/dispatch.ts';

/** The fields that lead to the partitions of a message. */
export type Path = readonly [topics: string, partitions: string, index: string];

export interface PartitionEntry extends NamedPartition {
  readonly id: string;
  readonly fields: Values;
}

/** The responses of all other APIs use the same field names as their requests. */
const RESPONSE_PATHS: Readonly<Record<string, Path>> = {
  Produce: ['responses', 'partitionResponses', 'index'],
  Fetch: ['responses', 'partitions', 'partitionIndex'],
  ShareFetch: ['responses', 'partitions', 'partitionIndex'],
  ShareAcknowledge: ['responses', 'partitions', 'partitionIndex'],
};
const NO_PATH: Path = ['', '', ''];

export function requestPath(request: Request): Path {
  return handlerOf(request).partitions ?? NO_PATH;
}

export function responsePath(request: Request): Path {
  return RESPONSE_PATHS[request.api.name] ?? requestPath(request);
}

export function entriesIn(broker: Broker, message: object, [topics, partitions, index]: Path): PartitionEntry[] {
  return listIn(message, topics).flatMap((topic) =>
    listIn(topic, partitions).map((fields) => entryOf(broker, topic, fields, index)),
  );
}

/** Copies a message. `change` returns the new fields of a partition, or null to leave it out. */
export function changeEntries(
  broker: Broker,
  message: object,
  [topics, partitions, index]: Path,
  change: (entry: PartitionEntry) => Values | null,
): Values {
  const changed = listIn(message, topics).flatMap((topic) => {
    const kept = listIn(topic, partitions).flatMap((fields) => change(entryOf(broker, topic, fields, index)) ?? []);
    return kept.length === 0 ? [] : [{ ...topic, [partitions]: kept }];
  });
  return { ...message, [topics]: changed };
}

/** The offset at which a Fetch reads each partition, by `id`. This includes those that only its session names. */
export function fetchOffsetsOf(broker: Broker, { message }: Request): ReadonlyMap<string, number> {
  const request = message as RequestOf<typeof fetch>;
  const session = isIncremental(request) ? broker.fetchSessions.find(request.sessionId) : undefined;
  return new Map(
    Array.from(session?.partitions.values() ?? wantedIn(request), ({ topic, request: wanted }) => [
      entryOf(broker, topic, wanted, 'partition').id,
      wanted.fetchOffset,
    ]),
  );
}

const ERROR_FIELDS = new Set(['errorCode', 'partitionErrorCode', 'acknowledgeErrorCode']);

/** The name of the first error at any depth. Null: there is none. */
export function findErrorIn(message: unknown): string | null {
  if (typeof message !== 'object' || message === null || message instanceof Uint8Array) return null;
  for (const [name, value] of Object.entries(message)) {
    const isCode = ERROR_FIELDS.has(name) && typeof value === 'number';
    const found = isCode && value !== 0 ? errorName(value) : findErrorIn(value);
    if (found !== null) return found;
  }
  return null;
}

function entryOf(broker: Broker, of: Values, fields: Values, index: string): PartitionEntry {
  // Fetch calls the name `topic`. Newer versions contain the id instead.
  const { name, topic: fetched, topicId = NO_UUID } = of as Partial<Record<'name' | 'topic' | 'topicId', string>>;
  const topic = topicId === NO_UUID ? (name ?? fetched ?? '') : (broker.findTopicById(topicId)?.info.name ?? topicId);
  const partition = fields[index] as number;
  return { id: partitionId(topic, partition), topic, partition, fields };
}
