/**
 * One seed for replicated logs: brokers, producers and consumers under faults, followed by a time without faults in
 * which all replicas must become equal. The metadata is a plain state machine, since its own replication is tested
 * elsewhere.
 */
import { must } from '../../base/errors/assert.ts';
import { deleteRecords } from '../../kafka/protocol/schemas/records.ts';
import type { PartitionInfo } from '../../metadata/model.ts';
import { randomOf } from '../actions.ts';
import {
  demand,
  describeFailure,
  startCountingChecks,
  type CheckCounts,
  type SimulationFailure,
} from '../checks/violation.ts';
import { happenNext } from '../event-queue.ts';
import { countFault, type FaultCounts } from '../faults.ts';
import { createWorld, type BrokerWorld, type RunOptions } from './broker-world.ts';
import { ask, connect } from './clients.ts';
import { createConsumer, startConsumers, type Consumer } from './consumers.ts';
import { linkAgain } from './links.ts';
import { LOG_FOLDER, publish, startInstance } from './broker-lifecycle.ts';
import { startBrokerNemesis, unfence } from './nemesis.ts';
import { drawReplicationPlan } from './plan.ts';
import { createProducer, startProducers, type Producer } from './producers.ts';
import { ShareGroup } from './share-group.ts';
import {
  checkTransactions,
  createTransactor,
  openTransactions,
  startTransactors,
  type Transactor,
} from './transactors.ts';
import { resumeInstance } from './turns.ts';
import { checkInSync, keyOf, ledgerOf, replicaOf, watchReplicas } from './watch.ts';

export interface ReplicationOptions extends RunOptions {
  /** A share group reads the topics too. */
  readonly shares?: boolean;
}

export interface ReplicationResult {
  readonly events: number;
  readonly committed: number;
  readonly faults: Readonly<FaultCounts>;
  readonly checks: Readonly<CheckCounts>;
  readonly traceDigest: number;
  readonly failure?: SimulationFailure;
}

interface Cast {
  readonly world: BrokerWorld;
  readonly producers: readonly Producer[];
  readonly consumers: readonly Consumer[];
  readonly transactors: readonly Transactor[];
  readonly shareGroup: ShareGroup | null;
  /** What readers of committed messages have seen. */
  readonly visible: ReadonlySet<string>;
}

/** Selects a random sequence of its own. It is negative, so that it differs from all action numbers. */
const REPLICATION_PURPOSE = -3;
/**
 * The duration of the phase without faults: longer than a silent follower stays in sync, and than any request waits.
 */
const PEACE_MS = 200_000;
const CHECK_INTERVAL_MS = 100;

export function simulateReplication(options: ReplicationOptions): ReplicationResult {
  const checks = startCountingChecks();
  const cast = createCast(options);
  const { world } = cast;
  let failure: SimulationFailure | undefined;
  try {
    start(cast);
    while (world.queue.nowMs < world.plan.durationMs && happenNext(world.queue));
    runPeace(cast);
    deleteAll(world);
  } catch (error) {
    failure = describeFailure(error);
  }
  const { events, faults, traceDigest, ledgers } = world;
  const committed = ledgers.values().reduce((sum, { endOffset }) => sum + endOffset, 0);
  return { events, committed, faults, checks, traceDigest, ...(failure === undefined ? {} : { failure }) };
}

