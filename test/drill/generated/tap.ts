/** Clients of kafkajs that enter each of their requests in a ledger, including the attempts that they hide. */
import { Kafka, logLevel } from 'kafkajs';
import type { Act, Entry, Ledger } from './ledger.ts';

const METHODS = `produce fetch offsetCommit offsetFetch listOffsets metadata findGroupCoordinator joinGroup syncGroup
  heartbeat leaveGroup initProducerId addPartitionsToTxn endTxn connect disconnect`.split(/\s+/);

interface Partition {
  readonly partition: number;
  readonly offset?: string;
  readonly fetchOffset?: string;
  readonly baseOffset?: string;
  readonly messages?: readonly { offset?: string; key: unknown; value: unknown; isControlRecord?: boolean }[];
}
type Topics = readonly { topic?: string; topicName?: string; partitions?: readonly Partition[] }[];
type Payload = { topics?: Topics; topicData?: Topics; responses?: Topics } | undefined;
type Broker = Record<string, (request: Payload) => Promise<Payload>>;
interface Internals {
  getNodeIds: () => string[];
  readonly brokerPool: { createBroker: (options: unknown) => Broker };
}

export function tapped(ledger: Ledger, brokers: string[], who: Pick<Act, 'client' | 'group'>): Kafka {
  const retry = { initialRetryTime: 30, maxRetryTime: 100, retries: 50 };
  const patience = { connectionTimeout: 60_000, requestTimeout: 60_000 };
  const kafka = new Kafka({ clientId: who.client, brokers, logLevel: logLevel.NOTHING, retry, ...patience });
  const hidden = kafka as unknown as Record<symbol, (options: unknown) => Internals>;
  const key = Object.getOwnPropertySymbols(kafka).find(({ description }) => description?.endsWith('createCluster'));
  const createCluster = key && hidden[key];
  if (key === undefined || createCluster === undefined) throw new Error('kafkajs no longer has createCluster');
  hidden[key] = (options) => {
    const cluster = createCluster(options);
    const { createBroker } = cluster.brokerPool;
    cluster.brokerPool.createBroker = (given) => tap(createBroker(given), ledger, who);
    // A consumer that is stopped while the set of brokers changes would otherwise spin, and block its process.
    cluster.getNodeIds = () => brokers.map((_, index) => String(index + 1));
    return cluster;
  };
  return kafka;
}

function tap(broker: Broker, ledger: Ledger, who: Pick<Act, 'client' | 'group'>): Broker {
  for (const name of METHODS) {
    const send = (broker[name] as Broker[string]).bind(broker);
    broker[name] = (request) => {
      const entries = entriesOf(request?.topicData ?? request?.topics);
      const topics = Array.isArray(request) ? (request as string[]) : entries.map(({ topic }) => topic);
      const outcome = (response: Payload) => outcomeOf(name, entries, response);
      return ledger.note({ ...who, name, entries, topics }, () => send(request), outcome);
    };
  }
  return broker;
}

function outcomeOf(name: string, entries: readonly Entry[], response: Payload): Partial<Act> {
  if (name === 'produce') {
    // Each write has one message.
    const offset = Number(response?.topics?.[0]?.partitions?.[0]?.baseOffset);
    return { entries: entries.map((entry) => ({ ...entry, offset })) };
  }
  // A response begins with a whole batch, which may begin before the position.
  const isWanted = ({ partition, offset, value }: Entry) =>
    value !== undefined && entries.some((asked) => asked.partition === partition && asked.offset <= offset);
  return name === 'fetch' ? { got: entriesOf(response?.responses).filter(isWanted) } : {};
}

function entriesOf(topics: Topics = []): Entry[] {
  return topics.flatMap(({ topicName = '', topic = topicName, partitions = [] }) =>
    partitions.flatMap(({ partition, fetchOffset, offset = fetchOffset, messages }): Entry[] => {
      if (messages === undefined) return [{ topic, partition, offset: Number(offset) }];
      return messages
        .filter(({ isControlRecord }) => isControlRecord !== true)
        .map((each) => {
          return {
            topic,
            partition,
            offset: Number(each.offset ?? -1),
            key: String(each.key),
            value: String(each.value),
          };
        });
    }),
  );
}
