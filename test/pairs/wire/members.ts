/** How a reader of one topic gets its partitions, in each protocol of groups. */
import * as kafka from '../../support/kafka/kafka-client.ts';
import { check, Refused, type FoundTopic, type Peer } from './peer.ts';

const SESSION_TIMEOUT_MS = 30_000;
/** The name of kafkajs's assignor, so that both can be in one group. */
const ASSIGNOR = 'RoundRobinAssigner';

export interface Member {
  readonly memberId: string;
  /** The generation, or the epoch of the member. */
  readonly epoch: number;
  /** Counts how often it has joined. It gives up its positions then. */
  readonly joins: number;
  /** Sends a heartbeat, joins if it must, and returns its partitions. */
  beat(coordinator: number, topic: FoundTopic | null): Promise<readonly number[]>;
}

export class ClassicMember implements Member {
  memberId = '';
  epoch = -1;
  joins = 0;
  readonly #peer: Peer;
  readonly #groupId: string;
  readonly #topic: string;
  /** Null: it must join. */
  #assigned: readonly number[] | null = null;
  #partitionCount = 0;

  constructor(peer: Peer, groupId: string, topic: string) {
    this.#peer = peer;
    this.#groupId = groupId;
    this.#topic = topic;
  }

  async beat(coordinator: number, topic: FoundTopic | null) {
    const count = topic?.leaders.length ?? 0;
    if (count !== this.#partitionCount) this.#assigned = null;
    this.#partitionCount = count;
    try {
      if (this.#assigned === null) return (this.#assigned = await this.#join(coordinator));
      check(await this.#peer.ask(coordinator, kafka.heartbeat, 3, this.#identity()));
      return this.#assigned;
    } catch (error) {
      if (error instanceof Refused && !error.mayPass) this.#assigned = null;
      if (error instanceof Refused && error.code === 'UNKNOWN_MEMBER_ID') this.memberId = '';
      throw error;
    }
  }

  #identity() {
    return { groupId: this.#groupId, generationId: this.epoch, memberId: this.memberId };
  }

  async #join(coordinator: number): Promise<number[]> {
    const answer = await this.#peer.ask(coordinator, kafka.joinGroup, 5, {
      groupId: this.#groupId,
      memberId: this.memberId,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      rebalanceTimeoutMs: SESSION_TIMEOUT_MS,
      protocolType: 'consumer',
      protocols: [{ name: ASSIGNOR, metadata: this.#encode([]) }],
    });
    if (answer.errorCode === kafka.ErrorCode.MEMBER_ID_REQUIRED) {
      this.memberId = answer.memberId;
      return this.#join(coordinator);
    }
    const { memberId, generationId, members } = check(answer);
    [this.memberId, this.epoch] = [memberId, generationId];
    const all = Array.from({ length: this.#partitionCount }, (_, partition) => partition);
    const assignments = members.map((member, at) => {
      const own = all.filter((partition) => partition % members.length === at);
      return { memberId: member.memberId, assignment: this.#encode([own.length, ...own]) };
    });
    const synced = check(await this.#peer.ask(coordinator, kafka.syncGroup, 3, { ...this.#identity(), assignments }));
    this.joins += 1;
    const numbers = Buffer.from(synced.assignment).subarray(8 + this.#topic.length);
    const length = numbers.length < 4 ? 0 : numbers.readInt32BE(0);
    return Array.from({ length }, (_, at) => numbers.readInt32BE(4 + 4 * at));
  }

  /** A subscription or an assignment in version 0: one topic, these numbers, and no data of the user. */
  #encode(numbers: readonly number[]) {
    const rest = Buffer.alloc(4 * numbers.length + 4);
    for (const [at, number] of numbers.entries()) rest.writeInt32BE(number, 4 * at);
    return Buffer.concat([Buffer.from([0, 0, 0, 0, 0, 1, 0, this.#topic.length]), Buffer.from(this.#topic), rest]);
  }
}

/** Of a consumer group or a share group, in which the coordinator assigns. */
export class AssignedMember implements Member {
  readonly memberId: string;
  epoch = 0;
  joins = 0;
  readonly #peer: Peer;
  readonly #group: { groupId: string; topic: string; isShared: boolean };
  #assigned: readonly { topicId: string; partitions: readonly number[] }[] = [];

  constructor(peer: Peer, group: { groupId: string; topic: string; isShared: boolean }, memberId: string) {
    this.#peer = peer;
    this.#group = group;
    this.memberId = memberId;
  }

  async beat(coordinator: number, topic: FoundTopic | null): Promise<readonly number[]> {
    const { groupId, topic: name, isShared } = this.#group;
    if (this.epoch === 0) this.#assigned = [];
    const request = { groupId, memberId: this.memberId, memberEpoch: this.epoch, subscribedTopicNames: [name] };
    const owned = { rebalanceTimeoutMs: SESSION_TIMEOUT_MS, topicPartitions: this.#assigned };
    const answer = await (isShared
      ? this.#peer.ask(coordinator, kafka.shareGroupHeartbeat, 1, request)
      : this.#peer.ask(coordinator, kafka.consumerGroupHeartbeat, 1, { ...request, ...owned }));
    if (/^(UNKNOWN_MEMBER_ID|FENCED_MEMBER_EPOCH|GROUP_ID_NOT_FOUND)$/.test(kafka.errorName(answer.errorCode)))
      this.epoch = 0;
    const { memberEpoch, assignment } = check(answer);
    if (this.epoch === 0) this.joins += 1;
    this.epoch = memberEpoch;
    this.#assigned = assignment?.topicPartitions ?? this.#assigned;
    return this.#assigned.find(({ topicId }) => topicId === topic?.topicId)?.partitions ?? [];
  }
}
