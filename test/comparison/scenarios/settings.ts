/** The settings of topics and brokers are set, changed and read back. */
import * as fc from 'fast-check';
import {
  alterConfigs,
  createTopics,
  describeConfigs,
  incrementalAlterConfigs,
  listConfigResources,
} from '../../../src/kafka/protocol/schemas/administration.ts';
import { describeQuorum } from '../../../src/kafka/protocol/schemas/cluster.ts';
import { allowedValues, type ValueRule } from '../../../src/metadata/settings/setting-values.ts';
import { TOPIC_SETTINGS } from '../../../src/metadata/settings/topic-settings.ts';
import { BROKER_IDS } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { createTopic, TIMEOUT_MS } from './shared/topics.ts';

const TOPIC = 2;
const BROKER = 4;
const BROKER_LOGGER = 8;
const CLIENT_METRICS = 16;
const BROKER_KEYS = [
  'num.partitions',
  'auto.create.topics.enable',
  'message.max.bytes',
  'log.cleanup.policy',
  'min.insync.replicas',
  'log.retention.ms',
  'log.retention.hours',
  'log.segment.bytes',
  'broker.rack',
  'node.id',
  'default.replication.factor',
  'unknown',
];

/** Usual values, the limits and their neighbours, and other ways to write them. */
function valuesOf(rule: ValueRule, usual: string): readonly [valid: string[], odd: string[]] {
  switch (rule.type) {
    case 'int':
    case 'long': {
      const near = [rule.from - 1n, rule.to + 1n, -1n, 0n, 1n, 1_023n, 1_048_575n].map(String);
      return [
        [usual, String(rule.from), String(rule.to), '2097152', '5'],
        [...near, ' 2097152 ', '+2097152', '002097152', '1.0', '1e7'],
      ];
    }
    case 'double':
      return [
        ['0.5', '1.0', '1', '0', '0.010'],
        ['.5', '1e-4', '0.0001', '1.1', '-0.0', '0.5d', '0.25f', 'NaN'],
      ];
    case 'boolean':
      return [
        ['true', 'false'],
        ['TRUE', ' False', 'yes', '1'],
      ];
    case 'enum':
      return [[...rule.choices], [usual.toUpperCase(), ` ${usual} `, 'none']];
    case 'list':
      return [
        ['compact', 'delete', 'compact,delete', 'delete,compact'],
        ['compact, delete', 'delete,delete', 'Compact', 'compact,', 'none'],
      ];
    case 'replicas':
      return [
        ['*', '0:1', '0:1,1:2'],
        ['0:1, 1:2', '0:1,0:1', '*,0:1', '0', 'a:b', '0:1,'],
      ];
    case 'version':
      return [[usual], [allowedValues(rule)]];
  }
}

// Kafka does not check the values of its internal settings.
const checked = [...TOPIC_SETTINGS].filter(([, { isInternal }]) => isInternal !== true);
const settings = checked.map(([name, { rule, default: usual }]) => {
  const [valid, odd] = valuesOf(rule, usual);
  const value = fc.oneof(
    { weight: 2, arbitrary: fc.constantFrom(...valid) },
    { weight: 1, arbitrary: fc.constantFrom(...odd, '', null) },
  );
  // Lists have the most operations.
  return { weight: rule.type === 'list' ? 6 : 1, arbitrary: fc.record({ name: fc.constant(name), value }) };
});
const setting = mostly(
  fc.oneof(...settings),
  { name: 'unknown', value: '1' },
  { name: 'retention.ms', value: '1000000' },
);
const few = <Item>(item: fc.Arbitrary<Item>): fc.Arbitrary<Item[]> =>
  fc.oneof({ weight: 3, arbitrary: fc.tuple(item) }, { weight: 1, arbitrary: fc.array(item, { maxLength: 3 }) });
const broker = fc.constantFrom(...BROKER_IDS);
const validateOnly = mostly(fc.constant(false), true);
const resource = fc.record({
  resourceType: mostly(fc.constant(TOPIC), 0, 1, 64),
  resourceName: mostly(fc.constantFrom('@a', '@a', '@a', '@b'), '@missing', '', '@a b'),
});

const create = operation(
  3,
  fc.record({
    version: versionOf(createTopics, 2),
    name: fc.constantFrom('@b', '@c', '@d', '@e'),
    configs: few(setting),
    validateOnly,
  }),
  (clients, { version, name, configs, validateOnly }) => {
    const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }];
    return clients.ask(createTopics, version, { topics, validateOnly, timeoutMs: TIMEOUT_MS });
  },
);

const replace = operation(
  3,
  fc.record({
    version: versionOf(alterConfigs),
    broker,
    // Kafka does not respond if a resource is listed twice.
    resources: fc.uniqueArray(fc.tuple(resource, few(setting)), {
      selector: ([each]) => JSON.stringify(each),
      maxLength: 2,
    }),
    validateOnly,
  }),
  (clients, { version, broker, resources, validateOnly }) =>
    clients.ask(
      alterConfigs,
      version,
      { resources: resources.map(([each, configs]) => ({ ...each, configs })), validateOnly },
      { broker },
    ),
);

const change = fc
  .tuple(setting, fc.constantFrom(0, 0, 0, 0, 0, 0, 1, 2, 3))
  .map(([each, configOperation]) => ({ ...each, configOperation }));

