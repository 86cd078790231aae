/**
 * The metadata of a cluster as printed by `kcat -L -J`: one JSON object with brokers, topics and partitions, with the
 * names and order of kcat 1.7. It contains no racks, no settings and no brokers that are down.
 */
import { compareCodeUnits } from '../code-units.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_BROKER_ID, MAX_PARTITIONS_PER_TOPIC, MAX_REPLICATION_FACTOR } from '../limits.ts';
import type { BrokerInfo, ClusterMetadata, PartitionInfo, TopicInfo } from '../model.ts';
import { partitionId } from '../model.ts';
import { readJson, reportRepeated } from './json-input.ts';

/** The fields that describe the cluster. Broker ids are Kafka's, so 0 is an ordinary one. */
export interface KcatMetadata {
  /** The brokers that were running. `addr` is host:port, with brackets around an IPv6 address. */
  brokers: { id: number; addr: string }[];
  topics: KcatTopic[];
}

export interface KcatTopic {
  name: string;
  /** Numbered from 0 without gaps. */
  partitions: KcatPartition[];
}

export interface KcatPartition {
  partition: number;
  /** Null: there was no leader. */
  leader: number | null;
  replicas: number[];
  isr: number[];
}

const NO_BROKER = -1;
const LEADER_NOT_AVAILABLE = 'Broker: Leader not available';
/** The limit on brokers and on topics. Clusters have no such limit, but a string cannot hold more. */
const MAX_LISTED = 10_000_000;

/**
 * Parses the output of `kcat -L -J`. Fields other than those of `KcatMetadata` may be missing. Topics without
 * partitions are ignored, since kcat prints them for topics that it could not find. Throws `InvalidArgument` for the
 * first malformed field, such as `topics[3].partitions[0].leader must be …`.
 */
export function readKcatMetadata(text: string): KcatMetadata {
  return readJson(text, (input) => {
    const brokers = input.readers('brokers', MAX_LISTED).map((broker) => ({
      id: broker.integer('id', 0, MAX_BROKER_ID),
      addr: withBrackets(broker.text('name', 'host:port', isAddress)),
    }));
    const topics = input.readers('topics', MAX_LISTED).map(readTopic);
    const found = topics.filter(({ partitions }) => partitions.length > 0);
    reportRepeated(
      input,
      'broker',
      brokers.map(({ id }) => id),
    );
    reportRepeated(
      input,
      'topic',
      found.map(({ name }) => name),
    );
    return { brokers, topics: found };
  });
}

/**
 * Prints a cluster like `kcat -L -J`, without a final line break. As in Kafka's responses, fenced and dead brokers are
 * missing, and the partitions that they led have no leader. Partitions that were not created yet have no replicas. The
 * controller is -1, since it is not one of the brokers.
 */
export function writeKcatMetadata({ brokers, topics, partitions }: ClusterMetadata): string {
  const present = Object.values(brokers)
    .filter(({ status }) => status === 'alive' || status === 'draining')
    .sort((a, b) => a.id - b.id);
  const ids = new Set(present.map(({ id }) => id));
  const partitionsOf = ({ name, numPartitions }: TopicInfo): object[] =>
    Array.from({ length: numPartitions }, (_, partition) => {
      const info = partitions[partitionId(name, partition)];
      return toKcat(info ?? { partition, leader: NO_BROKER, replicas: [], isr: [] }, ids);
    });
  return JSON.stringify({
    originating_broker: originOf(present[0]),
    query: { topic: '*' },
    controllerid: NO_BROKER,
    brokers: present.map(({ id, addr }) => ({ id, name: withoutBrackets(addr) })),
    topics: Object.values(topics)
      .sort((a, b) => compareCodeUnits(a.name, b.name))
      .map((topic) => ({ topic: topic.name, partitions: partitionsOf(topic) })),
  });
}

function readTopic(topic: InputReader): KcatTopic {
  const name = topic.text('topic', 'a name', (text) => text !== '');
  const partitions = topic.readers('partitions', MAX_PARTITIONS_PER_TOPIC).map(readPartition);
  partitions.sort((a, b) => a.partition - b.partition);
  const astray = partitions.find(({ partition }, position) => partition !== position);
  if (astray !== undefined) {
    topic.report(`The partitions of topic ${name}`, `0 to ${partitions.length - 1}`, astray.partition);
  }
  return { name, partitions };
}

function readPartition(partition: InputReader): KcatPartition {
  const leader = partition.integer('leader', NO_BROKER, MAX_BROKER_ID);
  const idsOf = (field: 'replicas' | 'isrs'): number[] =>
    partition.readers(field, MAX_REPLICATION_FACTOR).map((broker) => broker.integer('id', 0, MAX_BROKER_ID));
  return {
    partition: partition.integer('partition', 0, MAX_PARTITIONS_PER_TOPIC),
    leader: leader === NO_BROKER ? null : leader,
    replicas: idsOf('replicas'),
    isr: idsOf('isrs'),
  };
}

function originOf(broker: BrokerInfo | undefined): { id: number; name: string } {
  if (broker === undefined) return { id: NO_BROKER, name: '' };
  return { id: broker.id, name: `${withoutBrackets(broker.addr)}/${broker.id}` };
}

type ListedPartition = Pick<PartitionInfo, 'partition' | 'leader' | 'replicas' | 'isr'>;

function toKcat({ partition, leader, replicas, isr }: ListedPartition, present: ReadonlySet<number>): object {
  const isLed = present.has(leader);
  return {
    partition,
    ...(isLed ? {} : { error: LEADER_NOT_AVAILABLE }),
    leader: isLed ? leader : NO_BROKER,
    replicas: replicas.map((id) => ({ id })),
    isrs: isr.map((id) => ({ id })),
  };
}

function isAddress(text: string): boolean {
  return /^.+:\d{1,5}$/.test(text);
}

/** kcat joins host and port without brackets, even if the host contains colons. */
function withBrackets(address: string): string {
  const host = address.slice(0, address.lastIndexOf(':'));
  return host.includes(':') && !host.startsWith('[') ? `[${host}]${address.slice(host.length)}` : address;
}

function withoutBrackets(address: string): string {
  return address.replace(/^\[(.*:.*)\]/, '$1');
}
