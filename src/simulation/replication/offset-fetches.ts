/**
 * One seed for the brokers' offset caches. A group's offset is committed, deleted and changed in transactions, while
 * clients fetch it from any broker. Each response must have been true at some moment since its request.
 */
import { must } from '../../base/errors/assert.ts';
import { ErrorCode } from '../../kafka/protocol/error-codes.ts';
import { offsetFetch } from '../../kafka/protocol/schemas/groups.ts';
import type { ProducerEpoch } from '../../metadata/transactions/transaction.ts';
import { drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { noteAction, randomOf, repeat } from '../actions.ts';
import { demand, describeFailure, startCountingChecks } from '../checks/violation.ts';
import { happenNext } from '../event-queue.ts';
import { happened } from '../world.ts';
import { publish, startInstance } from './broker-lifecycle.ts';
import { createWorld, type BrokerWorld, type RunOptions } from './broker-world.ts';
import { ask, connectToAny } from './clients.ts';
import { drawReplicationPlan } from './plan.ts';
import type { ReplicationResult } from './replication.ts';

/** Selects a random sequence of its own. It is negative, so that it differs from all action numbers. */
const OFFSETS_PURPOSE = -7;
const ACTIONS = 200;
const CHANGE_RATE = 0.15;
const CHANGES = ['commit', 'commit', 'transaction', 'transaction', 'deletion'] as const;
const GROUP = 'readers';
const TOPIC = 'read';
const TRANSACTION = { transactionalId: 'offsets', unusedProducerId: 1 };

interface OffsetState {
  /** -1 if the group has none. */
  readonly offset: number;
  readonly isPending: boolean;
}

interface Run {
  readonly world: BrokerWorld;
  /** The state after each change. */
  readonly states: OffsetState[];
  /** The producer of the open transaction. */
  producer: ProducerEpoch | null;
}

export function simulateOffsetFetches(options: RunOptions): ReplicationResult {
  const checks = startCountingChecks();
  const random = randomOf(options.seed, OFFSETS_PURPOSE);
  const world = createWorld(options, random, drawReplicationPlan(random), () => undefined);
  let failure;
  try {
    runActions({ world, states: [], producer: null });
  } catch (error) {
    failure = describeFailure(error);
  }
  const { events, faults, traceDigest } = world;
  return { events, committed: 0, faults, checks, traceDigest, ...(failure && { failure }) };
}

function runActions(run: Run): void {
  const { world, states } = run;
  const { metadata, plan, queue } = world;
  metadata.changed = () => publish(world);
  for (const slot of world.seats) startInstance(world, slot);
  metadata.apply('create_topic', { name: TOPIC, partitions: 1, replicationFactor: 1 });
  // At this pace, some reads of the store overlap a change, and others fill the cache in time for the next request.
  repeat(world, 'offsetClients', plan.metadataMs, (action) => {
    const description = drawChance(action.random, CHANGE_RATE)
      ? change(run, action.random)
      : fetchOffset(run, action.random);
    happened(world, 'offsetClients', action.number, 0);
    noteAction(world, action, () => description);
    return true;
  });
  let index = 0;
  do {
    if (metadata.index > index) states.push(stateOf(world));
    index = metadata.index;
  } while (queue.nowMs < ACTIONS * plan.metadataMs && happenNext(queue));
}

function stateOf({ metadata }: BrokerWorld): OffsetState {
  const pending = metadata.query({ type: 'pending_offsets', groupId: GROUP });
  return {
    offset: metadata.committedOffset(GROUP, must(metadata.image.findPartition(TOPIC, 0), 'the partition')) ?? -1,
    isPending: 'value' in pending && (pending.value as unknown[]).length > 0,
  };
}

function change(run: Run, random: Random): string {
  const { metadata } = run.world;
  const commit = { groupId: GROUP, offsets: [{ topic: TOPIC, partition: 0, offset: metadata.index }] };
  const kind = must(CHANGES[drawInteger(random, 0, CHANGES.length)], 'a change');
  if (kind === 'commit') metadata.apply('commit_offsets', commit);
  else if (kind === 'deletion') metadata.apply('delete_group', { groupId: GROUP });
  else if (run.producer !== null) {
    metadata.apply('end_transaction', { ...TRANSACTION, ...run.producer, commits: drawChance(random, 0.5) });
    run.producer = null;
  } else {
    const result = metadata.apply('init_producer', { ...TRANSACTION, timeoutMs: 60_000 });
    if ('error' in result || 'ending' in (result.value as object)) return 'a transaction cannot begin yet';
    run.producer = result.value as ProducerEpoch;
    metadata.apply('add_offsets_to_transaction', { ...TRANSACTION, ...run.producer, ...commit });
  }
  return `a ${kind} changes the offset`;
}

function fetchOffset({ world, states }: Run, random: Random): string {
  const connection = must(connectToAny(world, random), 'a running broker');
  const { id } = connection.instance.slot;
  const requireStable = drawChance(random, 0.5);
  const message = { groupId: GROUP, topics: [{ name: TOPIC, partitionIndexes: [0] }], groups: [], requireStable };
  const first = states.length - 1;
  ask(world, connection, { api: offsetFetch, message, version: 7 }, ({ topics, errorCode }) => {
    // The store's response was lost.
    if (errorCode !== ErrorCode.NONE) return;
    const fetched = must(topics[0]?.partitions[0], 'the requested partition');
    const since = states.slice(first);
    const isUnstable = fetched.errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT;
    demand(
      (isUnstable || since.some(({ offset }) => offset === fetched.committedOffset)) &&
        (!requireStable || since.some(({ isPending }) => isPending === isUnstable)),
      'fetched offset is current',
      () => `broker ${id} returns ${JSON.stringify(fetched)}; since the request there were ${JSON.stringify(since)}`,
    );
  });
  return `the offset is fetched from broker ${id}`;
}
