/** The readers of a service: a group that copies, a share group, and a consumer without a group. */
import { AbortedTransactions, batchesIn, readHeader } from '../../../src/kafka/protocol/record-batch.ts';
import { readRecords } from '../../../src/kafka/protocol/records.ts';
import * as kafka from '../../support/kafka/kafka-client.ts';
import type { ReaderPlan } from '../plan.ts';
import { Seen } from '../service.ts';
import { BEAT_MS, COPY, WORK_MS, type Network, type Reading } from '../stage.ts';
import { AssignedMember, ClassicMember, type Member } from './members.ts';
import { BACK_OFF_MS, check, Peer, Refused, visiting, type FoundTopic } from './peer.ts';
import { WireProducer } from './producer.ts';

const ACCEPT = 1;
const decoder = new TextDecoder();

export function startReader(network: Network, plan: ReaderPlan, reading: Reading) {
  const peer = new Peer(network, plan.clientId);
  if (plan.name === 'worker') return new ShareReader(peer, plan, reading).start();
  if (plan.name === 'tail') return new OffsetReader(peer, plan, reading, null).start();
  const producer = new WireProducer(network, { name: 'plain', clientId: plan.clientId });
  const reader = new OffsetReader(peer, plan, reading, groupOf(peer, plan, 'copier', 'copier'));
  reader.handle = async (value) => {
    await network.sleep(WORK_MS);
    await producer.send('output', 0, [COPY + value]);
    reading.copied(value);
  };
  const running = reader.start();
  return { close: () => producer.close().then(running.close) };
}

/** A consumer joins the group, reads for a moment, and disconnects without leaving. */
export async function visitGroup(network: Network, groupId: string, copier: ReaderPlan | undefined) {
  const plan: ReaderPlan = {
    name: 'copier',
    clientId: 'visitor',
    topic: 'input',
    protocol: 'classic',
    startsAt: 'earliest',
    ...copier,
  };
  const peer = new Peer(network, plan.clientId === 'shared' ? 'shared' : 'visitor');
  const visitor = new OffsetReader(
    peer,
    plan,
    new Seen(),
    groupOf(peer, plan, groupId, `visitor-${network.unixMs()}`),
  ).start();
  await network.sleep(3 * BEAT_MS);
  await visitor.close();
}

export function commitAsStranger(network: Network, groupId: string) {
  return visiting(network, (peer) =>
    commit(peer, { groupId, member: { memberId: '', epoch: -1 } }, 'input', { partitionIndex: 0, committedOffset: 1 }),
  );
}

interface Group {
  readonly groupId: string;
  readonly member: Member;
}

function groupOf(peer: Peer, { protocol, topic }: ReaderPlan, groupId: string, memberId: string): Group {
  if (protocol === 'classic') return { groupId, member: new ClassicMember(peer, groupId, topic) };
  return { groupId, member: new AssignedMember(peer, { groupId, topic, isShared: false }, memberId) };
}

function commit(
  peer: Peer,
  { groupId, member }: { groupId: string; member: Pick<Member, 'memberId' | 'epoch'> },
  name: string,
  offset: { partitionIndex: number; committedOffset: number },
) {
  const topics = [{ name, topicId: kafka.NO_UUID, partitions: [offset] }];
  const request = { groupId, memberId: member.memberId, generationIdOrMemberEpoch: member.epoch, topics };
  return peer.withCoordinator(groupId, 0, async (broker) => {
    check((await peer.ask(broker, kafka.offsetCommit, 9, request)).topics[0]?.partitions[0]);
  });
}

/** Each round fetches once from the leaders of its partitions. */
abstract class Reader {
  protected readonly peer: Peer;
  protected readonly plan: ReaderPlan;
  protected readonly reading: Reading;
  protected readonly group: Group | null;
  protected topic: FoundTopic | null = null;
  #assigned: readonly number[] = [];
  #polledAt = 0;

  constructor(peer: Peer, plan: ReaderPlan, reading: Reading, group: Group | null) {
    this.peer = peer;
    this.plan = plan;
    this.reading = reading;
    this.group = group;
  }

  /** Clients of the classic protocol, such as kafkajs, do not notice that a topic is a new one. */
  protected get knowsTopicIds() {
    return this.plan.protocol === 'consumer';
  }

  protected abstract read(leader: number, partitions: readonly number[]): Promise<void>;
  /** It has no position in other partitions than these any more. */
  protected abstract keepOnly(partitions: readonly number[]): void;

  start() {
    const running = this.#run();
    return {
      close: () => {
        this.peer.close();
        return running;
      },
    };
  }

