/** Departures of brokers with an older `kafkaVersion` from that release. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import type { Departure } from '../departure.ts';

const OF_ZOOKEEPER =
  /^(Duplicate (replica|brokers)|Empty replica|Replica assignment has|Cannot have replication|Inconsistent replication|Unknown broker|All partitions should|The topic authorization)/;

export const olderDepartures: readonly Departure[] = [
  {
    request: 'before 3.3, `flush.messages` of 0, or `segment.index.bytes` below 4',
    kafka: 'stores it',
    here: '`INVALID_CONFIG`',
    reason: 'the metadata is the same for all releases',
    matches: ({ request, kafka, here, path }) =>
      (path === 'message' || (kafka === ErrorCode.NONE && here === ErrorCode.INVALID_CONFIG)) &&
      /"(flush\.messages","value":"(0|-1)|segment\.index\.bytes","value":"[0-3])"/.test(JSON.stringify(request)),
  },
  {
    request: 'before 3.3, CreateTopics with no replicas, or on an unknown broker',
    kafka: 'creates a partition without a leader',
    here: '`INVALID_REPLICA_ASSIGNMENT`',
    reason: 'the metadata is the same for all releases',
    matches: ({ api, kafka, here }) =>
      api === 'CreateTopics' && kafka === ErrorCode.NONE && here === ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  },
  {
    request: 'before 3.3, a wrong list of replicas, or CreatePartitions without permission',
    kafka: 'messages of its own',
    here: 'the same code, with the message of later releases',
    reason: 'most of them print collections of Scala',
    matches: ({ path, kafka }) => path === 'message' && typeof kafka === 'string' && OF_ZOOKEEPER.test(kafka),
  },
  {
    request: 'in 3.6, Produce with less than the header of a batch',
    kafka: '`CORRUPT_MESSAGE`',
    here: '`UNKNOWN_SERVER_ERROR`, as in 4.4',
    reason: 'no client sends that',
    matches: ({ api, kafka, here, request }) =>
      api === 'Produce' &&
      kafka === ErrorCode.CORRUPT_MESSAGE &&
      here === ErrorCode.UNKNOWN_SERVER_ERROR &&
      JSON.stringify(request).includes('partialBytes'),
    endsRun: true,
  },
  {
    request: 'in 3.6, OffsetFetch of a topic without partitions',
    kafka: 'leaves the topic out',
    here: 'lists it, as in 4.4',
    reason: 'there are no offsets in either response',
    matches: ({ api, path, request }) =>
      api === 'OffsetFetch' && path.endsWith('topics') && JSON.stringify(request).includes('"partitionIndexes":[]'),
  },
  {
    request: 'in 3.6, DescribeTransactions after InitProducerId',
    kafka: 'the start of the last transaction',
    here: '-1, as in 4.4',
    reason: 'no transaction is open',
    matches: ({ api, path, here }) =>
      api === 'DescribeTransactions' && path.endsWith('transactionStartTimeMs') && here === -1,
  },
  {
    request: 'in 3.6, ListOffsets that repeats a partition, or DescribeLogDirs of some partitions',
    kafka: 'repeats the result, and lists other topics without partitions',
    here: 'does neither, as in 4.4',
    reason: 'the additional entries say nothing',
    matches: ({ api, path, kafka, here }) =>
      ['ListOffsets topics.partitions', 'DescribeLogDirs results.topics'].includes(`${api} ${path}`) &&
      Array.isArray(kafka) &&
      Array.isArray(here) &&
      kafka.length > here.length,
  },
  {
    request: 'in 3.6, CreateAcls with an invalid host, or for two-phase commits',
    kafka: 'takes the host, and refuses the operation',
    here: 'the reverse, as in 4.4',
    reason: 'ACLs work in the same way in all releases',
    matches: ({ api, path, request }) =>
      api === 'CreateAcls' &&
      path === 'results.errorCode' &&
      /"operation":15|"host":"(|1\/99)"/.test(JSON.stringify(request)),
    endsRun: true,
  },
  {
    request: 'in 3.6, IncrementalAlterConfigs that appends to an unknown setting of a broker',
    kafka: '`UNKNOWN_SERVER_ERROR`',
    here: '`INVALID_CONFIG`, as in 4.4',
    reason: 'that code says what is wrong',
    matches: ({ api, kafka, here }) =>
      api === 'IncrementalAlterConfigs' &&
      kafka === ErrorCode.UNKNOWN_SERVER_ERROR &&
      here === ErrorCode.INVALID_CONFIG,
  },
  {
    request: 'in 3.6, OffsetFetch of all topics in version 0',
    kafka: 'closes the connection',
    here: 'no offsets',
    reason: 'that version cannot ask for all topics',
    matches: ({ api, version, kafka }) => api === 'OffsetFetch' && version === 0 && kafka === 'closed',
  },
  {
    request: 'in 3.6, some JoinGroup that fail',
    kafka: "repeats the member's id",
    here: 'an empty id, as in 4.4',
    reason: 'the client knows the id that it has sent',
    matches: ({ api, path, here, responses: [kafka] }) =>
      api === 'JoinGroup' && path === 'memberId' && here === '' && !/"errorCode":(0|79)\b/.test(JSON.stringify(kafka)),
  },
  {
    request: 'in 3.6, InitProducerId that is repeated after it has aborted the open transaction of its own epoch',
    kafka: 'fences the producer',
    here: 'gives it the next epoch, as in 4.4',
    reason: 'the metadata is the same for all releases',
    matches: ({ api, kafka, here, earlier }) =>
      api === 'InitProducerId' &&
      (kafka === ErrorCode.PRODUCER_FENCED || kafka === ErrorCode.INVALID_PRODUCER_EPOCH) &&
      here === ErrorCode.NONE &&
      earlier.some(
        ({ label, response }) =>
          label.startsWith('InitProducerId') &&
          JSON.stringify(response).includes(`"errorCode":${ErrorCode.CONCURRENT_TRANSACTIONS}`),
      ),
    endsRun: true,
  },
  {
    request: 'in 3.6, Produce into an open transaction with an epoch that the coordinator has not given out',
    kafka: 'takes the batch',
    here: '`INVALID_PRODUCER_EPOCH`, as in 4.4',
    reason: 'no client makes up an epoch',
    matches: ({ api, kafka, here, request }) =>
      api === 'Produce' &&
      kafka === ErrorCode.NONE &&
      here === ErrorCode.INVALID_PRODUCER_EPOCH &&
      JSON.stringify(request).includes('"isTransactional":true'),
    endsRun: true,
  },
  {
    request: 'in 3.6, CreateTopics of `__cluster_metadata`, or of more partitions than a request may create',
    kafka: '`TOPIC_AUTHORIZATION_FAILED`, or `POLICY_VIOLATION`',
    here: '`INVALID_REQUEST`, or `INVALID_PARTITIONS`',
    reason: 'both refuse it, and the message says why',
    matches: ({ api, kafka, here }) =>
      api === 'CreateTopics' &&
      ((kafka === ErrorCode.TOPIC_AUTHORIZATION_FAILED && here === ErrorCode.INVALID_REQUEST) ||
        (kafka === ErrorCode.POLICY_VIOLATION && here === ErrorCode.INVALID_PARTITIONS)),
  },
  {
    request: 'in 3.6, DescribeConfigs of `node.id` with its synonyms',
    kafka: 'also lists the default -1',
    here: 'only the id, as in 4.4',
    reason: 'every broker has an id',
    matches: ({ api, path, kafka }) =>
      api === 'DescribeConfigs' && path.endsWith('synonyms') && JSON.stringify(kafka ?? '').includes('"node.id"'),
  },
];
