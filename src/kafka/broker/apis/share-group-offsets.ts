/**
 * DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets: where a share group begins to read.
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { NO_UUID } from '../../protocol/fields.ts';
import {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroupOffsets,
} from '../../protocol/schemas/share-records.ts';
import type { GroupDescription, GroupQueryValue } from '../../../metadata/groups/queries.ts';
import type { ShareStateOperationData } from '../../../metadata/groups/share/state-operations.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import type { Broker } from '../broker.ts';
import { Operation } from '../security/access-rules.ts';
import { callGroups, groupErrorOf, refuseGroup } from './shared/groups.ts';
import { defineHandler, topLevelError, type RequestContext } from './shared/handler.ts';
import { mapConcurrently } from './shared/map-concurrently.ts';
import { indexByPartition } from './shared/partition-index.ts';
import { onceEach } from './shared/repeated-entries.ts';

type AskedGroup = RequestOf<typeof describeShareGroupOffsets>['groups'][number];
type DescribedGroup = ResponseOf<typeof describeShareGroupOffsets>['groups'][number];
type Stored = GroupQueryValue['fetch_offsets'];

interface Place {
  readonly topic: string;
  readonly partition: number;
}

const KNOWS_LAG = 1;

export const describeShareGroupOffsetsHandler = defineHandler({
  api: describeShareGroupOffsets,
  feature: 'share.version',
  authorize: (_, access) => ({ groups: ({ groupId }) => access.group(Operation.Describe, groupId) }),
  errorResponse: ({ groups }, errorCode) => ({ groups: groups.map(({ groupId }) => ({ groupId, errorCode })) }),
  handle(exchange) {
    const describe = (asked: AskedGroup, described: (group: DescribedGroup) => void): void => {
      const { groupId } = asked;
      readGroup(exchange, groupId, (errorCode, group, stored) => {
        if (errorCode !== ErrorCode.NONE) described({ groupId, errorCode, topics: [] });
        else
          describeOffsets(exchange, placesOf(exchange, asked, group, stored), stored, (topics) =>
            described({ groupId, topics }),
          );
      });
    };
    const asked = onceEach(exchange.request.groups, ({ groupId }) => groupId);
    mapConcurrently(asked, describe, (groups) => exchange.respond({ groups }));
  },
});

/** Reads a share group. The callback's `group` is null if it does not exist. */
function readGroup(
  context: RequestContext,
  groupId: string,
  done: (errorCode: ErrorNumber, group: GroupDescription | null, stored: Stored) => void,
): void {
  const refusal = refuseGroup(context, groupId);
  if (refusal !== undefined) {
    done(refusal, null, []);
    return;
  }
  callGroups(context.broker, 'describe', [groupId], (errorCode, group) => {
    if (group?.type !== 'share') done(errorCode, null, []);
    else callGroups(context.broker, 'fetchOffsets', [groupId], (failure, stored) => done(failure, group, stored ?? []));
  });
}

