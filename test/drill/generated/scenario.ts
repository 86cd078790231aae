/** One run of a generated test: its topics, its service, and its calls of the helpers, which the ledger gets too. */
import type { Cluster } from '../../../src/index.ts';
import { eventually } from '../../support/deadline.ts';
import { register } from '../../support/registry/registry.ts';
import { Ledger, TEST, type Entry } from './ledger.ts';
import { OUTPUT_TOPICS, type Order, type Plan } from './plan.ts';
import { Service, type Wiring } from './service.ts';

export const PATIENT = { timeoutMs: 120_000 };
const TOPICS = ['orders', ...OUTPUT_TOPICS];

export class Scenario {
  readonly ledger = new Ledger();
  readonly cluster: Cluster;
  readonly plan: Plan;
  service: Service | null = null;

  constructor(cluster: Cluster, plan: Plan) {
    this.cluster = cluster;
    this.plan = plan;
  }

  async createTopics(topics: readonly string[] = TOPICS, extra: Record<string, string> = {}): Promise<void> {
    const store = this.cluster.store();
    const options = { partitions: this.plan.partitions, replicationFactor: this.cluster.brokerIds.length };
    const creations = topics.map((topic) => store.createTopic(topic, { ...options, config: { extra } }));
    await Promise.all(creations).finally(() => store.close());
  }

  async start(wiring?: Wiring): Promise<Service> {
    const { bootstrapServers, schemaRegistryUrl } = this.cluster;
    const schemaUrl =
      schemaRegistryUrl &&
      `${schemaRegistryUrl}/schemas/ids/${await register(this.cluster, 'orders-value', '"bytes"')}`;
    const service = (this.service = new Service(this.plan, this.ledger, bootstrapServers, { ...wiring, schemaUrl }));
    await service.start();
    const hasFetched = (group: string) => this.ledger.all('fetch', { group }).length >= this.cluster.brokerIds.length;
    if (wiring?.neverRuns !== true) await this.until(() => service.groups.every(hasFetched) || this.ledger.hasStopped);
    return service;
  }

  async send(orders: readonly Order[], topic = 'orders'): Promise<void> {
    const messages = orders.map(({ key, id }) => ({ key, value: id }));
    await this.ledger.note(
      { name: 'produce', client: TEST, topics: [topic] },
      () => this.cluster.topic(topic).send(messages, PATIENT),
      (places) => ({
        entries: places.map(({ partition, offset }, at) => ({ ...messages[at], topic, partition, offset })),
      }),
    );
  }

  /** The service has committed all orders, and owes nothing. */
  isDone(): boolean {
    const { ledger } = this;
    const isThrough = (group: string) => ledger.sent.every((order) => ledger.isCommitted(group, order));
    return ledger.owed.size === 0 && (this.service?.groups ?? []).every(isThrough);
  }

  async until(condition: () => boolean): Promise<void> {
    await eventually(condition, `${String(condition)} with seed ${this.plan.seed}`);
  }

  async read(topics: readonly string[] = TOPICS): Promise<Entry[]> {
    const read = async (topic: string) =>
      (await this.cluster.topic(topic).messages(PATIENT)).map(({ partition, offset, key, value }) => {
        return { topic, partition, offset, key: String(key), value: String(value) };
      });
    const lists = topics.map((topic) =>
      this.ledger.note(
        { name: 'messages', client: TEST, topics: [topic] },
        () => read(topic),
        (got) => ({ got }),
      ),
    );
    return (await Promise.all(lists)).flat();
  }
}
