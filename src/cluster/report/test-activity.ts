/** Gathers what the brokers have seen since a test began. It runs only after a failure, so it may take its time. */
import type { ClientInfo } from '../../broker/clients/client-info.js';
import type { Activity, ConnectionRecord, LateStart } from '../../broker/clients/activity.js';
import type { Written, LogEnds } from '../../broker/control/written-since.js';
import { ClusterError } from '../../errors/errors.js';
import { subscriptionOf } from '../../metadata/groups/readers.js';
import type { ConsumerGroup } from '../../store/consumer-groups.js';
import { deadlineIn, endsBy } from '../../store/waiting.js';
import type { Cluster } from '../cluster.js';
import { listFaults } from '../faults/faults-in-force.js';
import { isOpen } from '../waits/idle.js';
import type { WatchedCluster } from '../waits/cluster-snapshot.js';
import type { HelperCall } from './call-log.js';

/** The moment at which a test began. */
export interface TestStart {
  readonly unixMs: number;
  readonly ends: Promise<LogEnds>;
  /** The helper calls since then. */
  readonly calls: HelperCall[];
}

export interface SeenGroup extends ConsumerGroup {
  readonly subscribed: readonly string[];
}

export interface TestActivity {
  /** In Unix ms. */
  readonly beganAt: number;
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
  /** What may still have been in flight at the clear before the test. */
  readonly earlierWork: readonly string[];
  readonly faults: readonly string[];
  readonly bootstrapServers: readonly string[];
}

const NO_ACTIVITY: Activity = { connections: [], lateStarts: [], fetchedAt: [], written: [], completeSince: Infinity };

export interface ReportedCluster extends WatchedCluster {
  readonly cluster: Cluster;
}

/** A part that takes longer than `limitMs` is left out, since a fault may have stopped its source. */
export async function gatherTestActivity(
  reported: ReportedCluster,
  since: TestStart,
  limitMs: number,
): Promise<TestActivity> {
  const { cluster, brokers } = reported;
  const deadline = deadlineIn(limitMs, null, 'report');
  const orNull = <Part>(part: Promise<Part>): Promise<Part | null> =>
    endsBy(part, deadline).catch((error: unknown) => {
      if (error instanceof ClusterError) return null;
      throw error;
    });
  const writing = orNull(since.ends.then((ends) => brokers.writtenSince(ends)));
  const [written, clients, groups, transactions, activity, faults] = await Promise.all([
    writing,
    orNull(brokers.clients()),
    orNull(listGroups(reported)),
    orNull(brokers.readMetadata().then((known) => known.transactions)),
    // Read after the logs, so that the activity includes the writer of each message.
    orNull(writing.then(() => brokers.activity(true))),
    orNull(readFaults(cluster)),
  ]);
  const beganAt = since.unixMs;
  const { connections, lateStarts, completeSince } = activity ?? NO_ACTIVITY;
  const present = clients?.filter(({ leftAt }) => leftAt === null || leftAt >= beganAt) ?? [];
  return {
    beganAt,
    calls: since.calls,
    written: written?.filter(({ topic }) => topic !== '_schemas') ?? [],
    clients: present.map((client) => ({ ...client, errors: client.errors.filter(({ at }) => at >= beganAt) })),
    connections,
    isComplete: written !== null && clients !== null && completeSince <= beganAt,
    groups,
    openTransactions: transactions?.filter(isOpen).map((each) => each.transactionalId) ?? [],
    lateStarts: lateStarts.filter(({ at }) => at >= beganAt),
    earlierWork: brokers.lastClear.possibleWork,
    faults: faults ?? [],
    bootstrapServers: cluster.bootstrapServers,
  };
}

async function listGroups({ cluster, store }: ReportedCluster): Promise<SeenGroup[]> {
  const withSubscription = async (group: ConsumerGroup): Promise<SeenGroup> => {
    const described = group.members === 0 ? undefined : await store.groups.describe(group.groupId);
    return { ...group, subscribed: described === undefined ? [] : [...subscriptionOf(described)].sort() };
  };
  return Promise.all((await cluster.consumerGroups()).map(withSubscription));
}

async function readFaults(cluster: Cluster): Promise<string[]> {
  const [status, metrics] = await Promise.all([cluster.status(), cluster.metrics({ metadata: false })]);
  return listFaults(cluster, status, metrics).map(({ text }) => text);
}
