/** Settings by Kafka's names, converted to a config and back. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import { changedSettingsOf, kafkaSettingsOf, topicConfigOf } from '../../../src/metadata/settings/kafka-settings.ts';
import { defaultTopicConfig } from '../../../src/metadata/model.ts';
import { TOPIC_SETTINGS } from '../../../src/metadata/settings/topic-settings.ts';

const test = suite('metadata: Kafka settings');

function complaint(settings: Iterable<readonly [string, string]>): string {
  try {
    topicConfigOf(settings);
  } catch (error) {
    assert.instance(error, ClusterError);
    assert.is((error as ClusterError).code, 'InvalidArgument');
    return (error as ClusterError).message;
  }
  return 'accepted';
}

test('the config contains only given settings: typed fields as numbers, and all others as canonical text', () => {
  assert.equal(topicConfigOf([]), {});
  assert.equal(topicConfigOf([['min.insync.replicas', ' 2']]), { minInsyncReplicas: 2 });
  assert.equal(topicConfigOf(new Map([['cleanup.policy', 'compact, delete']])), {
    extra: { 'cleanup.policy': 'compact,delete' },
  });
  const given = { 'retention.ms': '9223372036854775807', 'compression.type': 'lz4', preallocate: 'TRUE' };
  assert.equal(topicConfigOf(Object.entries(given)), {
    retentionMs: Number.MAX_SAFE_INTEGER,
    compressionType: 'lz4',
    extra: { preallocate: 'true' },
    exactValues: { retentionMs: '9223372036854775807' },
  });
});

test('a typed field that is set to its default counts as given', () => {
  assert.equal(topicConfigOf([['retention.ms', '604800000']]), { retentionMs: 604_800_000 });
});

test('wrong names and values are errors', () => {
  assert.is(complaint([['flush', '1']]), 'Unknown topic setting "flush". Did you mean "flush.ms"?');
  assert.is(complaint([['__proto__', '1']]), 'Unknown topic setting "__proto__". Did you mean "segment.ms"?');
  assert.is(complaint([['flush.ms', 'x']]), 'flush.ms must be an integer of at least 0, but got "x".');
  assert.is(complaint([['flush.ms', 5 as unknown as string]]), 'flush.ms must be a string, but got 5.');
});

test('a config by its Kafka names, the typed fields first', () => {
  const config = { ...defaultTopicConfig(), segmentMs: 5, extra: { 'flush.ms': '1' } };
  assert.equal(Object.entries(kafkaSettingsOf(config)), [
    ['retention.ms', '604800000'],
    ['retention.bytes', '-1'],
    ['segment.ms', '5'],
    ['segment.bytes', '1073741824'],
    ['min.insync.replicas', '1'],
    ['compression.type', 'producer'],
    ['flush.ms', '1'],
  ]);
});

test('the settings that were set, to the default or to another value', () => {
  const usual = defaultTopicConfig();
  assert.equal(changedSettingsOf(usual), {});
  assert.equal(changedSettingsOf({ ...usual, compressionType: 'none' }), {}, 'so it stands where nothing was set');
  const extra = { 'cleanup.policy': 'delete' };
  assert.equal(changedSettingsOf({ ...usual, segmentMs: 5, extra, setToDefault: ['retentionMs'] }), {
    'retention.ms': '604800000',
    'segment.ms': '5',
    'cleanup.policy': 'delete',
  });
});

test('any settings are the same after a conversion and back', async () => {
  const setting = fc
    .constantFrom(...TOPIC_SETTINGS)
    .chain(([name, { default: usual }]) => fc.tuple(fc.constant(name), fc.constantFrom(usual, ` ${usual} `)));
  await fc.assert(
    fc.property(fc.array(setting), (settings) => {
      const config = { ...defaultTopicConfig(), ...topicConfigOf(settings) };
      const back = kafkaSettingsOf(config);
      for (const [name, value] of settings) {
        const longest = String(Number.MAX_SAFE_INTEGER);
        assert.is(back[name], name.startsWith('retention') && value.length > 17 ? longest : value.trim());
      }
      assert.equal(kafkaSettingsOf({ ...defaultTopicConfig(), ...topicConfigOf(Object.entries(back)) }), back);
    }),
    { numRuns: 200, seed: 6 },
  );
});

test.run();
