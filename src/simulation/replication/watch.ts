/** Checks the replicas of a broker after each input, and those in sync after each change of the metadata. */
import { must } from '../../base/errors/assert.ts';
import type { PartitionLog } from '../../kafka/broker/log/partition-log.ts';
import { partitionKey, type PartitionKey } from '../../kafka/broker/log/partition-state.ts';
import type { Replica } from '../../kafka/broker/replication/replica.ts';
import type { PartitionInfo, TopicInfo } from '../../metadata/model.ts';
import { topicIdOf } from '../../metadata/topic-id.ts';
import type { ViewImage } from '../../metadata/watching/view-image.ts';
import { demand } from '../checks/violation.ts';
import { batchesOf, messagesIn, splitBatches, type Message } from './batches.ts';
import type { BrokerWorld, Instance, Slot } from './broker-world.ts';
import { mayBeGone, type LastMessage } from './last-messages.ts';
import { Ledger } from './ledger.ts';

/** The last known state of a log. */
interface Seen {
  endOffset: number;
  lastEpoch: number;
  highWatermark: number;
  /** Up to this offset, the log matches what was committed. */
  agreesTo: number;
  bytes: number;
  /** See `CompactedLog`. */
  readonly tombstones: Set<number>;
}

const seenOf = new WeakMap<PartitionLog, Seen>();

export function ledgerOf({ ledgers }: BrokerWorld, key: PartitionKey): Ledger {
  return ledgers.getOrInsertComputed(key, () => new Ledger(key));
}

export function watchReplicas(world: BrokerWorld, instance: Instance, hasFlushed: boolean): void {
  const { broker } = instance;
  for (const info of broker.image.listTopics()) {
    for (let partition = 0; partition < info.numPartitions; partition += 1) {
      const replica = broker.replicaOf(info, partition);
      if (replica === undefined || isKnownAsDamaged(world, instance.slot, replica)) continue;
      if (!seenOf.has(replica.log)) checkRestored(instance.slot, replica);
      checkTruncated(replica);
      watch(world, instance, replica);
      if (replica.leadership === null) instance.slot.highWatermarks.delete(replica.state.key);
      else if (hasFlushed) watchCommit(instance, replica);
    }
  }
}

/** The broker reads each segment here, as for a consumer. Only files that were damaged may count as damaged. */
function isKnownAsDamaged(world: BrokerWorld, slot: Slot, replica: Replica): boolean {
  const { log, state, isDamaged } = replica;
  if (slot !== world.victim) return false;
  const { logs } = must(slot.instance, 'the life of a replica').broker;
  if (!seenOf.has(log)) logs.attempt(replica, () => log.segments.map((each) => each.readFrom(0, 1)));
  if (!isDamaged && !logs.broken.has(state.key)) return false;
  slot.highWatermarks.delete(state.key);
  return true;
}

/**
 * Records the leader's high watermark, and checks that a leader whose followers are all fenced commits without waiting.
 */
function watchCommit({ slot, broker }: Instance, { state, highWatermark, log }: Replica): void {
  slot.highWatermarks.set(state.key, highWatermark);
  const isAlone = state.replicas.every((id) => id === slot.id || broker.image.brokers.get(id)?.status !== 'alive');
  if (!isAlone || state.minInsyncReplicas > 1) return;
  demand(
    highWatermark === log.endOffset,
    'liveness of brokers',
    () => `${state.key}: the commit stands at ${highWatermark}`,
  );
}

/**
 * Checks a truncated log. What remains may still differ from the leader's log, so the high watermark must not advance.
 */
function checkTruncated({ state, highWatermark, log }: Replica): void {
  const seen = seenOf.get(log);
  if (seen === undefined || log.endOffset >= seen.endOffset) return;
  const describe = (): string => `${state.key}: a truncation raises the high watermark to ${highWatermark}`;
  demand(highWatermark <= seen.highWatermark, 'equal logs below the high watermark', describe);
}

function checkRestored({ id, highWatermarks }: Slot, { state, highWatermark, log }: Replica): void {
  const before = Math.min(highWatermarks.get(state.key) ?? 0, log.endOffset);
  demand(
    highWatermark >= before,
    'high watermark survives a restart',
    () => `${state.key}: broker ${id} has ${highWatermark} after ${before}`,
  );
}

function watch(world: BrokerWorld, instance: Instance, replica: Replica): void {
  const { log, leadership, highWatermark, state } = replica;
  if (leadership !== null) ledgerOf(world, state.key).noteWriter(leadership.epoch, instance.number);
  // Also for a log that was just opened, since its broker may have been wiped.
  const isShorter = log.endOffset < (seenOf.get(log)?.endOffset ?? Number.POSITIVE_INFINITY);
  const seen = inspect(log);
  if (isShorter) checkInSync(world);
  const isCleaned = state.compaction !== null && log.bytes < seen.bytes;
  if (isCleaned) seen.agreesTo = 0;
  seen.bytes = log.bytes;
  if (highWatermark > seen.highWatermark || isCleaned) {
    recordCommit(world, instance, replica);
    checkAgrees(world, replica, instance.slot.id, highWatermark);
  }
  seen.highWatermark = highWatermark;
}

/** Adds to the ledger what this replica has committed as the leader. */
export function recordCommit(world: BrokerWorld, { slot }: Instance, replica: Replica): void {
  const { log, leadership, highWatermark, state } = replica;
  const ledger = ledgerOf(world, state.key);
  if (leadership === null || highWatermark <= ledger.endOffset) return;
  const { isr, replicas, minInsyncReplicas } = state;
  const needed = Math.min(minInsyncReplicas, replicas.length);
  demand(
    isr.length >= needed,
    'committed by enough replicas',
    () => `${state.key}: broker ${slot.id} commits with the ISR ${isr.join()} where ${needed} are needed`,
  );
  for (const placed of batchesOf(log, ledger.endOffset, highWatermark)) ledger.commit(placed, world.queue.nowMs);
}

