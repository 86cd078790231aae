/** Gathers what the brokers have seen since a test began. It runs only after a failure, so it may take its time. */
import { clientOf } from '../../../kafka/broker/apis/shared/member-ids.ts';
import type { ClientInfo } from '../../../kafka/broker/clients/client-info.ts';
import type { Activity, ConnectionRecord, LateStart } from '../../../kafka/broker/clients/activity.ts';
import type { Written, LogEnds } from '../../../kafka/broker/control/written-since.ts';
import type { NamedPartition } from '../../../kafka/broker/log/partition-state.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { readPartitionsOf, subscriptionOf } from '../../../metadata/groups/readers.ts';
import type { PartitionInfo } from '../../../metadata/model.ts';
import type { ConsumerGroup } from '../../../metadata/store/consumer-groups.ts';
import { deadlineIn, endsBy } from '../../../consensus/client/waiting.ts';
import { Date } from '../../../base/time/real-time.ts';
import type { Cluster } from '../../cluster.ts';
import { listFaults } from '../faults/faults-in-force.ts';
import { isOpen } from '../waits/idle.ts';
import type { ClusterParts } from '../waits/cluster-snapshot.ts';
import type { KnownMetadata } from '../waits/known-metadata.ts';
import type { HelperCall } from './call-log.ts';

/** The moment at which a test began. */
export interface TestStart {
  readonly unixMs: number;
  readonly ends: Promise<LogEnds>;
  /** The helper calls since then. */
  readonly calls: HelperCall[];
}

export interface SeenGroup extends ConsumerGroup {
  readonly subscribed: readonly string[];
  /** Empty for a share group, whose members send no Fetch. */
  readonly assignments: readonly ConsumedPartition[];
}

export interface ConsumedPartition extends NamedPartition {
  readonly clientId: string;
}

export interface TestActivity {
  /** In Unix ms. */
  readonly beganAt: number;
  readonly gatheredAt: number;
  readonly calls: readonly HelperCall[];
  /** One entry for each partition with new messages. */
  readonly written: readonly Written[];
  /** The clients that were connected during the test, with the errors that they received during it. */
  readonly clients: readonly ClientInfo[];
  readonly connections: readonly ConnectionRecord[];
  /** Whether every broker has responded, and has its complete record of this test. */
  readonly isComplete: boolean;
  /** Null if the groups could not be read. */
  readonly groups: readonly SeenGroup[] | null;
  readonly openTransactions: readonly string[];
  readonly lateStarts: readonly LateStart[];
  /** The partitions whose leader is missing or has ended. */
  readonly offline: readonly PartitionInfo[];
  readonly faults: readonly string[];
  /** What the brokers refused only because they are strict, each with its rule and the way out. */
  readonly strictRefusals: readonly string[];
  readonly bootstrapServers: readonly string[];
}

const NO_ACTIVITY: Activity = { connections: [], lateStarts: [], fetchedAt: [], written: [], completeSince: Infinity };

export interface ReportedCluster extends ClusterParts {
  readonly cluster: Cluster;
}

/** A part that takes longer than `limitMs` is left out, since a fault may have stopped its source. */
export async function gatherTestActivity(
  reported: ReportedCluster,
  since: TestStart,
  limitMs: number,
): Promise<TestActivity> {
  const { cluster, brokers, state } = reported;
  const deadline = deadlineIn(limitMs, null, 'report');
  const orNull = <Part>(part: Promise<Part>): Promise<Part | null> =>
    endsBy(part, deadline).catch((error: unknown) => {
      if (error instanceof ClusterError) return null;
      throw error;
    });
  const gatheredAt = Date.now();
  const writing = orNull(since.ends.then((ends) => brokers.writtenSince(ends)));
  const [written, clients, groups, known, activity, faults] = await Promise.all([
    writing,
    orNull(brokers.clients()),
    orNull(listGroups(reported)),
    orNull(state.readMetadata()),
    // Read after the logs, so that the activity includes the writer of each message.
    orNull(writing.then(() => brokers.activity(true))),
    orNull(readFaults(cluster)),
  ]);
  const beganAt = since.unixMs;
  const { connections, lateStarts, completeSince } = activity ?? NO_ACTIVITY;
  const { texts, endedBrokers } = faults ?? { texts: [], endedBrokers: [] };
  const present = clients?.filter(({ leftAt }) => leftAt === null || leftAt >= beganAt) ?? [];
  return {
    beganAt,
    gatheredAt,
    calls: since.calls,
    written: written?.filter(({ topic }) => topic !== '_schemas') ?? [],
    clients: present.map((client) => ({ ...client, errors: client.errors.filter(({ at }) => at >= beganAt) })),
    connections,
    isComplete: written !== null && clients !== null && completeSince <= beganAt,
    groups,
    openTransactions: known?.transactions.filter(isOpen).map((each) => each.transactionalId) ?? [],
    lateStarts: lateStarts.filter(({ at }) => at >= beganAt),
    offline: known === null ? [] : findOffline(known, endedBrokers),
    faults: texts,
    strictRefusals: brokers.findings(beganAt).map(({ message }) => message),
    bootstrapServers: cluster.bootstrapServers,
  };
}

async function listGroups({ cluster, store }: ReportedCluster): Promise<SeenGroup[]> {
  const withSubscription = async (group: ConsumerGroup): Promise<SeenGroup> => {
    const described = group.members === 0 ? undefined : await store.groups.describe(group.groupId);
    if (described === undefined) return { ...group, subscribed: [], assignments: [] };
    return { ...group, subscribed: [...subscriptionOf(described)].sort(), assignments: assignmentsOf(described) };
  };
  return Promise.all((await cluster.consumerGroups()).map(withSubscription));
}

function findOffline({ topics }: KnownMetadata, endedBrokers: readonly number[]): PartitionInfo[] {
  const partitions = [...topics.values()].flatMap((topic) => topic.partitions);
  return partitions.filter(({ leader }) => leader === 0 || endedBrokers.includes(leader));
}

function assignmentsOf(group: GroupDescription): ConsumedPartition[] {
  if (group.type === 'share') return [];
  const clientIds = new Map(group.members.map((member) => [member.memberId, clientOf(member).id]));
  return Array.from(readPartitionsOf(group), ({ memberId, topic, partition }) => {
    return { clientId: clientIds.get(memberId) ?? '', topic, partition };
  });
}

async function readFaults(cluster: Cluster): Promise<{ texts: string[]; endedBrokers: number[] }> {
  const [status, metrics] = await Promise.all([cluster.status(), cluster.metrics({ metadata: false })]);
  const ended = metrics.brokers.filter(({ state }) => state !== 'running' && state !== 'paused');
  return {
    texts: listFaults(cluster, status, metrics).map(({ text }) => text),
    endedBrokers: ended.map(({ broker }) => broker),
  };
}
