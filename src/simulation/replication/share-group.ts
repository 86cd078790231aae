/** A simulated share group. Several members read each partition, and accept, release, reject or forget its messages. */
import { must } from '../../base/errors/assert.ts';
import { partitionKey, type PartitionKey } from '../../kafka/broker/log/partition-state.ts';
import { ownText } from '../../kafka/broker/settings/group-settings.ts';
import { Acknowledgement, type Acknowledged, type Range } from '../../kafka/broker/share/deliveries.ts';
import { CLOSING_EPOCH, OPENING_EPOCH } from '../../kafka/broker/share/share-sessions.ts';
import { ErrorCode } from '../../kafka/protocol/error-codes.ts';
import { shareAcknowledge, shareFetch } from '../../kafka/protocol/schemas/share-records.ts';
import { drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { repeat, type Action } from '../actions.ts';
import { happened } from '../world.ts';
import { isQuiet, type BrokerWorld } from './broker-world.ts';
import { ask, connect, isOver, type Connection, type Target } from './clients.ts';
import { deleteRetentionOf } from './plan.ts';
import { ShareLedger, type Exchange } from './share-ledger.ts';
import { keyOf, ledgerOf } from './watch.ts';

const GROUP_ID = 'queue';
const VERSION = 2;
const MEMBERS_PER_PARTITION = 3;
/** The delivery limit. It is so high that no message reaches it, and each must be finished by a member. */
const MAX_DELIVERIES = 25;
const { accept, release, reject } = Acknowledgement;
/** Null: the member forgets the messages, so their lock must expire. */
const OUTCOMES = [accept, accept, accept, accept, accept, reject, release, null];
const CLOSING_RATE = 0.05;
const SEPARATE_RATE = 0.3;

/** Each session has its own member id, so that a request which was abandoned does not disturb the next one. */
interface Session {
  readonly memberId: string;
  readonly connection: Connection;
  readonly held: Range[];
  epoch: number;
  /** When the pending request was sent, or null if there is none. */
  askedAtMs: number | null;
}

interface Member {
  readonly target: Target;
  session: Session | null;
}

export class ShareGroup {
  readonly #world: BrokerWorld;
  readonly #members: readonly Member[];
  readonly #ledgers = new Map<PartitionKey, ShareLedger>();
  readonly #lockMs: number;
  readonly #maxLocks: number;
  #sessions = 0;

  constructor(world: BrokerWorld, targets: readonly Target[]) {
    this.#world = world;
    this.#members = targets.flatMap((target) =>
      Array.from({ length: MEMBERS_PER_PARTITION }, () => ({ target, session: null })),
    );
    this.#lockMs = drawInteger(world.random, 3_000, 10_000);
    this.#maxLocks = drawInteger(world.random, 100, 300);
  }

  start(): void {
    const world = this.#world;
    const changes = Object.entries({
      'share.auto.offset.reset': 'earliest',
      'share.record.lock.duration.ms': this.#lockMs,
      'share.partition.max.record.locks': this.#maxLocks,
      'share.delivery.count.limit': MAX_DELIVERIES,
    }).map(([setting, value]) => ({ setting, value: String(value) }));
    world.metadata.apply('alter_settings', { kind: 'group', name: GROUP_ID, changes });
    world.metadata.apply('alter_share_offsets', { groupId: GROUP_ID, offsets: [] });
    repeat(world, 'shareMembers', world.plan.consumeEveryMs / this.#members.length, (action) => {
      const member = this.#members[drawInteger(action.random, 0, this.#members.length)];
      if (member !== undefined && !isQuiet(world)) this.#act(member, action);
      return true;
    });
  }

  /** Describes the partitions that have open messages. */
  *unfinished(): Generator<string, void, void> {
    const world = this.#world;
    for (const info of world.metadata.partitions()) {
      const start = world.metadata.committedOffset(GROUP_ID, info) ?? 0;
      const { endOffset } = ledgerOf(world, keyOf(world, info));
      if (start !== endOffset)
        yield `the share group is at ${start} of ${endOffset} in ${info.topic}-${info.partition}`;
    }
  }

  /** Call this when nothing is unfinished. */
  check(): void {
    const world = this.#world;
    for (const info of world.metadata.partitions()) {
      const key = keyOf(world, info);
      const { endOffset, lastMessages } = ledgerOf(world, key);
      const offsets =
        deleteRetentionOf(world.plan, info.topic) === null
          ? Array.from({ length: endOffset }, (_, offset) => offset)
          : lastMessages.within(0, endOffset).flatMap(({ offset, isTombstone }) => (isTombstone ? [] : [offset]));
      for (const offset of offsets) this.#ledgerOf(key).checkFinished(offset);
    }
  }

  #ledgerOf(key: PartitionKey): ShareLedger {
    return this.#ledgers.getOrInsertComputed(key, () => new ShareLedger(key, this.#lockMs));
  }

  #act(member: Member, { random }: Action): void {
    const world = this.#world;
    const last = member.session;
    if (last !== null && last.askedAtMs !== null && !isOver(world, last.connection, last.askedAtMs)) return;
    const connection = connect(world, random, member.target, last?.connection ?? null);
    if (connection === null) return;
    const { instance, topicId } = connection;
    if (leadsWithoutSettings(instance, member.target)) return;
    const goesOn =
      last?.askedAtMs === null && last.connection.instance === instance && last.connection.topicId === topicId;
    const memberId = `m${(this.#sessions += 1)}`;
    member.session = goesOn ? last : { memberId, connection, held: [], epoch: OPENING_EPOCH, askedAtMs: null };
    this.#ask(member, member.session, random);
  }

  #ask(member: Member, session: Session, random: Random): void {
    const world = this.#world;
    const { memberId, connection, epoch } = session;
    const { topicId } = connection;
    const { partition: partitionIndex } = member.target;
    const ledger = this.#ledgerOf(partitionKey(topicId, partitionIndex));
    const closes = epoch !== OPENING_EPOCH && drawChance(random, CLOSING_RATE);
    const acknowledgementBatches = this.#drawAcknowledgements(session, random);
    for (const batch of acknowledgementBatches) ledger.giveUp(memberId, batch, isFinal(batch));
    if (closes) ledger.close(memberId);
    const topics = [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches }] }];
    const message = { groupId: GROUP_ID, memberId, shareSessionEpoch: closes ? CLOSING_EPOCH : epoch, topics };
    const end = this.#begin(member.target, session);
    const answered = (errorCode = 0, acknowledgeErrorCode = 0, acquired: readonly Range[] = []): void => {
      const exchange = end();
      const isConfirmed = errorCode === ErrorCode.NONE && acknowledgeErrorCode === ErrorCode.NONE;
      for (const batch of isConfirmed ? acknowledgementBatches.filter(isFinal) : []) ledger.confirm(batch, exchange);
      for (const range of acquired) ledger.deliver(memberId, range, exchange);
      session.held.push(...acquired);
      if (member.session === session && (closes || errorCode !== ErrorCode.NONE)) member.session = null;
      happened(world, 'shared', partitionIndex, acquired.length);
    };
    if (closes || (acknowledgementBatches.length > 0 && drawChance(random, SEPARATE_RATE))) {
      ask(world, connection, { api: shareAcknowledge, version: VERSION, message }, ({ errorCode, responses }) =>
        answered(errorCode, responses[0]?.partitions[0]?.errorCode),
      );
      return;
    }
    const fetch = { ...message, ...drawLimits(random) };
    ask(world, connection, { api: shareFetch, version: VERSION, message: fetch }, ({ errorCode, responses }) => {
      const response = responses[0]?.partitions[0];
      answered(errorCode, response?.acknowledgeErrorCode, response?.acquiredRecords);
    });
  }

  /** Returns what to call when the response arrives. */
  #begin({ topic, partition }: Target, session: Session): () => Exchange {
    const { queue } = this.#world;
    const epochNow = (): number =>
      session.connection.instance.broker.image.findPartition(topic, partition)?.leaderEpoch ?? -1;
    const sentAtMs = queue.nowMs;
    const firstEpoch = epochNow();
    session.askedAtMs = sentAtMs;
    session.epoch += 1;
    return () => {
      session.askedAtMs = null;
      return { sentAtMs, firstEpoch, arrivedAtMs: queue.nowMs, lastEpoch: epochNow() };
    };
  }

  /** Ranges are cut in two, so that the leader must keep parts of a batch apart. */
  #drawAcknowledgements({ held }: Session, random: Random): Acknowledged[] {
    const parts = held.splice(0).flatMap(({ firstOffset, lastOffset }) => {
      const cut = drawInteger(random, firstOffset, lastOffset + 1);
      const halves = [
        { firstOffset, lastOffset: cut - 1 },
        { firstOffset: cut, lastOffset },
      ];
      return halves.filter((half) => half.firstOffset <= half.lastOffset);
    });
    return parts
      .sort((one, other) => one.firstOffset - other.firstOffset)
      .flatMap((range) => {
        const type = this.#world.phase === 'faults' ? OUTCOMES[drawInteger(random, 0, OUTCOMES.length)] : accept;
        return type === null ? [] : [{ ...range, acknowledgeTypes: [must(type, 'an outcome')] }];
      });
  }
}

/**
 * Whether the leader has not received the group's settings yet. As in Kafka, it would then use the default start offset
 * and skip the existing messages.
 */
function leadsWithoutSettings({ broker, slot }: Connection['instance'], { topic, partition }: Target): boolean {
  const leads = broker.image.findPartition(topic, partition)?.leader === slot.id;
  return leads && ownText(broker, GROUP_ID, 'share.auto.offset.reset') === undefined;
}

function drawLimits(random: Random) {
  const sizes = { maxRecords: drawInteger(random, 1, 40), batchSize: drawInteger(random, 1, 10), maxBytes: 2_000 };
  return {
    ...sizes,
    maxWaitMs: 500,
    minBytes: 1,
    shareAcquireMode: drawInteger(random, 0, 2),
    forgottenTopicsData: [],
  };
}

function isFinal({ acknowledgeTypes: [type] }: Acknowledged): boolean {
  return type !== release;
}
