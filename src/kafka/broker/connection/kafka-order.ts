/**
 * Puts the lists of a strict broker's responses into Kafka's order, where Kafka's code fixes one. It mostly follows
 * from which entries Kafka refuses before it handles the rest. Lists that Kafka takes from a hash table stay as they
 * are.
 */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { CLUSTER_METADATA_TOPIC } from '../../../metadata/model.ts';

type Entry = Readonly<Record<string, unknown>>;
type Order = (entries: readonly Entry[], request: Entry) => readonly Entry[];
/** The sort orders for the arrays of a structure, by field name. They are applied in sequence. */
type Orders = Readonly<Record<string, readonly Order[]>>;

const { GROUP_AUTHORIZATION_FAILED, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_ID } = ErrorCode;
const BAD_TOPIC = [UNKNOWN_TOPIC_ID, TOPIC_AUTHORIZATION_FAILED];
const BAD_PARTITION = [...BAD_TOPIC, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION];

const listOf = (entry: Entry, name: string): readonly Entry[] => (entry[name] ?? []) as readonly Entry[];
const byRank = (entries: readonly Entry[], rankOf: (entry: Entry) => number): Entry[] =>
  entries.toSorted((a, b) => rankOf(a) - rankOf(b));

/** Whether an entry has one of these errors. A topic without its own error counts with its first partition's error. */
const fails = (entry: Entry, errors: readonly unknown[]): boolean =>
  errors.includes(entry['errorCode'] ?? listOf(entry, 'partitions')[0]?.['errorCode']);

function first(...errors: readonly unknown[]): Order {
  return (entries) => byRank(entries, (entry) => Number(!fails(entry, errors)));
}

function last(...errors: readonly unknown[]): Order {
  return (entries) => byRank(entries, (entry) => Number(fails(entry, errors)));
}

function within(orders: Orders): Order {
  return (entries, request) => entries.map((entry) => ordered(entry, orders, request));
}

/**
 * Sorts entries in request order. `fields` identify an entry; the request may instead list plain values of one field.
 */
function asRequested(list: string, ...fields: readonly string[]): Order {
  const keyOf = (entry: Entry | string): string =>
    JSON.stringify(typeof entry === 'string' ? [entry] : fields.map((field) => entry[field]));
  return (entries, request) => {
    const groups = Map.groupBy(entries, keyOf);
    const keys = new Set([...listOf(request, list).map(keyOf), ...groups.keys()]);
    return [...keys].flatMap((key) => groups.get(key) ?? []);
  };
}

const byName: Order = (entries) => entries.toSorted((a, b) => (String(a['name']) < String(b['name']) ? -1 : 1));

const uncreatableLast: Order = (entries, request) => {
  const requested = Map.groupBy(listOf(request, 'topics'), ({ name }) => String(name));
  return byRank(entries, (topic) => {
    if ((requested.get(String(topic['name']))?.length ?? 0) > 1) return 1;
    return topic['name'] === CLUSTER_METADATA_TOPIC || fails(topic, BAD_TOPIC) ? 2 : 0;
  });
};

/** Only a refused topic is in the response without partitions. */
const refusedFirst: Order = (topics) =>
  byRank(topics, (topic) => Number(listOf(topic, 'partitions').length > 0 && !fails(topic, BAD_PARTITION)));

const OFFSETS: Orders = {
  topics: [asRequested('topics', 'name', 'topicId'), within({ partitions: [first(...BAD_PARTITION)] }), refusedFirst],
};
const SETTINGS: Orders = { responses: [asRequested('resources', 'resourceType', 'resourceName')] };
const GROUPS: Orders = { groups: [first(GROUP_AUTHORIZATION_FAILED)] };
const FETCHED: Orders = { topics: [last(...BAD_TOPIC)] };

const ORDERS: Readonly<Record<string, Orders>> = {
  Metadata: { topics: [first(ErrorCode.NONE), first(UNKNOWN_TOPIC_ID)] },
  CreateTopics: { topics: [uncreatableLast, within({ configs: [byName] })] },
  CreatePartitions: { results: [first(TOPIC_AUTHORIZATION_FAILED), first(ErrorCode.INVALID_REQUEST)] },
  AlterConfigs: SETTINGS,
  IncrementalAlterConfigs: SETTINGS,
  FindCoordinator: { coordinators: [asRequested('coordinatorKeys', 'key')] },
  DescribeGroups: GROUPS,
  StreamsGroupDescribe: GROUPS,
  ConsumerGroupDescribe: GROUPS,
  ShareGroupDescribe: GROUPS,
  OffsetCommit: OFFSETS,
  TxnOffsetCommit: OFFSETS,
  OffsetDelete: OFFSETS,
  OffsetFetch: { ...FETCHED, groups: [asRequested('groups', 'groupId'), within(FETCHED)] },
  DescribeProducers: { topics: [asRequested('topics', 'name')] },
  DescribeTransactions: { transactionStates: [asRequested('transactionalIds', 'transactionalId')] },
};

function ordered(structure: Entry, orders: Orders, request: Entry): Entry {
  const lists = Object.entries(orders)
    .filter(([name]) => Array.isArray(structure[name]))
    .map(([name, steps]) => [name, steps.reduce((entries, step) => step(entries, request), listOf(structure, name))]);
  return { ...structure, ...(Object.fromEntries(lists) as Entry) };
}

export function inKafkaOrder(api: string, request: object, response: object): object {
  const orders = ORDERS[api];
  return orders === undefined ? response : ordered(response as Entry, orders, request as Entry);
}
