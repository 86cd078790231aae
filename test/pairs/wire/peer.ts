/** One Kafka client with its own connections, on any network. */
import type { Api } from '../../../src/kafka/protocol/api.ts';
import type { Draft, Fields, Message } from '../../../src/kafka/protocol/fields.ts';
import * as kafka from '../../support/kafka/kafka-client.ts';
import type { Network, Socket } from '../stage.ts';

export const BACK_OFF_MS = 100;
const ATTEMPTS = 20;
/** The length, key, version and correlation id of a request. */
const BEFORE_CLIENT_ID = 12;
const PASSING =
  /^(DISCONNECTED|UNKNOWN_TOPIC|LEADER_NOT|NOT_LEADER|NOT_ENOUGH|REQUEST_TIMED|NOT_COORDINATOR|COORDINATOR_|CONCURRENT_|OFFSET_NOT_AVAILABLE|UNSTABLE_|SHARE_SESSION_NOT)/;

/** A broker has answered with an error, or not at all. */
export class Refused extends Error {
  readonly code: string;

  constructor(code: string) {
    super(code);
    this.code = code;
  }

  get mayPass() {
    return PASSING.test(this.code);
  }
}

export function check<Answer extends { readonly errorCode: number }>(answer: Answer | undefined): Answer {
  if (answer === undefined) throw new Error('an answer lacks its entry');
  if (answer.errorCode !== 0) throw new Refused(kafka.errorName(answer.errorCode));
  return answer;
}

export interface FoundTopic {
  readonly topicId: string;
  readonly leaders: readonly number[];
}

class Connection {
  isClosed = false;
  readonly #socket: Socket;
  readonly #waiting: { resolve(frame: Uint8Array): void; reject(error: Error): void }[] = [];
  #bytes = Buffer.alloc(0);

  constructor(network: Network, broker: number) {
    this.#socket = network.connect(
      broker,
      (bytes) => this.#take(bytes),
      () => this.close(),
    );
  }

  exchange(frame: Uint8Array) {
    return new Promise<Uint8Array>((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      this.#socket.write(frame);
    });
  }

  close() {
    if (this.isClosed) return;
    this.isClosed = true;
    this.#socket.close();
    for (const waiting of this.#waiting.splice(0)) waiting.reject(new Refused('DISCONNECTED'));
  }

  #take(bytes: Uint8Array) {
    this.#bytes = Buffer.concat([this.#bytes, bytes]);
    while (this.#bytes.length >= 4 && this.#bytes.length >= 4 + this.#bytes.readInt32BE(0)) {
      const end = 4 + this.#bytes.readInt32BE(0);
      this.#waiting.shift()?.resolve(this.#bytes.subarray(4, end));
      this.#bytes = this.#bytes.subarray(end);
    }
  }
}

export class Peer {
  readonly network: Network;
  isClosed = false;
  readonly #clientId: Buffer;
  readonly #connections = new Map<number, Connection>();
  #turn = 0;
  #coordinator: number | null = null;

  constructor(network: Network, clientId: string) {
    this.network = network;
    this.#clientId = Buffer.from([0, clientId.length, ...Buffer.from(clientId)]);
  }

  /** As in the Java client, a negative id stands for a second connection to that broker, as a coordinator. */
  async ask<Asked extends Fields, Answer extends Fields>(
    broker: number,
    api: Api<Asked, Answer>,
    version: number,
    message: Draft<Asked>,
  ): Promise<Message<Answer>> {
    if (this.isClosed) throw new Refused('CLOSED');
    let connection = this.#connections.get(broker);
    if (connection?.isClosed !== false) connection = new Connection(this.network, Math.abs(broker));
    this.#connections.set(broker, connection);
    const plain = Buffer.concat(kafka.writeRequest(api, version, message));
    const frame = Buffer.concat([
      plain.subarray(0, BEFORE_CLIENT_ID),
      this.#clientId,
      plain.subarray(BEFORE_CLIENT_ID + 2),
    ]);
    frame.writeInt32BE(frame.length - 4);
    return kafka.readResponse(api, version, await connection.exchange(frame));
  }

  async askAny<Asked extends Fields, Answer extends Fields>(
    api: Api<Asked, Answer>,
    version: number,
    message: Draft<Asked>,
  ) {
    const { brokerIds } = this.network;
    for (let left = brokerIds.length; ; left -= 1) {
      try {
        return await this.ask(brokerIds[this.#turn % brokerIds.length] ?? 0, api, version, message);
      } catch (error) {
        this.#turn += 1;
        if (left === 1) throw error;
      }
    }
  }

  /** `keyType`: 0 for a group, 1 for a transactional id. A peer has only one coordinator. */
  async withCoordinator<Result>(key: string, keyType: number, work: (broker: number) => Promise<Result>) {
    this.#coordinator ??= check(
      await this.askAny(kafka.findCoordinator, 3, { key, keyType, coordinatorKeys: [] }),
    ).nodeId;
    try {
      return await work(-this.#coordinator);
    } catch (error) {
      if (error instanceof Refused && error.mayPass) this.#coordinator = null;
      throw error;
    }
  }

  /** Null: there is no such topic. */
  async findTopic(name: string, allowAutoTopicCreation: boolean): Promise<FoundTopic | null> {
    const { topics } = await this.askAny(kafka.metadata, 12, {
      topics: [{ name, topicId: kafka.NO_UUID }],
      allowAutoTopicCreation,
    });
    if (topics[0]?.errorCode === kafka.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return null;
    const { topicId, partitions } = check(topics[0]);
    const leaders: number[] = [];
    for (const { partitionIndex, leaderId } of partitions) leaders[partitionIndex] = leaderId;
    return { topicId, leaders };
  }

  async retrying<Result>(work: () => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof Refused) || !error.mayPass || attempt === ATTEMPTS) throw error;
        await this.network.sleep(BACK_OFF_MS);
      }
    }
  }

  close() {
    this.isClosed = true;
    this.closeConnections();
  }

  /** The next request connects again. */
  closeConnections() {
    for (const connection of this.#connections.values()) connection.close();
  }
}

/** For a client that a test starts and ends. */
export async function visiting(network: Network, work: (peer: Peer) => Promise<void>) {
  const peer = new Peer(network, 'visitor');
  await peer.retrying(() => work(peer)).finally(() => peer.close());
}