function createCast(options: ReplicationOptions): Cast {
  const random = randomOf(options.seed, REPLICATION_PURPOSE);
  const plan = drawReplicationPlan(random);
  const world = createWorld(options, random, plan, watchReplicas);
  const visible = new Set<string>();
  const targets = plan.topics.flatMap(({ name: topic, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
  );
  return {
    world,
    visible,
    producers: Array.from({ length: plan.producers }, (_, id) => createProducer(world, random, id)),
    consumers: targets.flatMap((target) => [null, visible].map((seen) => createConsumer(target, seen))),
    transactors: Array.from({ length: plan.transactors }, (_, id) => createTransactor(random, id)),
    shareGroup: options.shares === true ? new ShareGroup(world, targets) : null,
  };
}

function start({ world, producers, consumers, transactors, shareGroup }: Cast): void {
  const { seats, metadata, plan } = world;
  metadata.changed = () => {
    publish(world);
    checkInSync(world);
  };
  for (const slot of seats) startInstance(world, slot);
  for (const topic of plan.topics) metadata.apply('create_topic', topic);
  startProducers(world, producers);
  startConsumers(world, consumers);
  startTransactors(world, transactors);
  shareGroup?.start();
  startBrokerNemesis(world);
  if (plan.quiet !== null) countFault(world.faults, 'quietPartitions');
}

function runPeace(cast: Cast): void {
  const { world } = cast;
  const { queue } = world;
  world.phase = 'peace';
  healAll(world);
  const endMs = queue.nowMs + PEACE_MS;
  for (let checkAtMs = 0; happenNext(queue);) {
    if (queue.nowMs < checkAtMs) continue;
    checkAtMs = queue.nowMs + CHECK_INTERVAL_MS;
    bringBack(world);
    const left = [...unsettled(cast), ...(cast.shareGroup?.unfinished() ?? [])];
    demand(left.length === 0 || queue.nowMs < endMs, 'liveness of brokers', () => left.join('; '));
    if (left.length === 0) break;
  }
  checkFolders(world);
  cast.shareGroup?.check();
  // Messages of a deleted topic are gone.
  if (world.plan.faultWeights.recreateTopic === 0) checkTransactions(world, cast.transactors, cast.visible);
}

/** Deletes all messages. They must be gone from every replica when the leader responds. */
function deleteAll(world: BrokerWorld): void {
  const open = new Set<PartitionInfo>();
  for (const info of world.metadata.partitions()) {
    const connection = connect(world, world.random, info, null);
    if (connection === null) continue;
    // Consumers have read up to here.
    const { endOffset: offset } = ledgerOf(world, keyOf(world, info));
    const message = {
      topics: [{ name: info.topic, partitions: [{ partitionIndex: info.partition, offset }] }],
      timeoutMs: PEACE_MS,
    };
    open.add(info);
    ask(world, connection, { api: deleteRecords, message }, ({ topics }) => {
      open.delete(info);
      const starts = info.replicas.map((id) => replicaOf(world, id, info)?.log.startOffset ?? 0);
      const { lowWatermark = -1 } = topics[0]?.partitions[0] ?? {};
      demand(
        Math.min(...starts) >= lowWatermark,
        'deleted on all replicas',
        () => `${info.topic} begins at ${starts.join()}`,
      );
    });
  }
  while (open.size > 0 && happenNext(world.queue));
}

function healAll(world: BrokerWorld): void {
  const { seats } = world;
  for (const slot of seats) {
    slot.slowFactor = 1;
    slot.metadataFactor = 1;
    slot.disk.interfere = null;
    if (slot.instance !== null) resumeInstance(world, slot.instance);
  }
  for (const one of seats) for (const other of seats) if (one.id < other.id) linkAgain(world, one.id, other.id);
  // Messages to slow brokers may take longer than this.
  publish(world);
}

/** Unfences the running brokers, and starts the others. */
function bringBack(world: BrokerWorld): void {
  for (const slot of world.seats) {
    if (slot.instance !== null) unfence(world, slot.id);
    else if (!slot.isEnding) startInstance(world, slot);
  }
}

/** Describes everything that has not reached its required state. */
function* unsettled({ world, producers, consumers, transactors }: Cast): Generator<string, void, void> {
  for (const { id, waiting } of producers) if (waiting.length > 0) yield `producer ${id} waits for ${waiting.length}`;
  yield* openTransactions(transactors);
  for (const { id, instance } of world.seats) {
    const parts = ['brokers', 'topics', 'settings'] as const;
    if (parts.some((part) => instance?.broker.image[part] !== world.metadata.image[part]))
      yield `broker ${id} has old metadata`;
  }
  for (const info of world.metadata.partitions()) yield* unsettledReplicas(world, info);
  for (const { target, offset } of consumers) {
    const info = must(world.metadata.image.findPartition(target.topic, target.partition), 'a partition');
    const { endOffset } = ledgerOf(world, keyOf(world, info));
    if (offset !== endOffset) yield `${target.topic}-${target.partition} is read up to ${offset} of ${endOffset}`;
  }
}

function* unsettledReplicas(world: BrokerWorld, info: PartitionInfo): Generator<string, void, void> {
  const name = `${info.topic}-${info.partition}`;
  if (info.isr.length < info.replicas.length) yield `${name} has the ISR ${info.isr.join()}`;
  const { endOffset } = ledgerOf(world, keyOf(world, info));
  for (const id of info.replicas) {
    const replica = replicaOf(world, id, info);
    const ends = [replica?.log.endOffset, replica?.highWatermark];
    if (ends.some((end) => end !== endOffset)) yield `${name} ends at ${endOffset}, on broker ${id} at ${ends.join()}`;
  }
}

function checkFolders({ seats, metadata }: BrokerWorld): void {
  for (const { id, disk, instance } of seats) {
    const known = metadata.partitions().filter(({ replicas }) => replicas.includes(id)).length;
    // One other file lists all logs of the broker.
    const folders = disk.list(LOG_FOLDER).filter((name) => !name.startsWith('logs.'));
    demand(
      folders.length <= known || instance === null,
      'no log outlives its topic',
      () => `broker ${id} has ${folders.join()} and ${known} replicas`,
    );
  }
}
