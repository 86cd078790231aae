/**
 * The step of a clear that restores topics and settings, and removes what no client uses. It skips whatever is
 * unchanged.
 */
import { isDeepStrictEqual } from 'node:util';
import type { MetadataBaseline } from '../../../metadata/baseline.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import type { ClearMetadata } from '../../../metadata/operations.ts';
import { topicIdOf } from '../../../metadata/topic-id.ts';
import type { ClientUses } from '../hosts/client-uses.ts';
import type { KnownMetadata, KnownTopic } from '../waits/known-metadata.ts';
import { isClearable, type ClusterSnapshot } from '../waits/cluster-snapshot.ts';
import { topicsOf } from '../waits/readers.ts';
import { isAllTouched, isAsLeft, isTouched, type Clearing } from './clearing.ts';
import { createMemberSweep } from './vanished-members.ts';
import type { LastClear } from './isolation-state.ts';

const STREAMS_TOPIC = /-(changelog|repartition)$/;

export type Restored = Pick<LastClear, 'restoredAt' | 'extraTopics'>;

export async function clearMetadata(clearing: Clearing): Promise<Restored> {
  const { store, brokers, state, registry } = clearing;
  const snapshot = await clearing.snapshots.get();
  const { known, consumers } = snapshot;
  // No client could reach replicas on a broker that exists only as a metadata record.
  for (const { id } of brokers.ids.length === 0 ? [] : known.brokers)
    if (!brokers.ids.includes(id)) await store.unregisterBroker(id);
  await createMemberSweep(clearing)(consumers);
  const deserted = consumers.doubtful.filter((group) => consumers.goneFrom(group).length === group.members.length);
  const living = consumers.facts.groups.filter((group) => !deserted.includes(group));
  const uses = brokers.clientUses();
  const ofRegistry = await registry.topics();
  const renewsRegistry = ofRegistry.some((name) => needsRenewal(clearing, snapshot, name));
  const isUsed = usedBy(uses, living);
  const stays = (name: string): boolean => ofRegistry.includes(name) || !isClearable(clearing, name) || isUsed(name);
  const { restoredAt, extraTopics } = state.lastClear;
  const keepsAll = isAsLeft(clearing, known) && extraTopics.every(stays) && keepsGroups(known, living, uses);
  if (keepsAll && !renewsRegistry) return { restoredAt, extraTopics };
  const counted = new Map(clearing.baseline?.metadata.topics.map(({ name, partitions }) => [name, partitions]));
  const isExtra = ({ info }: KnownTopic): boolean => counted.get(info.name) !== info.numPartitions;
  const staying = [...known.topics.values()].filter((topic) => !isExtra(topic) || stays(topic.info.name));
  const { group, transactionalId } = uses.all();
  const index = await propose(clearing, {
    baseline: toRestore(clearing, known, staying),
    topics: staying.map(({ info }) => info.name),
    groups: [...group],
    transactionalIds: [...transactionalId],
    renewedTopics: renewsRegistry ? ofRegistry : [],
  });
  return { restoredAt: index, extraTopics: staying.filter(isExtra).map(({ info }) => info.name) };
}

async function propose(clearing: Clearing, data: Required<ClearMetadata>): Promise<number> {
  const { store, brokers, registry, baseline } = clearing;
  let index = -1;
  const change = async (): Promise<void> => {
    ({ index } = await store.propose({ type: 'clear_metadata', data }));
    await brokers.waitForIndex(index);
  };
  await (data.renewedTopics.length > 0 ? registry.resetWith(change, baseline?.schemas ?? []) : change());
  clearing.snapshots.invalidate();
  return index;
}

/**
 * The topics that clients use. Includes the internal topics of Kafka Streams, which it creates only once and may not
 * have written to yet.
 */
function usedBy(uses: ClientUses, groups: readonly GroupDescription[]): (topic: string) => boolean {
  let used: ReadonlySet<string> | undefined;
  const findUsed = (): Set<string> =>
    new Set([...uses.all().topic, ...groups.flatMap((group) => [...topicsOf(group)])]);
  const isInternal = (name: string): boolean =>
    STREAMS_TOPIC.test(name) && groups.some(({ groupId }) => name.startsWith(`${groupId}-`));
  return (name) => (used ??= findUsed()).has(name) || isInternal(name);
}

/** Whether every group and every transactional id is in use. */
function keepsGroups(
  { groups, transactions }: KnownMetadata,
  living: readonly GroupDescription[],
  uses: ClientUses,
): boolean {
  if (groups.size === living.length && transactions.length === 0) return true;
  const { group, transactionalId } = uses.all();
  for (const { groupId } of living) group.add(groupId);
  return (
    groups.keys().every((id) => group.has(id)) &&
    transactions.every((each) => transactionalId.has(each.transactionalId))
  );
}

/** `name` is one of the schema registry's topics. Clients can write to it too. */
function needsRenewal(clearing: Clearing, { known, consumers }: ClusterSnapshot, name: string): boolean {
  const topic = known.topics.get(name);
  const isSame = topic !== undefined && topic === clearing.state.lastClear.known.topics.get(name);
  const isWritten = consumers.facts.activity.written.some(([written]) => written === name);
  return !isSame || isWritten || isAllTouched(clearing, known) || clearing.registry.needsReset();
}

/**
 * The topics and settings to restore. A topic that is in use but not in the baseline stays, and loses the settings that
 * a test has changed.
 */
function toRestore(clearing: Clearing, known: KnownMetadata, staying: readonly KnownTopic[]): MetadataBaseline {
  const { state, baseline } = clearing;
  const { topics = [], settings = [] } = baseline?.metadata ?? {};
  const inBaseline = new Set(topics.map(({ name }) => name));
  const untouched = new Set(staying.filter((topic) => !isTouched(clearing, known, topic)).map(({ info }) => info.name));
  const others = staying.filter(
    ({ info: { name } }) => !inBaseline.has(name) && !untouched.has(name) && isClearable(clearing, name),
  );
  const altered = others.flatMap(({ info, firstConfig }) => {
    const { name, numPartitions: partitions, replicationFactor } = info;
    const last = state.lastClear.known.topics.get(name)?.info;
    const config = last !== undefined && topicIdOf(last) === topicIdOf(info) ? last.config : firstConfig;
    return isDeepStrictEqual(config, info.config) ? [] : { name, partitions, replicationFactor, config };
  });
  return { topics: [...topics.filter(({ name }) => !untouched.has(name)), ...altered], settings };
}
