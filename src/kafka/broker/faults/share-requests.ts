/**
 * ShareFetch and ShareAcknowledge as faults and records see them. Their sessions name partitions that requests leave
 * out.
 */
import type { RequestOf } from '../../protocol/api.ts';
import type { Request } from '../../protocol/frames.ts';
import { shareAcknowledge, shareFetch } from '../../protocol/schemas/share-records.ts';
import { memberOf, partitionsIn } from '../apis/shared/acknowledgements.ts';
import type { Broker } from '../broker.ts';
import type { SharedRange } from './recorded-requests.ts';
import { listIn, type Values } from '../connection/dispatch.ts';
import { changeEntries, entriesIn, requestPath, responsePath } from './partition-entries.ts';

/** Action names, indexed by acknowledge type. Type 0 stands for a gap. */
const ACTIONS = [null, 'accepted', 'released', 'rejected', 'renewed'] as const;

export function isShareRequest({ api }: Request): boolean {
  return api.key === shareFetch.key || api.key === shareAcknowledge.key;
}

/** Adds the partitions that a ShareFetch reads implicitly through its session. */
export function withSessionPartitions<Received extends Request>(broker: Broker, received: Received): Received {
  if (received.api.key !== shareFetch.key) return received;
  const request = received.message as RequestOf<typeof shareFetch>;
  const member = request.shareSessionEpoch > 0 ? memberOf(request) : null;
  const named = partitionsIn(request);
  const known = new Set([
    ...named.map(({ topicId, partitionIndex }) => `${topicId}:${partitionIndex}`),
    ...request.forgottenTopicsData.flatMap(({ topicId, partitions }) => partitions.map((each) => `${topicId}:${each}`)),
  ]);
  const others = ((member && broker.shareSessions.find(member)?.partitions) ?? [])
    .filter(({ topicId, partitionIndex }) => !known.has(`${topicId}:${partitionIndex}`))
    .map(({ topicId, partitionIndex }) => ({ topicId, partitionIndex, acknowledgementBatches: [] }));
  const byTopic = Map.groupBy([...named, ...others], ({ topicId }) => topicId);
  const topics = Array.from(byTopic, ([topicId, partitions]) => ({ topicId, partitions }));
  return { ...received, message: { ...request, topics } };
}

/** Replaces what the response says about the partitions with these ids. */
export function withFailed(
  broker: Broker,
  { request, response }: { readonly request: Request; readonly response: object },
  { ids, errorCode }: { readonly ids: ReadonlySet<string>; readonly errorCode: number },
): Values {
  const asked = entriesIn(broker, request.message ?? {}, requestPath(request));
  const acknowledged = asked.filter(({ fields }) => listIn(fields, 'acknowledgementBatches').length > 0);
  return changeEntries(broker, response, responsePath(request), ({ id, fields }) => {
    if (!ids.has(id)) return fields;
    const acknowledgeErrorCode = acknowledged.some((each) => each.id === id) ? errorCode : 0;
    return { ...fields, errorCode, acknowledgeErrorCode, records: new Uint8Array(0), acquiredRecords: [] };
  });
}

/** What the request has acknowledged, and then what its response has delivered. */
export function findSharedRanges(broker: Broker, request: Request, response: object | null): SharedRange[] {
  const acknowledged = entriesIn(broker, request.message ?? {}, requestPath(request)).flatMap(
    ({ topic, partition, fields }) =>
      listIn(fields, 'acknowledgementBatches').flatMap((batch) => {
        const types = new Set(batch['acknowledgeTypes'] as readonly number[]);
        const deeds = [...types].flatMap((type) => ACTIONS[type] ?? []);
        return deeds.length === 0 ? [] : [{ topic, partition, ...rangeOf(batch), deeds, deliveryCount: 0 }];
      }),
  );
  const acquired = entriesIn(broker, response ?? {}, responsePath(request)).flatMap(({ topic, partition, fields }) =>
    listIn(fields, 'acquiredRecords').map((range) => {
      return { topic, partition, ...rangeOf(range), deeds: [], deliveryCount: range['deliveryCount'] as number };
    }),
  );
  return [...acknowledged, ...acquired];
}

function rangeOf({ firstOffset, lastOffset }: Values): { from: number; to: number } {
  return { from: Number(firstOffset), to: Number(lastOffset) + 1 };
}
