/**
 * Brokers without threads, over one metadata machine. The test decides when messages arrive. Logs are in memory, which
 * outlives a killed broker.
 */
import { must } from '../../../src/base/errors/assert.ts';
import type { AuthorizationConfig, Client } from '../../../src/kafka/broker/security/access-rules.ts';
import type { Broker } from '../../../src/kafka/broker/broker.ts';
import { flatten, unflatten } from '../../../src/kafka/broker/replication/flat-messages.ts';
import type { PeerMessage } from '../../../src/kafka/broker/replication/peer-messages.ts';
import { dispatch } from '../../../src/kafka/broker/connection/dispatch.ts';
import type { StoreResult } from '../../../src/metadata/store/broker-calls.ts';
import type { Replica } from '../../../src/kafka/broker/replication/replica.ts';
import type { Api } from '../../../src/kafka/protocol/api.ts';
import { produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { ByteReader, ByteWriter } from '../../../src/kafka/protocol/bytes.ts';
import { NO_UUID, type Draft, type Fields } from '../../../src/kafka/protocol/fields.ts';
import { readHeader } from '../../../src/kafka/protocol/record-batch.ts';
import type { Operation } from '../../../src/metadata/model.ts';
import type { AlterIsr } from '../../../src/metadata/operations.ts';
import { stepsToImage } from '../../../src/metadata/watching/image-steps.ts';
import { ViewDraft } from '../../../src/metadata/watching/view-draft.ts';
import { ViewImage } from '../../../src/metadata/watching/view-image.ts';
import { FaultyDisk } from '../../../src/simulation/disk/faulty-disk.ts';
import { contentOf } from './text-batch.ts';
import { createTester, type MetadataTester } from '../../metadata/metadata-tester.ts';
import { ExceptionGuard } from '../../../src/kafka/broker/connection/exception-guard.ts';
import { ControlledBroker } from '../../../src/kafka/broker/control/controlled-broker.ts';
import type { BrokerNotice } from '../../../src/kafka/broker/control/host-messages.ts';

const TICK_MS = 500;
const MAX_STEPS = 100_000;

interface Instance {
  readonly broker: Broker;
  readonly controlled: ControlledBroker;
  /** Messages that have not arrived yet, in order. */
  readonly inbox: (() => void)[];
}

interface PartitionAnswer {
  readonly errorCode: number;
  readonly baseOffset: number;
  readonly recordErrors?: readonly { readonly batchIndex: number }[];
}

interface ProduceAnswer {
  readonly responses: readonly {
    readonly partitionResponses: readonly PartitionAnswer[];
  }[];
}

export class BrokerNetwork {
  readonly metadata: MetadataTester = createTester();
  readonly instances = new Map<number, Instance>();
  readonly notices: BrokerNotice[] = [];
  now = 1_000;
  /** For brokers that start from now on. */
  maxLogBytes = 1e9;
  strict = false;
  onPosted: ((posted: unknown) => void) | null = null;
  config: Broker['options']['config'] = {};
  readonly #disks = new Map<number, FaultyDisk>();
  #image = ViewImage.empty;
  #incarnations = 0;
  readonly #authorization: AuthorizationConfig | null;

  /** `authorization`: the default allows clients everything. */
  constructor(brokers: number, authorization: AuthorizationConfig | null = null) {
    this.#authorization = authorization;
    for (let id = 1; id <= brokers; id += 1) this.start(id);
  }

  /** Starts a new life of the broker, with the logs of the one before. */
  start(id: number): void {
    this.#incarnations += 1;
    const incarnationId = String(this.#incarnations);
    const options = {
      id,
      clusterId: 'c',
      folder: 'logs',
      incarnationId,
      heartbeatEveryMs: 1_000,
      maxLogBytes: this.maxLogBytes,
    };
    const automatic = {
      autoCreateTopics: false,
      defaultPartitions: 1,
      defaultReplicationFactor: 1,
      initialRebalanceDelayMs: 0,
      strict: this.strict,
      config: this.config ?? {},
      authorization: this.#authorization,
    };
    const inbox: (() => void)[] = [];
    const controlled = new ControlledBroker({ ...options, ...automatic }, this.disk(id), {
      guard: new ExceptionGuard((error) => {
        throw error;
      }),
      notify: (notice) => this.notices.push(notice),
      flushSoon: () => undefined,
      nextTurn: () => Promise.resolve(),
      drainStore: () => Promise.resolve(true),
      now: () => this.now,
      log: () => undefined,
      unixMs: () => this.now,
      sendToBroker: (to, message) => {
        this.#send(id, to, message);
      },
      callGroups: () => undefined,
      callStore: (method, [given], done) => {
        if (method === 'query' && /^(list_transactions|get_transaction)$/.test((given as { type: string }).type)) {
          this.#deliver(id, () => done({ value: this.metadata.machine.query(given) } as never));
        }
        if (method !== 'alterIsr' && method !== 'propose') return;
        this.#deliver(id, () => {
          const answer =
            method === 'propose'
              ? this.#propose(given as Operation)
              : this.metadata.apply('alter_isr', given as AlterIsr);
          this.publish();
          this.#deliver(id, () => done(answer as never));
        });
      },
    });
    const { broker } = controlled;
    this.instances.set(id, { broker, controlled, inbox });
    this.metadata.accept('register_broker', {
      id,
      addr: `broker-${id}:9092`,
      incarnationId,
      logsId: broker.logsId,
      takesOver: true,
    });
    broker.register(this.metadata.index, () => undefined);
    this.publish();
    for (const other of this.instances.keys()) {
      if (other === id) continue;
      broker.onPeerConnected(other);
      this.instances.get(other)?.broker.onPeerConnected(id);
    }
  }

  /** The broker's partitions get other leaders once nothing of it runs any more. */
  kill(id: number): void {
    this.instances.delete(id);
    this.metadata.accept('update_broker', { id, change: { status: 'unreachable' } });
    this.publish();
  }

  disk(id: number): FaultyDisk {
    return this.#disks.getOrInsertComputed(id, () => new FaultyDisk());
  }

  /** Ends all brokers without fencing any, as the end of the process does, and starts them after `meanwhile`. */
  restartAll(meanwhile: () => void = () => undefined): void {
    const ids = [...this.instances.keys()];
    this.instances.clear();
    meanwhile();
    for (const id of ids) this.start(id);
    this.settle();
  }

  broker(id: number): Broker {
    return must(this.instances.get(id), 'a running broker').broker;
  }

  controlled(id: number): ControlledBroker {
    return must(this.instances.get(id), 'a running broker').controlled;
  }

  /** Deletes the logs of a broker that does not run. */
  wipe(id: number): void {
    this.#disks.delete(id);
  }

  /** The folders of the broker's logs, without the file that lists them. */
  logs(id: number): readonly string[] {
    const names = this.disk(id).list('logs');
    return names.filter((name) => !name.startsWith('logs.'));
  }

  createTopic(name: string, replicationFactor: number, minInsyncReplicas = 1, config = {}): void {
    this.metadata.accept('create_topic', {
      name,
      partitions: 1,
      replicationFactor,
      config: { minInsyncReplicas, ...config },
    });
    this.publish();
  }

  /** Sends the new metadata to all brokers. Each of them receives it in its own time. */
  publish(): void {
    const draft = new ViewDraft(this.#image, true);
    for (const step of stepsToImage(this.metadata.machine.image())) draft.take(step);
    const image = draft.finish();
    this.#image = image;
    const { index } = this.metadata;
    for (const [id, { broker }] of this.instances) this.#deliver(id, () => broker.applyImage(image, index));
  }

  /**
   * Calls `done` with the error code and the offset once all in-sync replicas have the records. `refused`: the indexes
   * of the messages that make the batch invalid.
   */
  produce(
    id: number,
    topic: string,
    records: Uint8Array,
    done: (error: number, offset: number, refused: readonly number[]) => void,
  ): void {
    const instance = this.instances.get(id);
    if (instance === undefined) return;
    const message = {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: topic, topicId: NO_UUID, partitionData: [{ index: 0, records }] }],
    };
    const header = { apiKey: 0, version: 9, correlationId: 0, clientId: null };
    dispatch(instance.broker, { header, api: produce, message }, (answer) => {
      const [topicAnswer] = (answer as ProduceAnswer).responses;
      const { errorCode, baseOffset, recordErrors = [] } = must(topicAnswer?.partitionResponses[0], 'an answer');
      const refused = recordErrors.map(({ batchIndex }) => batchIndex);
      done(errorCode, baseOffset, refused);
    });
    instance.broker.flush();
  }

  /** Asks the broker as a client, and lets time pass until it answers. */
  ask<Asked extends Fields, Answer extends Fields>(
    id: number,
    api: Api<Asked, Answer>,
    asked: Draft<Asked>,
    { client, version = api.newest }: { readonly client?: Client; readonly version?: number } = {},
  ): Draft<Answer> {
    const header = { apiKey: api.key, version, correlationId: 0, clientId: null };
    const writer = new ByteWriter();
    api.request(version).write(writer, asked);
    const message = api.request(version).read(new ByteReader(Buffer.concat(writer.finish())));
    const answers: Draft<Answer>[] = [];
    const { broker } = must(this.instances.get(id), 'a broker');
    const answer = (given: object | null): void => void answers.push(given as Draft<Answer>);
    dispatch(broker, { header, api, message, client }, answer);
    this.settle();
    return must(answers[0], `an answer to ${api.name}`);
  }

  /** Delivers the first message on its way to one broker. False where there is none. */
  step(id: number): boolean {
    const instance = this.instances.get(id);
    const arrive = instance?.inbox.shift();
    arrive?.();
    instance?.broker.flush();
    return arrive !== undefined;
  }

  /** Delivers messages and lets time pass until nothing is on its way and nothing new follows. */
  settle(): void {
    for (let ticks = 0, steps = 0; ticks < 8; ticks += 1) {
      while (this.instances.keys().some((id) => this.step(id))) {
        steps += 1;
        if (steps > MAX_STEPS) throw new Error('the brokers never come to rest');
      }
      this.now += TICK_MS;
      for (const { broker } of this.instances.values()) broker.flush();
    }
  }

  replica(id: number, topic: string): Replica | undefined {
    const info = this.#image.findTopic(topic)?.info;
    const broker = this.instances.get(id)?.broker;
    return info === undefined ? undefined : broker?.replicaOf(info, 0);
  }

  /** The leader of the topic's first partition. */
  leaderOf(topic: string): number {
    const ids = [...this.instances.keys()];
    return must(
      ids.find((id) => this.replica(id, topic)?.leadership),
      'a leader',
    );
  }

  #propose(operation: Operation): StoreResult {
    const answer = this.metadata.applyAny({ ...operation, timestamp: this.now });
    return 'error' in answer ? answer : { value: { index: this.metadata.index, value: answer.value } };
  }

  #send(from: number, to: number, message: PeerMessage): void {
    const receiver = this.instances.get(to)?.broker;
    const sender = this.instances.get(from)?.broker;
    if (receiver === undefined) return;
    const posted = flatten(message);
    this.onPosted?.(posted);
    this.#deliver(to, () => {
      // A connection between two lives ends with either of them.
      if (this.instances.get(from)?.broker === sender) receiver.onPeerMessage(from, unflatten(posted));
    });
  }

  #deliver(to: number, arrive: () => void): void {
    this.instances.get(to)?.inbox.push(arrive);
  }
}

/** The contents of the batches below an offset, by their first offsets. */
export function contentsOf({ log }: Replica, end = log.endOffset): Map<number, string> {
  const contents = new Map<number, string>();
  for (let offset = log.startOffset; offset < end;) {
    const batch = log.read(offset, 1, Infinity);
    const { baseOffset, lastOffset } = must(readHeader(batch), 'a batch');
    contents.set(baseOffset, contentOf(batch));
    offset = lastOffset + 1;
  }
  return contents;
}