  async #run() {
    while (!this.peer.isClosed) {
      try {
        await this.#round();
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        if (!error.mayPass) this.reading.noticed(error.code);
        this.#polledAt = 0;
        await this.peer.network.sleep(BACK_OFF_MS);
      }
    }
  }

  async #round() {
    if (this.peer.network.unixMs() - this.#polledAt >= BEAT_MS) await this.#poll();
    const leaders = this.topic?.leaders ?? [];
    const ids = new Set(this.#assigned.map((partition) => leaders[partition] ?? -1).filter((id) => id >= 0));
    if (ids.size === 0) await this.peer.network.sleep(BEAT_MS);
    const reads = [...ids].map((id) =>
      this.read(
        id,
        this.#assigned.filter((partition) => leaders[partition] === id),
      ),
    );
    for (const result of await Promise.allSettled(reads)) if (result.status === 'rejected') throw result.reason;
  }

  async #poll() {
    const { peer, group } = this;
    const topic = await peer.findTopic(this.plan.topic, false);
    if (this.knowsTopicIds && topic?.topicId !== this.topic?.topicId) this.keepOnly([]);
    this.topic = topic;
    const joins = group?.member.joins;
    this.#assigned = await (group === null
      ? [...(topic?.leaders.keys() ?? [])]
      : peer.withCoordinator(group.groupId, 0, (broker) => group.member.beat(broker, topic)));
    const hasJoined = group?.member.joins !== joins;
    if (hasJoined) this.reading.noticed('a rebalance');
    this.keepOnly(hasJoined ? [] : this.#assigned);
    this.#polledAt = peer.network.unixMs();
  }
}

/** Reads committed messages. In a group, it commits after it has handled them, and only then fetches again. */
class OffsetReader extends Reader {
  handle: (value: string) => Promise<void> = () => Promise.resolve();
  readonly #positions = new Map<number, number>();
  readonly #uncommitted = new Set<number>();

  protected keepOnly(partitions: readonly number[]) {
    for (const partition of this.#positions.keys())
      if (!partitions.includes(partition)) this.#positions.delete(partition);
  }

  protected async read(leader: number, numbers: readonly number[]) {
    if (this.reading.isHeld) return this.peer.network.sleep(BEAT_MS);
    const partitions = [];
    for (const partition of numbers) {
      const fetchOffset = await this.#findPosition(leader, partition);
      partitions.push({ partition, fetchOffset, partitionMaxBytes: 1e6 });
    }
    const topics = [{ topic: this.plan.topic, topicId: this.topic?.topicId ?? '', partitions }];
    const request = { maxWaitMs: BEAT_MS, minBytes: 1, isolationLevel: 1, topics, forgottenTopicsData: [] };
    const { responses } = check(await this.peer.ask(leader, kafka.fetch, this.knowsTopicIds ? 13 : 11, request));
    for (const answer of responses.flatMap((each) => each.partitions)) {
      const partition = answer.partitionIndex;
      if (answer.errorCode === kafka.ErrorCode.OFFSET_OUT_OF_RANGE) {
        this.reading.noticed('OFFSET_OUT_OF_RANGE');
        this.#positions.set(partition, await this.#findDefault(leader, partition));
        continue;
      }
      const aborted = new AbortedTransactions(check(answer).abortedTransactions ?? []);
      await this.#take(partition, [...batchesIn(answer.records ?? Buffer.alloc(0))], aborted);
      await this.#commit(partition);
    }
  }

  async #findPosition(leader: number, partition: number) {
    const position =
      this.#positions.get(partition) ??
      (await this.#findCommitted(partition)) ??
      (await this.#findDefault(leader, partition));
    this.#positions.set(partition, position);
    return position;
  }

  async #commit(partitionIndex: number) {
    const committedOffset = this.#positions.get(partitionIndex) ?? 0;
    if (this.group !== null && this.#uncommitted.has(partitionIndex))
      await commit(this.peer, this.group, this.plan.topic, { partitionIndex, committedOffset });
    this.#uncommitted.delete(partitionIndex);
  }

  /** It receives all batches at once, however long it then works on them. */
  async #take(partition: number, batches: readonly Uint8Array[], aborted: AbortedTransactions) {
    const position = this.#positions.get(partition) ?? 0;
    let end = -1;
    const records = batches.flatMap((batch) => {
      const header = readHeader(batch);
      if (header === null) return [];
      end = header.lastOffset + 1;
      return aborted.shows(header) ? [...readRecords(batch)] : [];
    });
    if (end < 0) return;
    const values = records
      .filter(({ offset }) => offset >= position)
      .map(({ value }) => decoder.decode(value ?? undefined));
    for (const value of values) this.reading.received(value);
    for (const value of values) await this.handle(value);
    this.#positions.set(partition, Math.max(position, end));
    this.#uncommitted.add(partition);
  }

  async #findCommitted(partition: number) {
    if (this.group === null) return null;
    const { groupId } = this.group;
    const request = { groupId, topics: [{ name: this.plan.topic, partitionIndexes: [partition] }], groups: [] };
    const { topics } = await this.peer.withCoordinator(groupId, 0, async (broker) =>
      check(await this.peer.ask(broker, kafka.offsetFetch, 7, request)),
    );
    const { committedOffset } = check(topics[0]?.partitions[0]);
    return committedOffset < 0 ? null : committedOffset;
  }

