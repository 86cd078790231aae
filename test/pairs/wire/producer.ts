/** A plain, idempotent or transactional producer. Like kafkajs, it does not hide a refused sequence number. */
import * as kafka from '../../support/kafka/kafka-client.ts';
import type { ProducerPlan } from '../plan.ts';
import type { Network, Producer } from '../stage.ts';
import { check, Peer, Refused } from './peer.ts';

const TRANSACTION_TIMEOUT_MS = 600_000;

export class WireProducer implements Producer {
  readonly #peer: Peer;
  readonly #isIdempotent: boolean;
  readonly #transactionalId: string | null;
  /** Null: it must initialize. */
  #identity: { producerId: number; producerEpoch: number } | null = null;
  readonly #sequences = new Map<string, number>();
  /** The partitions of the open transaction. */
  readonly #added = new Set<string>();

  constructor(network: Network, { name, clientId, transactionalId = name }: ProducerPlan) {
    this.#peer = new Peer(network, clientId);
    this.#isIdempotent = name !== 'plain';
    this.#transactionalId = name === 'transactional' ? transactionalId : null;
  }

  async renew() {
    this.#identity = null;
    this.#sequences.clear();
    this.#added.clear();
    await this.#peer.retrying(() => this.#identify());
  }

  async #identify() {
    if (!this.#isIdempotent) return { producerId: -1, producerEpoch: -1 };
    if (this.#identity !== null) return this.#identity;
    const peer = this.#peer;
    const transactionalId = this.#transactionalId;
    const request = { transactionalId, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS };
    const { producerId, producerEpoch } =
      transactionalId === null
        ? check(await peer.askAny(kafka.initProducerId, 4, request))
        : await peer.withCoordinator(transactionalId, 1, async (broker) =>
            check(await peer.ask(broker, kafka.initProducerId, 4, request)),
          );
    return (this.#identity = { producerId, producerEpoch });
  }

  send(name: string, index: number, values: readonly string[]) {
    const peer = this.#peer;
    const transactionalId = this.#transactionalId;
    const key = `${name} ${index}`;
    return peer.retrying(async () => {
      const identity = await this.#identify();
      const leader = (await peer.findTopic(name, true))?.leaders[index] ?? -1;
      if (leader < 0) throw new Refused('LEADER_NOT_AVAILABLE');
      if (transactionalId !== null && !this.#added.has(key)) {
        const request = { transactionalId, ...identity, topics: [{ name, partitions: [index] }] };
        await peer.withCoordinator(transactionalId, 1, async (broker) => {
          const { results } = await peer.ask(broker, kafka.addPartitionsToTxn, 3, request);
          check({ errorCode: results[0]?.resultsByPartition[0]?.partitionErrorCode ?? -1 });
        });
        this.#added.add(key);
      }
      const baseSequence = this.#isIdempotent ? (this.#sequences.get(key) ?? 0) : -1;
      const batch = {
        ...identity,
        baseSequence,
        isTransactional: transactionalId !== null,
        timestamp: peer.network.unixMs(),
      };
      const topicData = [
        { name, topicId: kafka.NO_UUID, partitionData: [{ index, records: kafka.batchOf(values, batch) }] },
      ];
      const { responses } = await peer.ask(leader, kafka.produce, 9, {
        transactionalId,
        acks: -1,
        timeoutMs: 5_000,
        topicData,
      });
      check(responses[0]?.partitionResponses[0]);
      this.#sequences.set(key, baseSequence + values.length);
    });
  }

  async end(committed: boolean) {
    const peer = this.#peer;
    const transactionalId = this.#transactionalId;
    if (transactionalId === null || this.#added.size === 0) return;
    const request = { transactionalId, ...(await this.#identify()), committed };
    await peer.retrying(() =>
      peer.withCoordinator(transactionalId, 1, async (broker) =>
        check(await peer.ask(broker, kafka.endTxn, 3, request)),
      ),
    );
    this.#added.clear();
  }

  close() {
    this.#peer.close();
    return Promise.resolve();
  }
}