const alter = operation(
  10,
  fc.record({
    version: versionOf(incrementalAlterConfigs),
    broker,
    resources: few(fc.tuple(resource, few(change))),
    validateOnly,
  }),
  (clients, { version, broker, resources, validateOnly }) =>
    clients.ask(
      incrementalAlterConfigs,
      version,
      { resources: resources.map(([each, configs]) => ({ ...each, configs })), validateOnly },
      { broker },
    ),
);

/** Which error Kafka finds first depends on a hash table, so the request has no other. */
const alterUnknown = operation(1, versionOf(incrementalAlterConfigs), (clients, version) => {
  const configs = [{ name: 'retention.ms', value: '1', configOperation: 4 }];
  const resources = [{ resourceType: TOPIC, resourceName: '@a', configs }];
  return clients.ask(incrementalAlterConfigs, version, { resources, validateOnly: false });
});

const details = {
  version: versionOf(describeConfigs),
  broker,
  includeSynonyms: fc.boolean(),
  includeDocumentation: fc.boolean(),
};
const keys = fc.option(
  fc.array(
    setting.map(({ name }) => name),
    { maxLength: 3 },
  ),
  { freq: 2 },
);

const describe = operation(
  6,
  fc.record({ ...details, resources: few(fc.tuple(resource, keys)) }),
  (clients, { version, broker, resources, ...rest }) =>
    clients.ask(
      describeConfigs,
      version,
      { resources: resources.map(([each, configurationKeys]) => ({ ...each, configurationKeys })), ...rest },
      { broker },
    ),
);

/** `offset`: 0 names the broker that is asked. */
const brokerName = fc.record({ offset: mostly(fc.constant(0), 1), name: mostly(fc.constant(null), '', 'one', '9') });
const nameOf = (broker: number, { offset, name }: { offset: number; name: string | null }): string =>
  name ?? String(((broker - 1 + offset) % BROKER_IDS.length) + 1);

const describeBroker = operation(
  2,
  fc.record({
    ...details,
    named: brokerName,
    configurationKeys: fc.subarray(BROKER_KEYS, { minLength: 1, maxLength: 2 }),
  }),
  (clients, { version, broker, named, configurationKeys, ...rest }) => {
    const resources = [{ resourceType: BROKER, resourceName: nameOf(broker, named), configurationKeys }];
    return clients.ask(describeConfigs, version, { resources, ...rest }, { broker });
  },
);

/** Other sequences share the brokers, so the change is only validated. */
const alterBroker = operation(
  1,
  fc.record({
    broker,
    named: brokerName,
    name: fc.constantFrom(
      'leader.replication.throttled.rate',
      'follower.replication.throttled.rate',
      'num.partitions',
      'node.id',
      'log.cleaner.backoff.ms',
      'retention.ms',
    ),
    value: mostly(fc.constant('1000'), '-1', 'fast', null),
    configOperation: fc.constantFrom(0, 0, 1, 2),
  }),
  (clients, { broker, named, ...config }) => {
    const resources = [{ resourceType: BROKER, resourceName: nameOf(broker, named), configs: [config] }];
    return clients.ask(incrementalAlterConfigs, 1, { resources, validateOnly: true }, { broker });
  },
);

const list = operation(
  1,
  fc.record({
    version: versionOf(listConfigResources),
    resourceTypes: fc.subarray([TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, 1], { minLength: 1, maxLength: 2 }),
  }),
  (clients, { version, resourceTypes }) =>
    clients.ask(
      listConfigResources,
      version,
      { resourceTypes },
      {
        normalise: (response) => ({
          ...response,
          configResources: response.configResources.filter(({ resourceName }) => !resourceName.startsWith('__')),
        }),
      },
    ),
);

const quorum = operation(
  1,
  fc.record({
    version: versionOf(describeQuorum),
    topicName: mostly(fc.constant('__cluster_metadata'), '@a'),
    partitionIndexes: mostly(fc.constant([0]), [1], [], [0, 0]),
  }),
  (clients, { version, topicName, partitionIndexes }) => {
    const topics = [{ topicName, partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex })) }];
    return clients.ask(
      describeQuorum,
      version,
      { topics },
      {
        // The quorums have other members, and their logs grow with every sequence.
        normalise: ({ errorCode, topics }) => ({
          errorCode,
          topics: topics.map(({ partitions, ...topic }) => ({
            ...topic,
            partitions: partitions.map(({ partitionIndex, errorCode, currentVoters }) => ({
              partitionIndex,
              errorCode,
              voters: currentVoters.length,
            })),
          })),
        }),
      },
    );
  },
);

const start = operation(0, fc.constant(null), (clients) => createTopic(clients, '@a', [[1]]));

const describeAll = operation(0, fc.constant(null), (clients) =>
  clients.ask(describeConfigs, 4, { resources: [{ resourceType: TOPIC, resourceName: '@a' }], includeSynonyms: true }),
);

export const scenarios = [
  defineScenario({
    name: 'settings',
    state: () => null,
    operations: {
      start,
      create,
      replace,
      alter,
      alterUnknown,
      describe,
      describeBroker,
      alterBroker,
      list,
      quorum,
      describeAll,
    },
    opening: ['start'],
    closing: ['describeAll'],
    length: [8, 20],
    recordedSeeds: 25,
  }),
];