  async #findDefault(leader: number, partitionIndex: number) {
    const partitions = [{ partitionIndex, timestamp: this.plan.startsAt === 'earliest' ? -2 : -1 }];
    const request = { replicaId: -1, isolationLevel: 1, topics: [{ name: this.plan.topic, partitions }] };
    return check((await this.peer.ask(leader, kafka.listOffsets, 6, request)).topics[0]?.partitions[0]).offset;
  }
}

interface ShareSession {
  readonly topicId: string;
  readonly partitions: string;
  epoch: number;
  readonly locks: { partitionIndex: number; firstOffset: number; lastOffset: number }[];
}

class ShareReader extends Reader {
  readonly #sessions = new Map<number, ShareSession>();
  readonly #identity = { groupId: 'worker', memberId: 'worker' };

  constructor(peer: Peer, plan: ReaderPlan, reading: Reading) {
    const member = new AssignedMember(peer, { groupId: 'worker', topic: plan.topic, isShared: true }, 'worker');
    super(peer, plan, reading, { groupId: 'worker', member });
  }

  protected keepOnly() {
    // The brokers keep the positions of a share group.
  }

  protected async read(leader: number, numbers: readonly number[]) {
    const topicId = this.topic?.topicId ?? '';
    let session = this.#sessions.get(leader);
    if (session?.topicId !== topicId || session.partitions !== numbers.join())
      session = { topicId, partitions: numbers.join(), epoch: 0, locks: [] };
    // A failed request ends the session.
    this.#sessions.delete(leader);
    await this.#acknowledge(leader, session);
    const topics = [
      { topicId, partitions: numbers.map((partitionIndex) => ({ partitionIndex, acknowledgementBatches: [] })) },
    ];
    const limits = { maxWaitMs: BEAT_MS, minBytes: 1, maxRecords: 100, batchSize: 100 };
    const request = { ...this.#identity, shareSessionEpoch: session.epoch, ...limits, topics, forgottenTopicsData: [] };
    const answers = check(await this.peer.ask(leader, kafka.shareFetch, 1, request)).responses.flatMap(
      ({ partitions }) => partitions,
    );
    session.epoch += 1;
    for (const { partitionIndex, records, acquiredRecords } of answers) {
      const batches = [...batchesIn(records ?? Buffer.alloc(0))].filter(
        (batch) => readHeader(batch)?.isControl === false,
      );
      for (const { offset, value } of batches.flatMap((batch) => [...readRecords(batch)]))
        if (acquiredRecords.some(({ firstOffset, lastOffset }) => offset >= firstOffset && offset <= lastOffset))
          this.reading.received(decoder.decode(value ?? undefined));
      session.locks.push(
        ...acquiredRecords.map(({ firstOffset, lastOffset }) => ({ partitionIndex, firstOffset, lastOffset })),
      );
    }
    await this.#acknowledge(leader, session);
    this.#sessions.set(leader, session);
    for (const answer of answers) check(answer);
  }

  async #acknowledge(leader: number, session: ShareSession) {
    for (const { partitionIndex, ...range } of this.reading.isHeld ? [] : session.locks.splice(0)) {
      const partitions = [{ partitionIndex, acknowledgementBatches: [{ ...range, acknowledgeTypes: [ACCEPT] }] }];
      const request = {
        ...this.#identity,
        shareSessionEpoch: session.epoch,
        topics: [{ topicId: session.topicId, partitions }],
      };
      const { responses } = check(await this.peer.ask(leader, kafka.shareAcknowledge, 1, request));
      session.epoch += 1;
      const error = new Refused(kafka.errorName(responses[0]?.partitions[0]?.errorCode ?? 0));
      if (error.code !== 'NONE' && !error.mayPass) this.reading.noticed(error.code);
    }
  }
}
