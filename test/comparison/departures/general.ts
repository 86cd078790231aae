/** Departures of all APIs, and of those for topics, settings and the cluster. */
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.ts';
import type { Departure } from '../departure.ts';

export const departures: readonly Departure[] = [
  {
    request: 'any that fails with a common error for which Kafka has no message',
    kafka: 'no message',
    here: 'the same code, perhaps with a message',
    reason: 'people need to know what to do',
  },
  {
    request: 'any that fails with a rare error, as for quotas or damaged batches, or that has several faults',
    kafka: 'its own message, or none',
    here: 'the same code with another message',
    reason: 'the message says what to do in Conclave',
  },
  {
    request: 'a list that Kafka keeps in a hash table, such as all groups or the members of one',
    kafka: 'the order of that table',
    here: 'another order; with `strict`, all other lists have the order of Kafka',
    reason: 'it depends on hashes and on the size of the table, so no client can rely on it',
  },
  {
    request: 'a request about a group before any client has looked for a coordinator',
    kafka: '`NOT_COORDINATOR`',
    here: 'serves it',
    reason: 'coordinators need no topic that must first be created',
  },
  {
    request: 'any to a cluster with a feature switched off, or with unstable versions switched on',
    kafka: 'follows `kafka-storage format` and `unstable.*`',
    here: 'has the features and the stable versions of its `kafkaVersion`',
    reason: "unstable versions are for Kafka's own development, and an older `kafkaVersion` has fewer features",
  },
  {
    request: 'any to a controller, as with `--bootstrap-controller`',
    kafka: 'controllers have listeners of their own',
    here: 'only brokers listen',
    reason: 'the Raft nodes run inside the process',
  },
  {
    request: 'an unsigned OAUTHBEARER token for a user who has a password',
    kafka: 'accepts it',
    here: 'refuses the login',
    reason: 'any client could act as that user without the password',
  },
  {
    request: 'AlterConfigs of the listeners, keystores and logins of a broker',
    kafka: 'changes them while it runs',
    here: '`INVALID_REQUEST`; they are read-only',
    reason: 'they are read at the start, and the metadata would show their passwords',
    matches: ({ api, path, here }) =>
      api === 'DescribeConfigs' &&
      here === true &&
      /^(listener|ssl\.|sasl\.(jaas|enabled)|principal|cordoned).*readOnly$/.test(path),
  },
  {
    request: 'AlterConfigs of `log.roll.ms` or `log.retention.ms` to 0 for all brokers, at one that has its own value',
    kafka: 'stores it',
    here: '`INVALID_REQUEST`',
    reason: 'Kafka refuses it too at a broker without a value of its own',
    matches: ({ api, request, kafka, here }) =>
      api.endsWith('AlterConfigs') &&
      kafka === ErrorCode.NONE &&
      here === ErrorCode.INVALID_REQUEST &&
      /"resourceName":"".*"log\.(roll|retention)\.ms","value":"0"/.test(JSON.stringify(request)),
    endsRun: true,
  },
  {
    request: 'DescribeConfigs of a broker, with documentation',
    kafka: 'explains every setting',
    here: 'only the defaults of topics',
    reason: "Kafka's manual has the others",
    matches: ({ api, path, request }) =>
      api === 'DescribeConfigs' &&
      path === 'results.configs.documentation' &&
      JSON.stringify(request).includes('"resourceType":4'),
  },
  {
    request: 'DescribeConfigs that repeats a resource with the same keys',
    kafka: 'repeats the result',
    here: 'one result',
    reason: 'a small request must not make a response that fills the heap',
    matches: ({ api, path, request }) => {
      const { resources = [] } = (api === 'DescribeConfigs' ? request : {}) as {
        readonly resources?: readonly object[];
      };
      return path === 'results' && new Set(resources.map((each) => JSON.stringify(each))).size < resources.length;
    },
  },
  {
    request: 'AlterConfigs that lists a resource twice',
    kafka: 'no response',
    here: '`INVALID_REQUEST`, with `strict`',
    reason: 'the client would wait for its timeout',
    matches: ({ api, kafka }) => api === 'AlterConfigs' && kafka === 'waiting',
  },
  {
    request: 'the authorized operations of a topic with an empty name',
    kafka: 'with ACLs, `UNKNOWN_SERVER_ERROR` for the whole request',
    here: '`INVALID_TOPIC_EXCEPTION` for that topic',
    reason: 'Kafka does the same without ACLs',
    matches: ({ api, request, responses: [kafka] }) =>
      ['Metadata', 'DescribeTopicPartitions'].includes(api) &&
      JSON.stringify(request).includes('"name":""') &&
      JSON.stringify(kafka).includes('"errorCode":-1'),
  },
  {
    request: '`min.cleanable.dirty.ratio` of `NaN` or `-0.0`',
    kafka: 'takes what Java can parse',
    here: '`INVALID_CONFIG`, and 0 for `-0.0`',
    reason: 'exports and files must hold plain numbers',
    matches: ({ request, responses }) => /"(NaN|-0\.0)"/.test(JSON.stringify([request, responses])),
    endsRun: true,
  },
  {
    request: 'CreateTopics with two names that differ only in `.` and `_`',
    kafka: 'creates both',
    here: '`INVALID_TOPIC_EXCEPTION` for the second',
    reason: 'Kafka refuses it too in a request of its own, and the metadata has one place for both',
    matches: ({ api, path, here, request }) => {
      if (api !== 'CreateTopics' || path !== 'topics.errorCode' || here !== ErrorCode.INVALID_TOPIC_EXCEPTION)
        return false;
      const names = (request as { readonly topics: readonly { name: string }[] }).topics.map(({ name }) => name);
      return new Set(names.map((name) => name.replaceAll('.', '_'))).size < new Set(names).size;
    },
    endsRun: true,
  },
  {
    request: 'ElectLeaders that lists a partition twice',
    kafka: 'raises its leader epoch twice',
    here: 'once',
    reason: 'there is one election, and clients only compare epochs',
  },
  {
    request: 'ListConfigResources of the loggers of brokers',
    kafka: 'every broker',
    here: 'none',
    reason: 'brokers have no Log4j',
    matches: ({ api, kafka }) => api === 'ListConfigResources' && JSON.stringify(kafka).includes('"resourceType":8'),
  },
  {
    request: 'Metadata, DescribeTopicPartitions and ListConfigResources of all topics',
    kafka: 'lists `__transaction_state`',
    here: 'does not',
    reason: 'transactions are in the metadata',
  },
  {
    request: '`__consumer_offsets`',
    kafka: 'created for the first group, replicated, led by the coordinators, and can be changed',
    here: 'is there by name from the start, and one broker leads all of it; its settings are fixed, and a deletion has no effect',
    reason: 'it only shows what the metadata have',
  },
  {
    request: 'UpdateFeatures with another level, UnregisterBroker of a known broker, WriteTxnMarkers at a leader',
    kafka: 'does it',
    here: '`INVALID_UPDATE_VERSION`, `UNSUPPORTED_VERSION`, `UNSUPPORTED_FOR_MESSAGE_FORMAT`',
    reason: 'options choose the features, tests own the brokers, and the metadata ends each transaction',
  },
];
