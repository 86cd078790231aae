/** What members and observers learn about a streams group. */
import type { Assignment } from '../assignors.ts';
import type { GroupMember } from '../group-member.ts';
import type { GroupMemberDescription } from '../queries.ts';
import { inputsOf, Status, type HostPartitions, type StreamsStatus } from './model.ts';
import type { StreamsGroup } from './streams-groups.ts';
import { NEW_STREAMS_MEMBER } from './streams-input.ts';
import { ACTIVE, partitionsOf, STANDBY, tasksOf } from './tasks.ts';
import type { TopicPlan } from './topic-plan.ts';

/** To readers that know nothing of tasks, the member is a consumer of the partitions of its active tasks. */
export function describeStreamsMember(
  { streams: { topology }, subscribed }: StreamsGroup,
  { consumer, streams }: GroupMember,
): Pick<GroupMemberDescription, 'consumer' | 'streams'> {
  if (consumer === undefined || streams === undefined) return {};
  const read = (tasks: Assignment): Assignment =>
    Object.fromEntries(
      partitionsOf(topology, subscribed, tasks, ACTIVE).map(({ topic, partitions }) => [topic.topicId, partitions]),
    );
  const { received: _, assigned, revoking, target, ...rest } = consumer;
  const topics = [...new Set(topology.subtopologies.flatMap(inputsOf))].sort();
  return {
    consumer: { ...rest, topics, assigned: read(assigned), revoking: read(revoking), target: read(target) },
    streams: { ...streams, assigned: tasksOf(topology, assigned), target: tasksOf(topology, target) },
  };
}

/** One entry for each member that serves interactive queries. */
export function hostsOf({ members, streams: { topology }, subscribed }: StreamsGroup): HostPartitions[] {
  return [...members].flatMap(({ consumer, streams }) => {
    if (consumer === undefined || streams?.userEndpoint === undefined) return [];
    const read = (role: typeof ACTIVE | typeof STANDBY): HostPartitions['activePartitions'] =>
      partitionsOf(topology, subscribed, consumer.assigned, role).map((each) => ({ ...each, topic: each.topic.name }));
    return [{ userEndpoint: streams.userEndpoint, activePartitions: read(ACTIVE), standbyPartitions: read(STANDBY) }];
  });
}

/** The member's statuses, in Kafka's order and with Kafka's messages. */
export function statusesOf(
  { streams: { topology, delayedUntil, shutdownBy } }: StreamsGroup,
  { streams: { topologyEpoch, clientTags } = NEW_STREAMS_MEMBER }: GroupMember,
  { problem }: TopicPlan,
  requiredTags: readonly string[],
): StreamsStatus[] {
  const statuses: StreamsStatus[] = [];
  const add = (statusCode: number, statusDetail: string): number => statuses.push({ statusCode, statusDetail });
  if (topologyEpoch < topology.epoch) {
    const detail = `The member's topology epoch ${topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`;
    add(Status.STALE_TOPOLOGY, detail);
  }
  if (delayedUntil !== undefined)
    add(Status.ASSIGNMENT_DELAYED, 'Assignment delayed due to the configured initial rebalance delay.');
  if (problem !== undefined) statuses.push(problem);
  if (shutdownBy !== undefined) {
    const demand = 'encountered a fatal error and requested a shutdown for the entire application';
    add(Status.SHUTDOWN_APPLICATION, `Streams group member ${shutdownBy} ${demand}.`);
  }
  const missing = requiredTags.filter((tag) => !clientTags.some(({ key }) => key === tag));
  if (missing.length > 0) {
    const advice = "Configure them via 'client.tag.<tagKey>' in your Streams config.";
    const detail = `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. ${advice}`;
    add(Status.MISSING_CLIENT_TAGS, detail);
  }
  return statuses;
}
