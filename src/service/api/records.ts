/** The request and response shapes of the test helpers' routes. Each is bound to its type in the library. */
import type * as Library from '../../index.js';
import type { WholeMessage } from '../whole-messages.js';
import {
  any,
  bytes,
  either,
  flag,
  listOf,
  long,
  mapOf,
  number,
  object,
  optional,
  orNull,
  orZero,
  record,
  text,
  described,
  whole,
  word,
  type MembersOf,
} from './shape.js';

/** The options without `Wait`, whose timeout is sent in a header. */
type Options<Type> = MembersOf<Omit<Type, keyof Library.Wait>>;
type Inside<Type> = Type extends readonly (infer Element)[] ? Element : NonNullable<Type>;

const texts = listOf(text);
const textOrNull = orNull(text);
const longOrNull = orNull(long);
const time = described(long, 'Milliseconds since 1970.');
const topicPartition = { topic: text, partition: whole };

// ------------------------------------------------------------ messages

/** The service takes more forms of a message, as its manual says. */
export const POSTED_MESSAGE = {
  key: optional(any),
  value: optional(described(any, 'What is not a string or null is written as JSON.')),
  headers: optional(mapOf(any)),
  keyBase64: optional(bytes),
  base64: optional(described(bytes, 'The bytes of the value.')),
  headersBase64: optional(mapOf(any)),
  partition: optional(whole),
  timestamp: optional(time),
};

export const SENDING: Options<Library.SendOptions> = {
  partitioner: described(word('java', 'librdkafka'), "Whose default chooses the partition of a key. Default: 'java'."),
  subject: described(text, 'Encodes the values with a schema of this subject in the registry.'),
  version: described(whole, 'The version of that subject. Default: the latest.'),
  messageType: described(text, 'The message type in a Protobuf schema. Default: the first.'),
  keySubject: described(text, 'Encodes the keys with the latest schema of this subject.'),
};

export const SELECTION: Options<Library.MessageOptions> = {
  partition: described(orZero(whole), 'Default: all partitions.'),
  offset: described(long, 'Only messages from this offset on.'),
  time: described(long, 'Only messages from this time on, in milliseconds since 1970.'),
  key: described(bytes, 'Only messages with this key.'),
  contains: described(text, 'Only messages with this text in their key, value or headers, in any case.'),
  limit: described(whole, 'At most this many of the oldest.'),
  last: described(whole, 'At most this many of the newest.'),
  atLeast: described(whole, 'Waits until there are this many.'),
  as: described(word('text', 'json', 'bytes', 'schema'), "With 'schema', the registry decodes the values to JSON."),
};

export const MESSAGE = record<WholeMessage>('Message', {
  partition: whole,
  offset: long,
  timestamp: time,
  key: textOrNull,
  value: textOrNull,
  headers: described(mapOf(text), 'The last value of each.'),
  rawKey: orNull(bytes),
  rawValue: orNull(bytes),
  rawHeaders: described(mapOf(listOf(orNull(bytes))), 'All values of each.'),
  decodedKey: optional(described(text, "With 'schema': the JSON of a key that names one.")),
  undecodable: optional(described(text, "With 'schema': why the value was not decoded.")),
});

const written = { partition: whole, offset: long };
export const WRITTEN = record<typeof written>('Written', written);

type Copies = Inside<Library.TracedMessage['copies']>;
const FOLLOWER = record<Inside<Copies['followers']>>('Follower', {
  broker: whole,
  inSync: flag,
  afterMs: orNull(number),
});
export const TRACED = record<Library.TracedMessage>('TracedMessage', {
  ...written,
  copies: orNull(
    record<Copies>('Copies', { leader: whole, committedAfterMs: orNull(number), followers: listOf(FOLLOWER) }),
  ),
});

export const OFFSETS = record<Library.PartitionOffsets>('PartitionOffsets', {
  partition: whole,
  start: long,
  end: long,
});

// ------------------------------------------------------------ topics and brokers

export const NEW_TOPIC: MembersOf<Library.NewTopic> = {
  partitions: described(whole, 'Default: num.partitions if it was given, or 1.'),
  replicationFactor: described(whole, 'Default: default.replication.factor if it was given, or 1.'),
  config: described(object, "Such as retentionMs, with Kafka's other settings by their names in the member extra."),
  assignment: described(any, "'auto', 'none', or the replicas of each partition."),
  strategy: text,
  firstLeaderEpoch: orZero(whole),
};

