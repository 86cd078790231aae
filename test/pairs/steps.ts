/** Performs the steps of a test, on any stage. */
import { ClusterError, type MetadataStore } from '../../src/index.ts';
import { exactnessOf, type Action, type Plan, type Topic } from './plan.ts';
import type { Service } from './service.ts';
import { alterTopic, changeSetting } from './settings.ts';
import { BEAT_MS, type Producer, type Stage } from './stage.ts';
import { commitAsStranger, visitGroup } from './wire/readers.ts';

const HOUR_MS = 3_600_000;
const TRANSACTIONAL_ID_HOURS = 7 * 24;

export class Steps {
  /** The topics that connected producers have tried to write. */
  readonly written = new Set<string>();
  /** Whether the last clear has reported busy clients. A reset does not wait for any. */
  hasLeftWork = false;
  readonly #stage: Stage;
  readonly #plan: Plan;
  readonly #service: Service;
  readonly #store: MetadataStore;
  readonly #writersOfExtra = new Set<Producer>();
  readonly #faults: { end(): void }[] = [];
  /** At most one broker is dead at a time. */
  #dead: number | null = null;
  #isTransactionOpen = false;

  constructor(stage: Stage, plan: Plan, service: Service) {
    this.#stage = stage;
    this.#plan = plan;
    this.#service = service;
    this.#store = stage.cluster.store();
  }

