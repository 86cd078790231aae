/** Records the behaviour of producers and groups for the `advice` option. The cluster's own helpers are excluded. */
import { readSubscription } from '../../../../metadata/groups/consumer-data.ts';
import type { GroupMemberDescription, JoinedGroup } from '../../../../metadata/groups/queries.ts';
import { nameClient } from '../../findings/findings.ts';
import type { PartitionState } from '../../log/partition-state.ts';
import { callGroups } from './groups.ts';
import type { RequestContext } from './handler.ts';

type Member = Pick<GroupMemberDescription, 'metadata' | 'consumer'>;

const MAX_SHOWN_SUBSCRIPTION = 200;

/** Call this for a batch that is new in the log. */
export function noteWrite(exchange: RequestContext, acks: number, state: PartitionState, batch: Uint8Array): void {
  const { broker, header, connection } = exchange;
  const { clientId } = header;
  if (!broker.options.advice || connection === undefined) return;
  if (acks >= 0) {
    broker.findings.add('weak-acks', clientId, () => {
      const loss = acks === 0 ? 'it never learns of a lost message' : 'a leader that fails loses acknowledged messages';
      return `${nameClient(clientId)} wrote to topic ${state.topic} with acks=${acks}, so ${loss}; set acks=all`;
    });
  }
  // Helpers in other processes have no client id, and open a connection for each call.
  if (clientId === null) return;
  const partitions = broker.findTopicById(state.topicId)?.info.numPartitions ?? 1;
  broker.observations.wrote({
    clientId,
    unixMs: broker.shell.unixMs(),
    connection,
    batch,
    state,
    partitions,
  });
}

/** Call this with the result of a consumer's JoinGroup. Only the group leader's result lists the members. */
export function noteJoin(exchange: RequestContext, groupId: string, { generation, members }: JoinedGroup): void {
  if (exchange.broker.options.advice && members.length > 0) noteGeneration(exchange, { groupId, generation, members });
}

/** Like `noteJoin`, for the consumer protocol, whose heartbeats do not list the other members. */
export function noteEpoch(exchange: RequestContext, groupId: string, memberEpoch: number, done: () => void): void {
  const { broker } = exchange;
  if (!broker.options.advice || !broker.observations.awaits(groupId, memberEpoch)) {
    done();
    return;
  }
  callGroups(broker, 'describe', [groupId], (_, group) => {
    const partitions = group?.subscribed?.reduce((sum, topic) => sum + topic.partitions, 0);
    // The temporary members that `rebalanceGroup()` adds have no client.
    const members = group?.members.filter(({ client }) => client !== undefined) ?? [];
    if (group) noteGeneration(exchange, { ...group, members }, partitions);
    done();
  });
}

function noteGeneration(
  { broker, header: { clientId } }: RequestContext,
  group: { readonly groupId: string; readonly generation: number; readonly members: readonly Member[] },
  partitions?: number,
): void {
  const { groupId, generation, members } = group;
  const subscriptions = members.map(subscriptionOf).filter((names) => names.length > 0);
  const [one = '', other] = new Set(subscriptions.map((names) => names.join(', ')));
  broker.observations.rebalanced({
    clientId,
    unixMs: broker.shell.unixMs(),
    groupId,
    generation,
    members: members.length,
    scope: partitions ?? new Set(subscriptions.flat()).size,
    mixed: other === undefined ? null : [shortened(one), shortened(other)],
  });
}

function subscriptionOf({ metadata, consumer }: Member): string[] {
  const names = consumer?.topics ?? readSubscription(metadata)?.topics ?? [];
  return [...[...new Set(names)].sort(), ...(consumer?.pattern ? [`/${consumer.pattern}/`] : [])];
}

function shortened(text: string): string {
  return text.length > MAX_SHOWN_SUBSCRIPTION ? `${text.slice(0, MAX_SHOWN_SUBSCRIPTION)}…` : text;
}
