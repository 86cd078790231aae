/**
 * Validates the parts of a StreamsGroupHeartbeat that need no group state, in Kafka's order and with Kafka's messages.
 */
import type { RequestOf } from '../../../protocol/api.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { streamsGroupHeartbeat } from '../../../protocol/schemas/streams-groups.ts';
import type { Subtopology, Topology } from '../../../../metadata/groups/streams/model.ts';
import { invalidRequest, type Outcome } from './outcome.ts';
import { INTERNAL_TOPICS } from '../../../protocol/internal-topics.ts';
import { TOPIC_NAME } from './topics.ts';

type Request = RequestOf<typeof streamsGroupHeartbeat>;
type GivenTopology = NonNullable<Request['topology']>;
type GivenSubtopology = GivenTopology['subtopologies'][number];

export function topicsOf(subtopologies: readonly Omit<Subtopology, 'copartitioned'>[]): string[] {
  const names = subtopologies.flatMap((each) => [
    ...each.sourceTopics,
    ...each.repartitionSinkTopics,
    ...[...each.repartitionSourceTopics, ...each.stateChangelogTopics].map(({ name }) => name),
  ]);
  return [...new Set(names)];
}

export function topologyOf({ epoch, subtopologies }: GivenTopology): Topology {
  return {
    epoch,
    subtopologies: subtopologies.map((given) => {
      const { sourceTopicRegex: _, copartitionGroups: _positions, ...subtopology } = given;
      const copartitioned = copartitionedIn(given).map((topics) => ({ topics: topics.map(String) }));
      return { ...subtopology, copartitioned };
    }),
  };
}

function copartitionedIn({
  copartitionGroups,
  sourceTopics,
  repartitionSourceTopics,
}: GivenSubtopology): (string | undefined)[][] {
  return copartitionGroups.map((group) => [
    ...group.sourceTopics.map((position) => sourceTopics[position]),
    ...group.repartitionSourceTopics.map((position) => repartitionSourceTopics[position]?.name),
  ]);
}

export function problemOfRequest(request: Request): Outcome | undefined {
  const { memberId, groupId, instanceId, rackId, memberEpoch, topology } = request;
  const strings = { MemberId: memberId, GroupId: groupId, InstanceId: instanceId, RackId: rackId };
  const empty = Object.entries(strings).find(([, text]) => text?.trim() === '');
  const problem = problemOfTopics(topology?.subtopologies ?? []);
  if (problem !== undefined) return problem;
  if (empty !== undefined) return invalidRequest(`${empty[0]} can't be empty.`);
  return memberEpoch === 0 ? problemOfFirst(request) : problemOfLater(request);
}

function problemOfTopics(subtopologies: readonly GivenSubtopology[]): Outcome | undefined {
  const topics = topicsOf(subtopologies);
  const internal = topics.filter((name) => INTERNAL_TOPICS.has(name));
  if (internal.length > 0)
    return invalidTopology(
      `Use of Kafka internal topics ${internal.join()} in a Kafka Streams topology is prohibited.`,
    );
  const invalid = topics.filter((name) => !TOPIC_NAME.test(name));
  if (invalid.length > 0) return invalidTopology(`Topic names ${invalid.join()} are not valid topic names.`);
  if (subtopologies.every(({ sourceTopicRegex }) => sourceTopicRegex.length === 0)) return undefined;
  return invalidRequest('Regular expressions for source topics are not supported yet.');
}

function problemOfFirst({ rebalanceTimeoutMs, topology, ...request }: Request): Outcome | undefined {
  if (rebalanceTimeoutMs === -1) return invalidRequest('RebalanceTimeoutMs must be provided in first request.');
  const lists = { Active: request.activeTasks, Standby: request.standbyTasks, Warmup: request.warmupTasks };
  const named = Object.entries(lists).find(([, tasks]) => tasks?.length !== 0);
  if (named !== undefined) return invalidRequest(`${named[0]}Tasks must be empty when (re-)joining.`);
  if (topology === null) return invalidRequest('Topology must be non-null when (re-)joining.');
  const { subtopologies } = topology;
  const counted = subtopologies.flatMap((each) => each.stateChangelogTopics).find(({ partitions }) => partitions !== 0);
  if (counted !== undefined) {
    const { name, partitions } = counted;
    return invalidTopology(
      `Changelog topic ${name} must have an undefined partition count, but it is set to ${partitions}.`,
    );
  }
  const isDangling = subtopologies.some((each) => copartitionedIn(each).flat().includes(undefined));
  return isDangling
    ? invalidTopology('A copartition group names a topic that its subtopology does not read.')
    : undefined;
}

function problemOfLater({ memberEpoch, instanceId, topology, ...request }: Request): Outcome | undefined {
  if (memberEpoch === -2 && instanceId === null) return invalidRequest("InstanceId can't be null.");
  if (memberEpoch < -2)
    return invalidRequest(`MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`);
  const absent = [request.activeTasks, request.standbyTasks, request.warmupTasks].map((tasks) => tasks === null);
  if (new Set(absent).size > 1) return invalidRequest('If one task-type is non-null, all must be non-null.');
  return topology === null ? undefined : invalidRequest('Topology can only be provided when (re-)joining.');
}

function invalidTopology(errorMessage: string): Outcome {
  return { errorCode: ErrorCode.STREAMS_INVALID_TOPOLOGY, errorMessage };
}
