/** Combinations of settings that Kafka refuses, whichever operation creates them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ConfigChange, TopicConfig } from '../../../src/metadata/model.ts';
import { alter, complaint, set, subtract, testerWith, unset } from './config-changes.ts';
import { createTester } from '../metadata-tester.ts';

const test = suite('metadata: topic config rules');

/** Combinations that Kafka refuses, with the smallest change that makes each valid. */
const CONFLICTS: readonly (readonly [
  what: string,
  config: Partial<TopicConfig>,
  remedy: ConfigChange,
  says: RegExp,
])[] = [
  [
    'the least compaction lag above the most',
    { extra: { 'min.compaction.lag.ms': '11', 'max.compaction.lag.ms': '10' } },
    set('max.compaction.lag.ms', '11'),
    /^conflict .* min.compaction.lag.ms \(11\) > max.compaction.lag.ms \(10\): the first must not be above the second\.$/,
  ],
  [
    'compacted tiered storage',
    { extra: { 'remote.storage.enable': 'true', 'cleanup.policy': 'compact,delete' } },
    subtract('cleanup.policy', 'compact'),
    /needs cleanup.policy "delete", but got "compact,delete"\.$/,
  ],
  [
    'a local retention longer than the whole',
    { retentionMs: 10, extra: { 'remote.storage.enable': 'true', 'local.retention.ms': '11' } },
    set('retention.ms', '11'),
    /^local.retention.ms \(11\) must not be above retention.ms \(10\)\.$/,
  ],
  [
    'a local retention without limit of a limited one',
    { retentionMs: 10, extra: { 'remote.storage.enable': 'true', 'local.retention.ms': '-1' } },
    set('retention.ms', '-1'),
    /^local.retention.ms \(-1\) must not be above retention.ms \(10\)\.$/,
  ],
  [
    'a local size larger than the whole',
    { retentionBytes: 10, extra: { 'remote.storage.enable': 'true', 'local.retention.bytes': '11' } },
    set('local.retention.bytes', '-2'),
    /^local.retention.bytes \(11\) must not be above retention.bytes \(10\)\.$/,
  ],
  [
    'copied later than the broker keeps it',
    { retentionMs: 10, extra: { 'remote.storage.enable': 'true', 'remote.copy.lag.ms': '11' } },
    set('remote.copy.lag.ms', '10'),
    /^remote.copy.lag.ms \(11\) must not be above the effective local.retention.ms \(10\)\.$/,
  ],
  [
    'more copied later than the broker keeps',
    { extra: { 'remote.storage.enable': 'true', 'local.retention.bytes': '10', 'remote.copy.lag.bytes': '11' } },
    unset('local.retention.bytes'),
    /^remote.copy.lag.bytes \(11\) must not be above the effective local.retention.bytes \(10\)\.$/,
  ],
  [
    'a local retention of its own where nothing is copied any more',
    {
      retentionMs: 10,
      extra: { 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'true', 'local.retention.ms': '9' },
    },
    set('local.retention.ms', '10'),
    /^local.retention.ms \(9\) must equal retention.ms \(10\) while remote.log.copy.disable is true\.$/,
  ],
  [
    'a local size of its own where nothing is copied any more',
    { extra: { 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'true', 'local.retention.bytes': '9' } },
    unset('local.retention.bytes'),
    /^local.retention.bytes \(9\) must equal retention.bytes \(-1\) while remote.log.copy.disable is true\.$/,
  ],
];

for (const [what, config, remedy, says] of CONFLICTS) {
  test(`refused as a whole: ${what}`, () => {
    const tester = createTester(1);
    const topic = { name: 't', partitions: 1, replicationFactor: 1 };
    const refused = tester.apply('create_topic', { ...topic, config });
    assert.match('error' in refused ? refused.error.message : '', says);

    tester.accept('create_topic', topic);
    assert.is(tester.reject('update_topic', { name: 't', config }), 'InvalidArgument');
    const typed = config.retentionMs ?? config.retentionBytes;
    const name = config.retentionMs === undefined ? 'retention.bytes' : 'retention.ms';
    const changes = Object.entries(config.extra ?? {}).map(([key, value]) => set(key, value));
    if (typed !== undefined) changes.push(set(name, String(typed)));
    assert.match(complaint(tester, ...changes), says);

    // Applies the same settings with the one remedied, and then again the one that contradicts them.
    const others = changes.filter(({ key }) => key !== remedy.key);
    const before = changes.find(({ key }) => key === remedy.key);
    alter(tester, ...others, remedy.op === 'subtract' ? set(remedy.key, 'delete') : remedy);
    if (before !== undefined) assert.match(complaint(tester, before), says);
  });
}

test('valid combinations: without a limit, or for a topic without tiered storage', () => {
  for (const config of [
    { retentionMs: -1, extra: { 'remote.storage.enable': 'true', 'local.retention.ms': '-1' } },
    { extra: { 'remote.storage.enable': 'true', 'local.retention.ms': '5', 'local.retention.bytes': '5' } },
    { retentionMs: 1, extra: { 'local.retention.ms': '5', 'cleanup.policy': 'compact' } },
    { extra: { 'min.compaction.lag.ms': '5', 'max.compaction.lag.ms': '5' } },
    // Two values beyond the exact range of a typed field: they count as equal, since they cannot be distinguished.
    {
      retentionMs: Number.MAX_SAFE_INTEGER,
      extra: { 'remote.storage.enable': 'true', 'local.retention.ms': '9223372036854775807' },
    },
    { minInsyncReplicas: 2 }, // for a replication factor of 1, Kafka has no rule against it
  ]) {
    testerWith(config);
  }
});

test('switching tiered storage off requires a decision about the remote data', () => {
  const tester = testerWith({ extra: { 'remote.storage.enable': 'true' } });
  for (const change of [set('remote.storage.enable', 'false'), unset('remote.storage.enable')]) {
    assert.match(
      complaint(tester, change),
      /^remote.storage.enable must stay true unless remote.log.delete.on.disable/,
    );
  }
  const config = { extra: { 'remote.storage.enable': 'false' } };
  assert.is(tester.reject('update_topic', { name: 't', config }), 'InvalidArgument');
  alter(tester, set('remote.storage.enable', 'false'), set('remote.log.delete.on.disable', 'true'));
  alter(tester, unset('remote.storage.enable'), unset('remote.log.delete.on.disable'));
});

test.run();