export const TOPIC = record<Library.TopicInfo>('TopicInfo', {
  name: text,
  id: optional(text),
  numPartitions: whole,
  replicationFactor: whole,
  config: object,
  createdAt: time,
  modifiedAt: time,
});

export const PARTITION = record<Library.PartitionInfo>('PartitionInfo', {
  ...topicPartition,
  leader: described(whole, '0: it has none.'),
  replicas: listOf(whole),
  isr: listOf(whole),
  offlineReplicas: listOf(whole),
  leaderEpoch: whole,
  partitionEpoch: whole,
  addingReplicas: optional(listOf(whole)),
  removingReplicas: optional(listOf(whole)),
  createdAt: time,
  modifiedAt: time,
});

const broker = { id: whole, addr: text, rack: text, status: text, state: text };
export const BROKER = record<typeof broker>('DescribedBroker', broker);

export const SETTING = record<Library.BrokerSetting>('BrokerSetting', {
  key: text,
  value: textOrNull,
  source: text,
  isIgnored: flag,
});

export const BROKER_LINK = record<Library.BrokerLinkStatus>('BrokerLinkStatus', {
  ends: listOf(whole),
  isCut: flag,
  delayMs: whole,
});

export const ACCESS = record<Library.AccessControl>('AccessControl', {
  isEnabled: flag,
  superUsers: texts,
  allowsEveryoneIfNoAclFound: flag,
  acls: listOf(mapOf(text)),
});

// ------------------------------------------------------------ nodes and schemas

export const NODE = record<Library.NodeStatus>('NodeStatus', {
  id: whole,
  role: text,
  voter: flag,
  paused: flag,
  stopReason: optional(text),
  term: long,
  leader: orNull(whole),
  commitIndex: long,
  appliedIndex: long,
  firstLogIndex: long,
  lastLogIndex: long,
  snapshotIndex: long,
});

const LINK = record<Library.LinkStatus>('LinkStatus', {
  ends: listOf(whole),
  state: text,
  delivered: long,
  dropped: long,
  reconnects: long,
  lastError: optional(text),
});

export const STATUS = record<Omit<Library.ClusterStatus, 'reasons' | 'metadata' | 'brokers'>>('ClusterStatus', {
  leader: orNull(whole),
  term: long,
  healthy: described(flag, 'Of the Raft nodes and their links.'),
  problems: texts,
  brokerProblems: optional(texts),
  nodes: listOf(NODE),
  links: listOf(LINK),
});

const registered = {
  subject: text,
  version: whole,
  id: whole,
  schemaType: text,
  isNew: described(flag, 'False: the subject had this version already.'),
};
export const REGISTERED_SCHEMA = record<typeof registered>('RegisteredSchema', registered);

const checked = { subject: text, isCompatible: flag, reasons: texts, hasVersions: flag };
export const CHECKED_SCHEMA = record<typeof checked>('CheckedSchema', checked);

// ------------------------------------------------------------ groups and clients

export const topics = described(texts, 'Default: those that the group reads.');

export const OFFSET_RESET: Options<Library.OffsetReset> = {
  to: either(word('earliest', 'latest'), long),
  time: described(long, 'To the first message from this time on, in milliseconds since 1970.'),
  shiftBy: long,
  topics,
  partition: described(orZero(whole), 'Default: all partitions.'),
  validateOnly: described(flag, 'Returns the result without changing anything.'),
};

export const MOVED_OFFSET = record<Library.MovedOffset>('MovedOffset', {
  ...topicPartition,
  previous: longOrNull,
  offset: long,
});

export const GROUP = record<Omit<Library.ConsumerGroup, 'offsets' | 'partitions'>>('ConsumerGroup', {
  groupId: text,
  state: text,
  protocolType: text,
  type: optional(text),
  assignmentEpoch: optional(whole),
  members: whole,
  lag: longOrNull,
  waiting: described(longOrNull, 'The messages in its partitions without a committed offset.'),
});

const groupPartition = {
  ...topicPartition,
  offset: described(longOrNull, 'Null: the group has not committed one.'),
  endOffset: longOrNull,
  unread: described(longOrNull, 'The messages after the committed offset, or all without one.'),
  member: optional(described(text, 'The id of the member that reads it.')),
};
const describedGroup = {
  group: described(object, 'With its state and members.'),
  partitions: listOf(record<typeof groupPartition>('GroupPartition', groupPartition)),
  lag: longOrNull,
  waiting: longOrNull,
};
export const DESCRIBED_GROUP = record<typeof describedGroup>('DescribedGroup', describedGroup);

