/**
 * Fills a cluster with brokers and topics, including given replica assignments. Existing ones stay unchanged. The calls
 * first run on a separate state machine, so that refusals are known before anything changes.
 */

import { ClusterError, partitionId } from '../../index.ts';
import { createMetadataStateMachine } from '../../metadata/metadata-state-machine.ts';
import type { BrokerInfo, ClusterMetadata, ErrorCode, MetadataStore } from '../../index.ts';
import type { NewBroker, NewPartition, NewTopic, Wait } from '../../index.ts';
import type { GivenPlace } from '../../metadata/model.ts';
import { NEWEST_RULES } from '../../base/versions/rules.ts';
import { capitalized, counted } from '../../base/text/words.ts';
import { CommandError, describeError, ExitCode } from '../errors.ts';
import type { ProvisioningPlan, WantedTopic } from '../input/import-file.ts';

const TOPICS_AT_ONCE = 256;
/** Kafka's `default.replication.factor`. */
const DEFAULT_REPLICATION_FACTOR = 1;
export const FIRST_PORT = 9_092;
/** The highest broker id that gets a port of its own. */
export const MAX_ID_WITH_PORT = 50_000;

/** A broker or topic that the store would refuse. */
export interface Refusal {
  what: string;
  reason: ClusterError;
}

/** The methods of a store that filling uses. */
export type FilledStore = { createTopic(name: string, spec: NewTopic, wait?: Wait): Promise<unknown> } & Pick<
  MetadataStore,
  'registerBroker' | 'updateBroker' | 'createPartitions' | 'deleteTopic' | 'alterReassignments'
>;

/** The part of a `ProvisioningPlan` that the cluster lacks: everything, or what an interrupted import left out. */
export interface Missing extends ProvisioningPlan {
  /** Existing topics, with their missing partitions. */
  incomplete: readonly WantedTopic[];
}

export function missingFrom({ brokers, topics, partitions }: ClusterMetadata, filling: ProvisioningPlan): Missing {
  const addresses = new Map(filling.brokers.map(({ id, addr }) => [id, addr]));
  const isMissing = ({ topic, partition }: NewPartition): boolean =>
    partition < (topics[topic]?.numPartitions ?? 0) && partitions[partitionId(topic, partition)] === undefined;
  return {
    brokers: filling.brokers.filter(({ id }) => brokers[id] === undefined),
    // Brokers are fenced last, so an interrupted import leaves them registered and alive.
    fenced: filling.fenced.filter((id) => {
      const known = brokers[id];
      return known === undefined || (known.status === 'alive' && known.addr === addresses.get(id));
    }),
    topics: filling.topics.filter(({ name }) => topics[name] === undefined),
    incomplete: filling.topics
      .map((topic) => ({ ...topic, placed: (topic.placed ?? []).filter(isMissing) }))
      .filter(({ placed }) => placed.length > 0),
  };
}

/** Whether nothing is missing. */
export function isComplete({ brokers, fenced, topics, incomplete }: Missing): boolean {
  return brokers.length + fenced.length + topics.length + incomplete.length === 0;
}

/** One line for each existing topic with another number of partitions. */
export function differencesFrom({ topics }: ClusterMetadata, filling: ProvisioningPlan): string[] {
  return filling.topics.flatMap(({ name, partitions, hasDefaultPartitions, source = 'the file' }) => {
    const origin = hasDefaultPartitions === true ? 'num.partitions' : source;
    const kept = topics[name]?.numPartitions ?? partitions;
    return kept === partitions ? [] : [`topic "${name}" keeps its ${kept} partitions; ${origin} says ${partitions}`];
  });
}

/** Brokers that `up` registered, now or in an earlier run. A running one may have another port than usual. */
export function isOwn({ id, addr, logs }: Pick<BrokerInfo, 'id' | 'addr' | 'logs'>): boolean {
  return addr === addressOf(id) || logs !== undefined;
}

/** Brokers 1 to `count` on this machine. */
export function localBrokers(count: number): NewBroker[] {
  return Array.from({ length: count }, (_, position) => {
    const id = position + 1;
    return { id, addr: addressOf(id), rack: rackOf(id) };
  });
}

