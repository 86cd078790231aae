/** Gathers what the brokers have seen since a test began. It runs only after a failure, so it may take its time. */
import type { ClientInfo } from '../../broker/clients/client-info.js';
import type { LateStart } from '../../broker/clients/activity.js';
import type { Written, LogEnds } from '../../broker/control/written-since.js';
import { ClusterError } from '../../errors/errors.js';
import { subscriptionOf } from '../../metadata/groups/readers.js';
import type { DescribedTransaction } from '../../metadata/transactions/queries.js';
import type { ConsumerGroup } from '../../store/consumer-groups.js';
import { deadlineIn, endsBy } from '../../store/waiting.js';
import type { Cluster } from '../cluster.js';
import { listFaults } from '../faults/faults-in-force.js';
import { findBusy, lookAtConsumers, type WatchedCluster } from '../waits/idle.js';

/** The moment at which a test began. */
export interface Beginning {
  readonly unixMs: number;
  readonly ends: Promise<LogEnds>;
}

export interface SeenGroup extends ConsumerGroup {
  readonly subscribed: readonly string[];
}

export interface Seen {
  readonly topics: readonly string[];
  /** One entry for each partition with new messages. */
  readonly written: readonly Written[];
  /** Those that have been connected since, with the errors that they have got since. */
  readonly clients: readonly ClientInfo[];
  readonly groups: readonly SeenGroup[];
  readonly openTransactions: readonly string[];
  readonly lateStarts: readonly LateStart[];
  /** Sentences, as in the timeout of `waitForIdle()`. */
  readonly busy: readonly string[];
  /** What may still have been in flight at the clear before the test. */
  readonly earlierWork: readonly string[];
  readonly faults: readonly string[];
  readonly bootstrapServers: readonly string[];
}

export interface ReportedCluster extends WatchedCluster {
  readonly cluster: Cluster;
}

/** A part that takes longer than `limitMs` is left out, since a fault may have stopped its source. */
export async function gatherSeen(reported: ReportedCluster, since: Beginning, limitMs: number): Promise<Seen> {
  const { cluster, store, brokers } = reported;
  const deadline = deadlineIn(limitMs, null, 'report');
  const orNone = <Item>(part: Promise<readonly Item[]>): Promise<readonly Item[]> =>
    endsBy(part, deadline).catch((error: unknown) => {
      if (error instanceof ClusterError) return [];
      throw error;
    });
  const consumers = lookAtConsumers(reported);
  const [topics, written, clients, groups, transactions, lateStarts, busy, faults] = await Promise.all([
    orNone(store.listTopics()),
    orNone(since.ends.then((ends) => brokers.writtenSince(ends))),
    orNone(brokers.clients()),
    orNone(listGroups(reported)),
    orNone(store.query({ type: 'list_transactions' }).then(({ value }) => value as DescribedTransaction[])),
    orNone(brokers.activity().then((activity) => activity.lateStarts)),
    orNone(
      consumers.then((found) => findBusy(reported, found, 0)).then(({ waiting, working }) => [...waiting, ...working]),
    ),
    orNone(readFaults(cluster)),
  ]);
  const present = clients.filter(({ leftAt }) => leftAt === null || leftAt >= since.unixMs);
  return {
    topics: topics.map(({ name }) => name),
    written: written.filter(({ topic }) => topic !== '_schemas'),
    clients: present.map((client) => ({ ...client, errors: client.errors.filter(({ at }) => at >= since.unixMs) })),
    groups,
    openTransactions: transactions.filter(({ state }) => state === 'Ongoing').map((each) => each.transactionalId),
    lateStarts: lateStarts.filter(({ at }) => at >= since.unixMs),
    busy,
    earlierWork: brokers.lastClear.possibleWork,
    faults,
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