  async perform(step: Action): Promise<unknown> {
    const { cluster, network } = this.#stage;
    const store = this.#store;
    // The manual: a consumer that is paused meanwhile keeps a position that the log has lost.
    if (['recreate', 'delete', 'loseData'].includes(step.kind)) this.#service.release();
    switch (step.kind) {
      case 'send':
        return this.#send(step);
      case 'transact': {
        // The end of a transaction waits for all its partitions, and one of them may have no live replica.
        const end = this.#dead !== null && this.#plan.replicas === 1 ? 'open' : step.end;
        this.#isTransactionOpen = end === 'open';
        return this.#produce(this.#service.producers.get('transactional'), step, end);
      }
      case 'abandon':
        return this.#abandon(step);
      case 'hold':
        return this.#service.readers.get(step.reader)?.hold(true);
      case 'visit':
        return visitGroup(
          network,
          step.groupId,
          this.#plan.readers.find(({ name }) => name === 'copier'),
        );
      case 'commit':
        return commitAsStranger(network, step.groupId);
      case 'recreate':
        await store.deleteTopic(step.topic).catch(unlessRefused);
        return this.create(step.topic, step.partitions);
      case 'create':
        return this.create(step.topic, step.partitions);
      case 'delete':
        return store.deleteTopic(step.topic);
      case 'grow':
        return store.addPartitions(step.topic, (await this.#countPartitions(step.topic)) + 1);
      case 'empty':
        return cluster.topic(step.topic).empty({ timeoutMs: this.#timeoutMs });
      case 'alter':
        return this.#alter(step);
      case 'moveLeader':
        return cluster.moveLeader(await this.#placeOf(step));
      case 'reassign':
        return this.#reassign(await this.#placeOf(step));
      case 'set':
        return changeSetting(this.#stage, step.setting, step.variant);
      case 'age':
        return this.#age(step.hours);
      case 'kill':
        return this.#kill(step.broker);
      case 'pause':
        return cluster.broker(step.broker).pause();
      case 'bounce':
        await this.#kill(step.broker);
        return this.#restart(step.wipe);
      case 'loseData':
        return this.#loseData(step.broker);
      case 'evict':
        return cluster.evictMember(step.groupId);
      case 'disturb':
        return this.#faults.push(await cluster.disturbRequests(step.fault));
      case 'rest':
        return network.sleep(2 * BEAT_MS);
      case 'drain':
        return cluster.waitForGroup('copier', { timeoutMs: this.#stage.idleTimeoutMs });
      case 'isolate':
        return this.isolate();
    }
  }

  /** Partition n is led by broker n + 1, so that both runs of a pair have the same places. */
  create(topic: string, partitions: number) {
    const { brokers, replicas: replicationFactor } = this.#plan;
    const assignment = Array.from({ length: partitions }, (_, partition) =>
      Array.from({ length: replicationFactor }, (__, at) => 1 + ((partition + at) % brokers)),
    );
    return this.#store.createTopic(topic, { partitions, replicationFactor, assignment });
  }

  async isolate() {
    const { cluster, patienceMs, idleTimeoutMs } = this.#stage;
    if (this.#plan.between === 'clear') {
      this.hasLeftWork = (await cluster.clear({ idleTimeoutMs, ...exactnessOf(this.#plan) })).busy.length > 0;
    } else {
      // The manual: it waits for the groups that were reading, which a paused one is not.
      const isHeld = this.#service.readers.values().some((seen) => seen.isHeld);
      this.#service.release();
      if (isHeld) await this.#stage.network.sleep(2 * BEAT_MS);
      await cluster.reset({ rejoinTimeoutMs: patienceMs });
      this.hasLeftWork = true;
      // The manual: a consumer without a group whose broker has died must fetch once before new messages come.
      const hasDied = this.#plan.first.some(({ kind }) => ['kill', 'bounce', 'loseData'].includes(kind));
      if (hasDied && this.#service.readers.has('tail')) await this.#stage.network.sleep(2 * BEAT_MS);
      // The manual: transactional producers are fenced until they initialize again.
      await this.#service.producers.get('transactional')?.renew();
    }
    // The manual: some producers create a deleted topic again whenever they ask for metadata.
    if ((await this.#store.getTopic('extra')) === undefined) await this.#renewWritersOfExtra();
    this.#dead = null;
  }

  async #renewWritersOfExtra() {
    for (const producer of this.#writersOfExtra) await producer.renew();
    const transactional = this.#service.producers.get('transactional');
    const hasAborted =
      this.#isTransactionOpen && transactional !== undefined && this.#writersOfExtra.has(transactional);
    // The marker of that abort belongs to the first test.
    if (hasAborted && this.#plan.between === 'clear') await this.#stage.cluster.clear({ idleTimeoutMs: 0 });
  }

  endFaults() {
    for (const fault of this.#faults.splice(0)) fault.end();
  }

  /** A partition whose only replica is dead takes no write, and the test need not wait long for that. */
  get #timeoutMs() {
    return this.#dead !== null && this.#plan.replicas === 1 ? 2 * BEAT_MS : this.#stage.patienceMs;
  }

  async #countPartitions(topic: Topic) {
    return (await this.#store.getTopic(topic))?.numPartitions ?? 1;
  }

  async #placeOf({ topic, partition }: { topic: Topic; partition: number }) {
    return { topic, partition: partition % (await this.#countPartitions(topic)) };
  }

  async #send(step: Extract<Action, { kind: 'send' }>) {
    const producer = step.by === 'helper' ? undefined : this.#service.producers.get(step.by);
    if (producer !== undefined) return this.#produce(producer, step, 'open');
    const { topic, partition } = await this.#placeOf(step);
    const messages = step.values.map((value) => ({ value, partition, timestamp: this.#stage.network.unixMs() }));
    return this.#stage.cluster.topic(topic).send(messages, { timeoutMs: this.#timeoutMs });
  }

  async #produce(producer: Producer | undefined, step: Extract<Action, { values: unknown }>, end: string) {
    if (producer === undefined) return;
    const { topic, partition } = await this.#placeOf(step);
    try {
      if (step.values.length > 0) {
        this.written.add(topic);
        if (topic === 'extra') this.#writersOfExtra.add(producer);
        await producer.send(topic, partition, step.values);
      }
      if (end !== 'open') await producer.end(end === 'commit');
    } catch (error) {
      await producer.renew().catch(() => undefined);
      throw error;
    }
  }

  async #abandon(step: Extract<Action, { kind: 'abandon' }>) {
    // The manual: a client that closes while its broker is dead counts as connected for one more test.
    if (this.#dead !== null) return;
    const { topic, partition } = await this.#placeOf(step);
    const producer = await this.#stage.producer({ name: 'transactional', clientId: 'gone', transactionalId: 'gone' });
    await producer.send(topic, partition, step.values).finally(() => producer.close());
    // The brokers see the end of its connections.
    await this.#stage.network.sleep(BEAT_MS);
  }

  /** The manual: a transaction or an id that has expired stays so. The service must learn of that within the test. */
  async #age(hours: number) {
    await this.#stage.cluster.age(hours * HOUR_MS, { timeoutMs: this.#stage.patienceMs });
    if (this.#isTransactionOpen || hours > TRANSACTIONAL_ID_HOURS)
      await this.#service.producers.get('transactional')?.renew();
  }

  async #alter({ topic, key, value }: Extract<Action, { kind: 'alter' }>) {
    // The admin client would wait for a missing topic.
    if ((await this.#store.getTopic(topic)) !== undefined) await alterTopic(this.#stage, topic, key, value);
  }

  async #reassign(place: { topic: string; partition: number }) {
    const { replicas = [] } = (await this.#store.getPartition(place.topic, place.partition)) ?? {};
    const moved = replicas.map((id) => 1 + (id % this.#plan.brokers));
    return this.#store.alterReassignments([{ ...place, replicas: moved }]);
  }

  async #kill(id: number) {
    if (this.#dead !== null) return;
    this.#dead = id;
    await this.#stage.cluster.broker(id).kill();
  }

  async #restart(wipe: boolean) {
    if (this.#dead !== null) await this.#stage.cluster.broker(this.#dead).restart({ wipe });
    this.#dead = null;
    await this.#awaitReplicas();
  }

  /** All brokers die. One comes back first and empty, and is elected. */
  async #loseData(wiped: number) {
    const { cluster, network } = this.#stage;
    for (const id of network.brokerIds) await cluster.broker(id).kill();
    await cluster.broker(wiped).restart({ wipe: true });
    await this.#store.electLeaders('unclean').catch(unlessRefused);
    for (const id of network.brokerIds) if (id !== wiped) await cluster.broker(id).restart();
    this.#dead = null;
    await this.#store.electLeaders('unclean').catch(unlessRefused);
    await this.#awaitReplicas();
  }

  async #awaitReplicas() {
    const { network, patienceMs } = this.#stage;
    for (const end = network.unixMs() + patienceMs; network.unixMs() < end;) {
      const partitions = Object.values((await this.#store.metadata()).partitions);
      if (partitions.every(({ leader, isr, replicas }) => leader !== 0 && isr.length === replicas.length)) return;
      await network.sleep(50);
    }
    throw new ClusterError('Timeout', 'the replicas do not get in sync');
  }
}

function unlessRefused(error: unknown) {
  if (!(error instanceof ClusterError)) throw error;
}