/** The address by which `up` knows its own brokers. */
export function addressOf(brokerId: number): string {
  return `127.0.0.1:${FIRST_PORT + (brokerId > MAX_ID_WITH_PORT ? 0 : brokerId - 1)}`;
}

/** Brokers in pairs over three racks: 1 and 2 in the first, 3 and 4 in the second, 7 and 8 in the first again. */
export function rackOf(brokerId: number): string {
  return `rack-${(Math.floor((brokerId - 1) / 2) % 3) + 1}`;
}

/** Throws a `CommandError` if `found` would refuse anything. Changes nothing. */
export async function checkFilling(found: ClusterMetadata, missing: Missing, wait: Wait): Promise<void> {
  const refusals = await dryRun(found, missing, wait);
  if (refusals.length > 0) throw refusalError(refusals);
}

/** Throws a `CommandError` if anything is refused. */
export async function fill(store: FilledStore, missing: Missing, wait: Wait): Promise<void> {
  const refusals = await tryToFill(store, missing, wait);
  if (refusals.length > 0) throw refusalError(refusals);
}

/** Makes a dry run, and returns what would be refused, in order. */
export async function dryRun(found: ClusterMetadata, missing: Missing, wait: Wait): Promise<Refusal[]> {
  const store = dryRunStore();
  for (const { id, addr, rack, status, resources } of Object.values(found.brokers)) {
    await store.registerBroker({ id, addr, rack, resources });
    if (status !== 'alive') await store.updateBroker(id, { status });
  }
  // Of existing topics only the names matter, since new ones may collide with them.
  for (const { name, numPartitions, replicationFactor } of Object.values(found.topics)) {
    await store.createTopic(name, { partitions: numPartitions, replicationFactor, assignment: 'none' });
  }
  return tryToFill(store, missing, wait);
}

/**
 * Returns what was refused, in order. A refusal does not stop others of its kind, and whatever depends on it is left
 * out.
 */
export async function tryToFill(store: FilledStore, missing: Missing, wait: Wait): Promise<Refusal[]> {
  const refused = await eachAtOnce(
    missing.brokers,
    ({ id }) => `broker ${id}`,
    (broker) => store.registerBroker(broker, wait),
    wait,
  );
  if (refused.length > 0) return refused;
  const refusals: Refusal[] = [];
  const eachTopic = async (topics: readonly WantedTopic[], call: (topic: WantedTopic) => Promise<unknown>) => {
    for (let first = 0; first < topics.length; first += TOPICS_AT_ONCE) {
      const batch = topics.slice(first, first + TOPICS_AT_ONCE);
      refusals.push(...(await eachAtOnce(batch, ({ name }) => `topic "${name}"`, call, wait)));
    }
  };
  await eachTopic(missing.topics, (topic) => createTopic(store, topic, wait));
  await eachTopic(missing.incomplete, (topic) => createPlaced(store, topic, wait));
  // Done last, since a fenced broker gets no replicas.
  const fence = (id: number): Promise<unknown> => store.updateBroker(id, { status: 'unreachable' }, wait);
  return [...refusals, ...(await eachAtOnce(missing.fenced, (id) => `broker ${id}`, fence, wait))];
}

async function createTopic(store: FilledStore, topic: WantedTopic, wait: Wait): Promise<void> {
  const { name, partitions, config, placed, replicationFactor = DEFAULT_REPLICATION_FACTOR } = topic;
  const shape = { partitions, replicationFactor, config };
  if (placed === null) {
    await store.createTopic(name, shape, wait);
    return;
  }
  const places = Array.from({ length: partitions }, (): GivenPlace => ({ replicas: [] }));
  for (const { topic: _, partition, ...place } of placed) places[partition] = place;
  const first = placed[0]?.replicas.length ?? replicationFactor;
  try {
    await store.createTopic(name, { ...shape, replicationFactor: first, assignment: places }, wait);
  } catch (error) {
    if (!(error instanceof ClusterError && NOT_AT_ONCE.has(error.code))) throw error;
    await createInSteps(store, topic, shape, wait);
  }
}

/** Clusters with metadata rules before version 7 refuse such a topic, and all refuse one of more than 1 MiB. */
const NOT_AT_ONCE: ReadonlySet<ErrorCode> = new Set(['InvalidArgument', 'TooLarge']);