function inspect(log: PartitionLog): Seen {
  const { startOffset, endOffset } = log;
  const seen = seenOf.getOrInsertComputed(log, () => ({
    endOffset: startOffset,
    lastEpoch: -1,
    highWatermark: startOffset,
    agreesTo: 0,
    bytes: 0,
    tombstones: new Set<number>(),
  }));
  if (endOffset < seen.endOffset) {
    seen.lastEpoch = log.lastEpoch;
    seen.agreesTo = Math.min(seen.agreesTo, endOffset);
  }
  for (const { leaderEpoch, baseOffset } of batchesOf(log, seen.endOffset, endOffset)) {
    const { lastEpoch } = seen;
    demand(
      leaderEpoch >= lastEpoch,
      'epochs of a log only grow',
      () => `epoch ${leaderEpoch} at offset ${baseOffset} after epoch ${lastEpoch}`,
    );
    seen.lastEpoch = leaderEpoch;
  }
  seen.endOffset = endOffset;
  return seen;
}

function checkAgrees(world: BrokerWorld, { log, state }: Replica, id: number, to: number): void {
  const ledger = ledgerOf(world, state.key);
  const seen = inspect(log);
  demand(
    log.endOffset >= to && ledger.endOffset >= to,
    'committed message stays',
    () => `${state.key}: broker ${id} has ${log.endOffset} of ${to} offsets, ${ledger.endOffset} are committed`,
  );
  const from = Math.max(log.startOffset, seen.agreesTo);
  for (const placed of batchesOf(log, from, to)) {
    demand(
      ledger.has(placed) || (state.compaction !== null && ledger.hasMore(placed)),
      'equal logs below the high watermark',
      () => `${state.key}: broker ${id} has another batch at offset ${placed.baseOffset}`,
    );
  }
  seen.agreesTo = Math.max(seen.agreesTo, to);
  if (state.compaction === null) return;
  const { deleteRetentionMs } = state.compaction;
  const name = `${state.key} on broker ${id}`;
  const compacted = { name, log, nowMs: world.queue.nowMs, deleteRetentionMs, tombstones: seen.tombstones };
  checkCompacted(compacted, ledger.lastMessages.within(from, to));
}

/**
 * Checks the in-sync replicas. Each may lead at any time, so it must have everything that is committed, or know of its
 * damage.
 */
export function checkInSync(world: BrokerWorld): void {
  for (const info of world.metadata.partitions()) {
    if (world.plan.isCalm) {
      const describe = (): string => `${info.topic}-${info.partition} has the ISR ${info.isr.join()} without any fault`;
      demand(info.isr.length === info.replicas.length, 'healthy follower stays in sync', describe);
    }
    for (const id of info.isr) {
      const replica = replicaOf(world, id, info);
      if (replica === undefined || isKnownAsDamaged(world, must(world.seats[id - 1], 'a broker'), replica)) continue;
      checkAgrees(world, replica, id, ledgerOf(world, keyOf(world, info)).endOffset);
    }
  }
}

/** Undefined if the broker is not running, or has not learned of the partition. */
export function replicaOf({ seats, metadata }: BrokerWorld, id: number, info: PartitionInfo): Replica | undefined {
  return seats[id - 1]?.instance?.broker.replicaOf(topicOf(metadata.image, info.topic), info.partition);
}

export function keyOf({ metadata }: BrokerWorld, { topic, partition }: PartitionInfo): PartitionKey {
  return partitionKey(topicIdOf(topicOf(metadata.image, topic)), partition);
}

export function topicOf(image: ViewImage, name: string): Readonly<TopicInfo> {
  return must(image.findTopic(name), 'the topic of a partition').info;
}

interface CompactedLog {
  /** The partition and its broker. */
  readonly name: string;
  readonly log: PartitionLog;
  readonly nowMs: number;
  readonly deleteRetentionMs: number;
  /** The offsets of the tombstones that this log has had. A replica that was away for too long may have missed some. */
  readonly tombstones: Set<number>;
}

/** Checks what users rely on in a compacted log. `last`: the last committed messages of their keys. */
function checkCompacted(compacted: CompactedLog, last: readonly LastMessage[]): void {
  const { name, log, nowMs, deleteRetentionMs, tombstones } = compacted;
  for (const message of last) {
    const { key, offset, isTombstone } = message;
    const isThere = messageAt(log, offset) !== undefined;
    demand(
      isThere || mayBeGone(message, nowMs, deleteRetentionMs),
      'last message of a key stays',
      () => `${name}: the last message of ${key} at offset ${offset} is gone`,
    );
    if (isThere && isTombstone) tombstones.add(offset);
    if (isThere || !tombstones.delete(offset)) continue;
    demand(
      !hasKey(log, key, offset),
      'deleted key stays deleted',
      () => `${name}: the tombstone of ${key} at offset ${offset} is gone before an earlier message`,
    );
  }
}

function messageAt(log: PartitionLog, offset: number): Message | undefined {
  for (const { batch } of splitBatches(log.read(offset, 1, Infinity))) {
    return messagesIn(batch).find((message) => message.offset === offset);
  }
  return undefined;
}

function hasKey(log: PartitionLog, key: string, before: number): boolean {
  for (const { isControl, batch } of batchesOf(log, log.startOffset, before)) {
    if (!isControl && messagesIn(batch).some((message) => message.key === key)) return true;
  }
  return false;
}
