/** `cluster.age()` and `topic.compact()`. Loaded by the first call. */
import { agedTopics, endsToAsk } from '../../../kafka/broker/control/ageing-offsets.ts';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import type { AgedMetadata, AgeMessages } from '../../../metadata/ages.ts';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.ts';
import { isEnding } from '../../../metadata/transactions/transaction.ts';
import type { Clock } from '../../../base/time/clock.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import type { Deadline } from '../../../consensus/client/waiting.ts';
import type { BrokerSet } from '../hosts/broker-set.ts';
import { effectiveSettingsOf, type TopicDefaults } from './effective-settings.ts';
import { topicNotFound } from './topic-calls.ts';

export interface AgedCluster {
  readonly store: MetadataStore;
  readonly brokers: BrokerSet;
  readonly clock: Clock;
  readonly deadline: Deadline;
  readonly until: <Result>(poll: () => Result | null | Promise<Result | null>) => Promise<Result>;
}

export async function age(cluster: AgedCluster, ms: number): Promise<void> {
  const { store, brokers, deadline, until } = cluster;
  const { value } = await store.propose({ type: 'age_metadata', data: { ms } });
  const { before, transactionalIds } = value as AgedMetadata;
  for (const transactionalId of brokers.servingIds.length === 0 ? [] : transactionalIds) {
    await until(async () => {
      const { value: found } = await store.query({ type: 'get_transaction', transactionalId });
      return found === undefined || !isEnding(found as DescribedTransaction) || null;
    });
  }
  const topics = await until(() => endsOf(cluster));
  const { index } = await store.propose({ type: 'age_messages', data: { ms, topics } });
  await brokers.cleanUp(index, null, deadline);
  // Wait for the next millisecond. Otherwise, later events within the same one would be aged too.
  await until(() => cluster.clock.unixMs() >= before || null);
}

/** Null if a leader has not responded. */
async function endsOf({ store, brokers }: AgedCluster): Promise<AgeMessages['topics'] | null> {
  const { topics, partitions } = await store.metadata();
  const stored = Object.values(partitions).filter(({ replicas }) => replicas.some((id) => brokers.ids.includes(id)));
  const responses = await brokers.endOffsets(endsToAsk(stored));
  return agedTopics(Object.values(topics), stored, responses, (id) => brokers.ids.includes(id));
}

export async function compact(
  { store, brokers, deadline }: AgedCluster,
  name: string,
  defaults: TopicDefaults,
): Promise<void> {
  const { index, value } = await store.query({ type: 'get_topic', name });
  const info = value as Awaited<ReturnType<MetadataStore['getTopic']>>;
  if (info === undefined) throw topicNotFound(name);
  const policy = effectiveSettingsOf(info.config, defaults).find(({ key }) => key === 'cleanup.policy')?.value;
  if (policy?.includes('compact') !== true)
    throw invalid(`Topic "${name}" is not compacted. Set cleanup.policy=compact on it.`);
  if (brokers.servingIds.length === 0)
    throw new ClusterError('BrokerNotFound', 'No broker is running. Restart or resume one.');
  await brokers.cleanUp(index, name, deadline);
}