async function createInSteps(store: FilledStore, topic: WantedTopic, shape: NewTopic, wait: Wait): Promise<void> {
  await store.createTopic(topic.name, { ...shape, assignment: 'none' }, wait);
  try {
    await createPlaced(store, topic, wait);
  } catch (error) {
    await store.deleteTopic(topic.name, wait).catch(() => undefined); // the first error is more useful
    throw error;
  }
}

/**
 * Creates a topic with explicit replicas. A partition under reassignment has more replicas than the others: it is
 * created with the usual number, in-sync ones first, and is then reassigned to all of them.
 */
async function createPlaced(store: FilledStore, { placed, replicationFactor }: WantedTopic, wait: Wait): Promise<void> {
  const all = placed ?? [];
  const count = replicationFactor ?? Number.POSITIVE_INFINITY;
  const moving = all.filter(({ replicas }) => replicas.length > count);
  await store.createPartitions(
    all.map((partition) => (moving.includes(partition) ? shortened(partition, count) : partition)),
    wait,
  );
  const changes = moving.map(({ topic, partition, replicas }) => ({ topic, partition, replicas }));
  if (changes.length > 0) await store.alterReassignments(changes, wait);
}

function shortened(partition: NewPartition, count: number): NewPartition {
  const { replicas, isr = replicas, leader = 0 } = partition;
  const rank = (id: number): number => (id === leader ? 0 : isr.includes(id) ? 1 : 2);
  const kept = new Set([...replicas].sort((one, other) => rank(one) - rank(other)).slice(0, count));
  return { ...partition, replicas: replicas.filter((id) => kept.has(id)), isr: isr.filter((id) => kept.has(id)) };
}

/**
 * Runs the calls concurrently, and returns each `ClusterError` as a refusal. Throws any other error, and every error
 * after an abort.
 */
async function eachAtOnce<Item>(
  items: readonly Item[],
  nameOf: (item: Item) => string,
  call: (item: Item) => Promise<unknown>,
  { signal }: Wait,
): Promise<Refusal[]> {
  const outcomes = await Promise.allSettled(items.map(call));
  return outcomes.flatMap((outcome, position) => {
    const item = items[position];
    if (outcome.status === 'fulfilled' || item === undefined) return [];
    const reason: unknown = outcome.reason;
    if (!(reason instanceof ClusterError) || signal?.aborted === true) throw reason;
    return [{ what: nameOf(item), reason }];
  });
}

export function refusalText({ what, reason }: Refusal): string {
  return `${capitalized(what)} was refused: ${describeError(reason)}`;
}

/** Describes the first refusal, and the number of others. */
export function refusalError(refusals: readonly Refusal[]): CommandError {
  const text = refusals.slice(0, 1).map(refusalText).join();
  const kind = refusals[0]?.what.split(' ', 1).join();
  const others = refusals.length > 1 ? ` (and ${counted(refusals.length - 1, `other ${kind}`)})` : '';
  return new CommandError(`${text}${others}`, ExitCode.failure);
}

/** Runs the calls of a store on a separate state machine in this thread. */
function dryRunStore(): FilledStore {
  const machine = createMetadataStateMachine({ rules: NEWEST_RULES });
  const encoder = new TextEncoder();
  let index = 0;
  const apply = (type: string, data: object): Promise<never> => {
    index += 1;
    const response = machine.apply(encoder.encode(JSON.stringify({ type, data })), { index, term: 1 });
    const { value, error } = response as { value: never; error?: { code: ErrorCode; message: string } };
    return error === undefined ? Promise.resolve(value) : Promise.reject(new ClusterError(error.code, error.message));
  };
  return {
    registerBroker: (broker) => apply('register_broker', broker),
    updateBroker: (id, change) => apply('update_broker', { id, change }),
    createTopic: (name, spec) => apply('create_topic', { name, ...spec }),
    createPartitions: (partitions) => apply('batch_create_partitions', { partitions }),
    deleteTopic: (name) => apply('delete_topic', { name }),
    alterReassignments: (changes) => apply('alter_reassignments', { changes }),
  };
}