function placesOf(
  { access }: RequestContext,
  { topics }: AskedGroup,
  group: GroupDescription | null,
  stored: Stored,
): Place[] {
  const assigned = (group?.subscribed ?? []).flatMap(({ name: topic, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
  );
  const named = topics?.flatMap(({ topicName: topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
  const all = named ?? [...assigned, ...stored].filter(({ topic }) => access.mayDescribe('Topic', topic));
  return onceEach(all, ({ topic, partition }) => `${topic}:${partition}`);
}

function describeOffsets(
  { broker, access, header }: RequestContext,
  places: readonly Place[],
  stored: Stored,
  done: (topics: DescribedGroup['topics']) => void,
): void {
  const findStored = indexByPartition(stored);
  type Described = DescribedGroup['topics'][number]['partitions'][number] & { readonly topic: string };
  const describe = ({ topic, partition }: Place, described: (result: Described) => void): void => {
    const errorCode = access.topic(Operation.Describe, topic);
    const { offset = -1, leaderEpoch = 0, finished = 0 } = (errorCode ? undefined : findStored(topic, partition)) ?? {};
    const result = { topic, partitionIndex: partition, startOffset: offset, leaderEpoch, errorCode };
    if (offset < 0 || header.version < KNOWS_LAG) described(result);
    else {
      broker.sharePartitions.calls.ask({ topic, partition }, (end) =>
        described({ ...result, lag: end === null ? -1 : Math.max(0, end - offset - finished) }),
      );
    }
  };
  mapConcurrently(places, describe, (results) => {
    const byTopic = [...Map.groupBy(results, ({ topic }) => topic)];
    done(
      byTopic.map(([topicName, partitions]) => ({
        topicName,
        topicId: partitions[0].errorCode ? NO_UUID : idOf(broker, topicName),
        partitions,
      })),
    );
  });
}

export const alterShareGroupOffsetsHandler = defineHandler({
  api: alterShareGroupOffsets,
  feature: 'share.version',
  authorize: ({ groupId }, access) => access.group(Operation.Read, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, access, request, respond } = exchange;
    const errorOf = (topic: string, partition: number): ErrorNumber =>
      access.topic(Operation.Read, topic) ||
      (broker.image.findPartition(topic, partition) ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const responses = request.topics.map(({ topicName, partitions }) => ({
      topicName,
      topicId: access.topic(Operation.Read, topicName) ? NO_UUID : idOf(broker, topicName),
      partitions: partitions.map((each) => ({ ...each, errorCode: errorOf(topicName, each.partitionIndex) })),
    }));
    const offsets = responses.flatMap(({ topicName: topic, partitions }) =>
      partitions
        .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
        .map(({ partitionIndex: partition, startOffset }) => ({ topic, partition, offset: Math.max(-1, startOffset) })),
    );
    alter(exchange, { groupId: request.groupId, offsets }, (errorCode) =>
      respond({ errorCode, responses: errorCode ? [] : responses }),
    );
  },
});

export const deleteShareGroupOffsetsHandler = defineHandler({
  api: deleteShareGroupOffsets,
  feature: 'share.version',
  authorize: ({ groupId }, access) => access.group(Operation.Delete, groupId),
  errorResponse: topLevelError,
  handle(exchange) {
    const { broker, access, request, respond } = exchange;
    const { groupId } = request;
    readGroup(exchange, groupId, (failure, group, stored) => {
      if (group === null || failure !== ErrorCode.NONE) {
        respond({ errorCode: failure || ErrorCode.GROUP_ID_NOT_FOUND, responses: [] });
        return;
      }
      const read = new Set(stored.map(({ topic }) => topic));
      const responses = request.topics.map(({ topicName }) => {
        const errorCode =
          access.topic(Operation.Read, topicName) ||
          (read.has(topicName) ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        return { topicName, topicId: errorCode ? NO_UUID : idOf(broker, topicName), errorCode };
      });
      const deleted = new Set(
        responses.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ topicName }) => topicName),
      );
      const offsets = stored.flatMap(({ topic, partition }) =>
        deleted.has(topic) ? { topic, partition, offset: -1 } : [],
      );
      alter(exchange, { groupId, offsets }, (errorCode) =>
        respond({ errorCode, responses: errorCode ? [] : responses }),
      );
    });
  },
});

function alter(
  context: RequestContext,
  data: ShareStateOperationData['alter_share_offsets'],
  done: (errorCode: ErrorNumber) => void,
): void {
  const refusal = refuseGroup(context, data.groupId);
  if (refusal !== undefined) done(refusal);
  else {
    context.broker.shell.callStore('propose', [{ type: 'alter_share_offsets', data }], (response) =>
      done('error' in response ? groupErrorOf(response.error, 'commitOffsets') : ErrorCode.NONE),
    );
  }
}

function idOf({ image }: Broker, topic: string): string {
  const info = image.findTopic(topic)?.info;
  return info === undefined ? NO_UUID : topicIdOf(info);
}