const CAUSE = record<Inside<Library.Rebalance['causes']>>('RebalanceCause', {
  kind: text,
  message: text,
  at: time,
  memberId: textOrNull,
  instanceId: textOrNull,
  clientId: textOrNull,
  clientReason: textOrNull,
});
export const REBALANCE = record<Library.Rebalance>('Rebalance', {
  at: time,
  durationMs: longOrNull,
  protocol: text,
  generation: whole,
  members: whole,
  memberIds: texts,
  causes: listOf(CAUSE),
});

export const FINDING = record<Library.Finding>('Finding', { rule: text, clientId: textOrNull, message: text });

const CLIENT_ERROR = record<Inside<Library.ClientInfo['errors']>>('ClientError', {
  at: time,
  broker: whole,
  kind: text,
  api: textOrNull,
  error: textOrNull,
  message: textOrNull,
  topic: textOrNull,
  partition: orNull(whole),
  group: textOrNull,
  count: whole,
});
export const CLIENT = record<Library.ClientInfo>('ClientInfo', {
  clientId: textOrNull,
  host: text,
  listener: text,
  principal: textOrNull,
  software: orNull(mapOf(text)),
  connections: listOf(mapOf(whole)),
  connectedAt: time,
  leftAt: orNull(time),
  lastRequest: orNull(object),
  writes: texts,
  reads: texts,
  groups: texts,
  errors: listOf(CLIENT_ERROR),
  roles: texts,
});

// ------------------------------------------------------------ faults

export const REQUEST_FAULT: MembersOf<Omit<Library.RequestFault, 'when' | 'hold'>> = {
  api: described(either(text, texts), "Kafka's name, such as 'Produce', or a list of them. Default: any."),
  broker: whole,
  clientId: text,
  group: text,
  transactionalId: text,
  topic: text,
  partition: orZero(whole),
  offset: described(long, 'Only requests that write, ask for or commit this offset, or a later one.'),
  delayMs: described(whole, 'The request waits for this time.'),
  error: described(either(text, whole), "Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its number."),
  disconnect: described(flag, 'Closes the connection instead of responding.'),
  afterEffect: described(orZero(flag), 'The request takes effect first, and only its response is disturbed.'),
  endFetchAt: described(orZero(long), 'Fetches deliver only the messages before this offset.'),
  count: described(either(whole, word('all')), 'How many requests. Default: 1.'),
  durationMs: described(whole, 'The fault ends this long after its first hit.'),
};

export const REGISTRY_FAULT: MembersOf<Library.RegistryFault> = {
  method: described(text, "Such as 'GET'. Default: any."),
  path: described(text, "Without the query, such as '/subjects/orders-*'. Default: any."),
  status: described(whole, 'From 400 to 599.'),
  delayMs: REQUEST_FAULT.delayMs,
  disconnect: REQUEST_FAULT.disconnect,
  count: REQUEST_FAULT.count,
  durationMs: REQUEST_FAULT.durationMs,
};

export const REGISTRY_CALL = record<Library.RegistryCall>('RegistryCall', { at: time, method: text, path: text });

const disturbance = { id: whole, left: either(whole, word('all')), hits: optional(whole) };
export const DISTURBANCE = record<typeof disturbance>('Disturbance', disturbance);

export const LINK_FAULTS: MembersOf<Library.LinkFaults> = {
  delayMs: described(either(whole, listOf(whole)), 'A time, or the least and the most.'),
  dropRate: number,
  duplicateRate: number,
  reorderRate: number,
  refuseHandshakes: whole,
  closeAfterMessages: whole,
};

const arrived = {
  at: time,
  broker: whole,
  api: text,
  version: whole,
  clientId: textOrNull,
  connection: text,
  listener: text,
  request: object,
};

const CAUGHT_PARTITION = record<Inside<Library.CaughtRequest['partitions']>>('CaughtPartition', {
  ...topicPartition,
  offset: longOrNull,
  count: whole,
});
export const CAUGHT = record<Library.CaughtRequest>('CaughtRequest', {
  ...arrived,
  partitions: listOf(CAUGHT_PARTITION),
});

export const REQUEST = record<Library.ClientRequest>('ClientRequest', {
  ...arrived,
  answer: orNull(object),
  answeredAt: time,
  fault: described(orNull(whole), 'The id of the fault that hit it.'),
  closed: flag,
  error: textOrNull,
  batches: listOf(object),
  delivered: listOf(object),
  shared: optional(listOf(object)),
  commits: listOf(object),
});
