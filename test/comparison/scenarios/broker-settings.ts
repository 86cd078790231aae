/**
 * The settings of brokers change while the cluster runs, and topics follow. Their types and defaults are compared too.
 */
import * as fc from 'fast-check';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import {
  alterConfigs,
  describeConfigs,
  incrementalAlterConfigs,
} from '../../../src/kafka/protocol/schemas/administration.ts';
import { produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { BROKER_IDS } from '../clients.ts';
import { defineScenario, mostly, operation, versionOf } from '../scenario.ts';
import { encode } from './shared/batches.ts';
import { createTopic, TIMEOUT_MS } from './shared/topics.ts';

const TOPIC = 2;
const BROKER = 4;
const DEFAULT_SOURCE = 5;
const MIN_ISR = 'min.insync.replicas';

/** None of them harms the internal topics, or locks the clients out. */
const VALUES: Readonly<Record<string, readonly string[]>> = {
  'message.max.bytes': ['3000', '20000', ' 02000000', '-1'],
  'log.retention.ms': ['86400000', '-1', '-5', '0'],
  'log.retention.bytes': ['1000000000', '-7'],
  'log.retention.hours': ['1'],
  'log.roll.ms': ['3600000', '0'],
  'log.segment.bytes': ['2097152', '1000'],
  'log.cleanup.policy': ['compact', 'compact, delete', 'delete', 'none'],
  'log.cleaner.min.cleanable.ratio': ['1', '.25', '2'],
  'log.cleaner.io.buffer.load.factor': ['.5'],
  'log.message.timestamp.type': ['LogAppendTime', 'createtime'],
  'compression.type': ['uncompressed', 'rar'],
  'unclean.leader.election.enable': ['TRUE', 'false'],
  [MIN_ISR]: ['1', '2', '0'],
  'max.connections': ['5000', '-1'],
  'max.connections.per.ip': ['5000'],
  'max.connections.per.ip.overrides': ['127.0.0.9:5', '127.0.0.9'],
  'listener.name.sasl_plaintext.max.connections': ['4000', '-1'],
  'producer.id.expiration.ms': ['172800000', '0'],
  'background.threads': ['10', '100'],
  'sasl.kerberos.min.time.before.relogin': ['5'],
  'leader.replication.throttled.rate': ['1000000000', '-1'],
  'offsets.retention.minutes': ['5'],
  'own.plugin.setting': ['a'],
};
const NAMES = Object.keys(VALUES);
const ALL_AND_EACH = [null, ...BROKER_IDS];

const setting = fc
  .constantFrom(...NAMES, 'message.max.bytes', 'log.cleanup.policy')
  .chain((name) =>
    fc.record({ name: fc.constant(name), value: mostly(fc.constantFrom(...(VALUES[name] ?? [])), 'many') }),
  );
const few = <Item extends { name: string }>(item: fc.Arbitrary<Item>): fc.Arbitrary<Item[]> =>
  fc.uniqueArray(item, { selector: ({ name }) => name, minLength: 1, maxLength: 2 });
/** Null: all brokers. The topic is on broker 1. */
const target = fc.constantFrom(null, null, 1, 1, 2);
const resourceOf = (id: number | null) => ({ resourceType: BROKER, resourceName: String(id ?? '') });

const change = fc
  .tuple(setting, fc.constantFrom(0, 0, 0, 0, 0, 0, 0, 1, 1, 2, 3))
  .map(([each, configOperation]) => ({ ...each, configOperation }));

const alter = operation(
  10,
  fc.record({ id: target, configs: few(change), validateOnly: mostly(fc.constant(false), true) }),
  (clients, { id, configs, validateOnly }) =>
    clients.ask(
      incrementalAlterConfigs,
      1,
      { resources: [{ ...resourceOf(id), configs }], validateOnly },
      { broker: id ?? 1 },
    ),
);

const replace = operation(
  2,
  fc.record({ version: versionOf(alterConfigs), id: target, configs: few(setting) }),
  (clients, { version, id, configs }) =>
    clients.ask(
      alterConfigs,
      version,
      { resources: [{ ...resourceOf(id), configs }], validateOnly: false },
      { broker: id ?? 1 },
    ),
);

const describeBroker = operation(3, target, (clients, id) => {
  const resources = [{ ...resourceOf(id), configurationKeys: NAMES }];
  return clients.ask(
    describeConfigs,
    4,
    { resources, includeSynonyms: true },
    {
      broker: id ?? 1,
      normalise: ({ results }) => results[0]?.configs.filter(({ configSource }) => configSource !== DEFAULT_SOURCE),
    },
  );
});

const describeTopic = operation(2, fc.constantFrom(1, 2), (clients, broker) =>
  clients.ask(
    describeConfigs,
    4,
    { resources: [{ resourceType: TOPIC, resourceName: '@a' }], includeSynonyms: true },
    {
      broker,
      normalise: ({ results }) => results[0]?.configs.filter(({ configSource }) => configSource !== DEFAULT_SOURCE),
    },
  ),
);

const write = operation(
  4,
  fc.record({ size: fc.constantFrom(10, 5_000, 30_000), key: fc.constantFrom('k', null) }),
  (clients, message) => {
    const records = encode({ messages: [{ ...message, time: 0 }], timestamp: 'now', codec: 0, flaw: null });
    const topicData = [{ name: '@a', topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
    return clients.ask(produce, 9, { transactionalId: null, acks: 1, timeoutMs: TIMEOUT_MS, topicData });
  },
);

const start = operation(0, fc.constant(null), (clients) => createTopic(clients, '@a', [[1]]));

const restore = operation(0, fc.constant(null), async (clients) => {
  for (const id of ALL_AND_EACH) {
    const resources = [{ ...resourceOf(id), configs: id === null ? [{ name: MIN_ISR, value: '1' }] : [] }];
    await clients.look(alterConfigs, 2, { resources, validateOnly: false }, { broker: id ?? 1 });
  }
  await clients.settle();
});

/** The two clusters were given other settings, and Kafka lists these only because it was given them. */
const ONLY_GIVEN = /^(listener\.name\.|super\.users$|log\.initial\.task\.|group\.consumer\.assignor\.offload\.)/;

const describeDefaults = operation(1, fc.constant(null), (clients) =>
  clients.ask(
    describeConfigs,
    4,
    { resources: [resourceOf(1)], includeSynonyms: true },
    {
      normalise: ({ results }) => {
        const configs = (results[0]?.configs ?? []).filter(({ name }) => !ONLY_GIVEN.test(name));
        const described = configs.map(({ name, configType, isSensitive, readOnly, synonyms }) => {
          const usual = synonyms.find((each) => each.source === DEFAULT_SOURCE && each.name === name)?.value ?? null;
          return [name, [`${configType}${isSensitive ? ' secret' : ''} ${usual ?? 'null'}`, readOnly]] as const;
        });
        return Object.fromEntries(
          described.map(([name, [form, readOnly]]) => [name, { form, readOnly }] as const).sort(),
        );
      },
    },
  ),
);

export const scenarios = [
  defineScenario({
    name: 'broker-settings',
    state: () => null,
    operations: { restore, start, alter, replace, describeBroker, describeTopic, write },
    opening: ['restore', 'start'],
    closing: ['describeBroker', 'describeTopic', 'restore'],
    length: [6, 14],
    share: 2,
    recordedSeeds: 10,
    runsAlone: true,
  }),
  defineScenario({
    name: 'broker-defaults',
    state: () => null,
    operations: { describeDefaults },
    opening: [],
    closing: [],
    length: [1, 1],
    share: 1,
    recordedSeeds: 1,
  }),
];
