/** Changes of a topic's settings: incremental by Kafka's names, or merged in Conclave's own form. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { changedSettingsOf } from '../../../src/metadata/settings/kafka-settings.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import type { ConfigChange, TopicConfig, TopicInfo } from '../../../src/metadata/model.ts';
import { defaultTopicConfig } from '../../../src/metadata/model.ts';
import { alter, append, complaint, set, subtract, testerWith, unset } from './config-changes.ts';
import { encodeJson, TIME } from '../metadata-tester.ts';

const test = suite('metadata: topic configs');

test('set and delete, for typed fields by their Kafka names and for all others', () => {
  const tester = testerWith();
  const config = alter(
    tester,
    set('retention.ms', '-1'),
    set('compression.type', 'zstd'),
    set('segment.bytes', ' 0100 '),
    set('cleanup.policy', 'compact, delete'),
    set('unclean.leader.election.enable', 'TRUE'),
  );
  const usual = defaultTopicConfig();
  assert.equal(config, {
    ...usual,
    retentionMs: -1,
    compressionType: 'zstd',
    segmentBytes: 100,
    extra: { 'cleanup.policy': 'compact,delete', 'unclean.leader.election.enable': 'true' },
  });
  assert.equal(tester.ask('get_topic', { name: 't' })?.config, config);
  const rest = alter(tester, unset('retention.ms'), unset('compression.type'), unset('cleanup.policy'));
  assert.equal(rest, { ...usual, segmentBytes: 100, extra: { 'unclean.leader.election.enable': 'true' } });
});

test('a retention beyond what a double counts exactly is the largest one', () => {
  assert.is(alter(testerWith(), set('retention.ms', '9223372036854775807')).retentionMs, Number.MAX_SAFE_INTEGER);
});

test('append and subtract start from the present value or the default, and a list has each element once', () => {
  const tester = testerWith();
  const policy = (...changes: ConfigChange[]): string | undefined => alter(tester, ...changes).extra['cleanup.policy'];
  assert.is(policy(append('cleanup.policy', 'compact')), 'delete,compact', 'the default is delete');
  assert.is(policy(append('cleanup.policy', ' compact ,delete')), 'delete,compact');
  assert.is(policy(subtract('cleanup.policy', 'delete')), 'compact');
  assert.is(policy(subtract('cleanup.policy', 'nothing of the kind')), 'compact');
  assert.is(policy(subtract('cleanup.policy', 'compact,delete')), '');
  assert.is(policy(append('cleanup.policy', 'delete')), 'delete');

  const throttled = 'leader.replication.throttled.replicas';
  assert.is(alter(tester, append(throttled, '0:1,1:2')).extra[throttled], '0:1,1:2');
  assert.is(alter(tester, append(throttled, '2:1,0:1')).extra[throttled], '0:1,1:2,2:1');
  assert.is(alter(tester, subtract(throttled, '1:2,7:7')).extra[throttled], '0:1,2:1');
  assert.match(complaint(tester, append(throttled, '*')), /must be a list of partition:broker, or \*/);
});

test('only lists can be appended to or subtracted from', () => {
  const tester = testerWith();
  for (const key of ['retention.ms', 'compression.type', 'preallocate', 'max.message.bytes']) {
    for (const change of [append(key, '1'), subtract(key, '1')]) {
      assert.is(complaint(tester, change), `${key} is not a list, so it can only be set or deleted.`);
    }
  }
});

test('wrong names, values and shapes are refused, with the allowed ones in the message', () => {
  const tester = testerWith();
  for (const [change, message] of [
    [set('cleanup.polcy', 'delete'), 'Unknown topic setting "cleanup.polcy". Did you mean "cleanup.policy"?'],
    [unset('retentionMs'), 'Unknown topic setting "retentionMs". Did you mean "retention.ms"?'],
    [set('retention.ms', '-2'), 'retention.ms must be an integer of at least -1, but got "-2".'],
    [set('retention.ms', ''), 'retention.ms must be an integer of at least -1, but got "".'],
    [set('compression.lz4.level', '18'), 'compression.lz4.level must be an integer from 1 to 17, but got "18".'],
    [set('preallocate', 'yes'), 'preallocate must be true or false, but got "yes".'],
    [
      append('cleanup.policy', 'compacted'),
      'cleanup.policy must be a list of compact, delete, but got "delete,compacted".',
    ],
    [
      { key: 'flush.ms', op: 'set' },
      'changes[0].value must be a string, since flush.ms is to change, but got undefined.',
    ],
    [
      { key: 'flush.ms', op: 'set', value: null },
      'changes[0].value must be a string, since flush.ms is to change, but got null.',
    ],
    [
      { key: 'flush.ms', op: 'set', value: 5 },
      'changes[0].value must be a string, since flush.ms is to change, but got 5.',
    ],
    [
      { key: 'cleanup.policy', op: 'append' },
      'changes[0].value must be a string, since cleanup.policy is to change, but got undefined.',
    ],
    [
      { key: 'flush.ms', op: 'SET', value: '1' },
      'changes[0].op must be one of set, delete, append, subtract, but got "SET".',
    ],
    [{ op: 'set', value: '1' }, 'changes[0].key must be a string, but got undefined.'],
    ['flush.ms=1', 'changes[0] must be an object, but got "flush.ms=1".'],
  ] as const) {
    assert.is(complaint(tester, change), message);
  }
  assert.is(
    complaint(tester, ...new Array<ConfigChange>(500).fill(unset('flush.ms'))).slice(0, 27),
    'changes must be an array of',
  );
});

test('one call changes each setting only once', () => {
  const tester = testerWith();
  const twice = [set('flush.ms', '1'), set('flush.ms', '1')];
  assert.is(complaint(tester, ...twice), 'flush.ms is changed more than once.');
  assert.is(
    complaint(tester, unset('retention.ms'), set('retention.ms', '1')),
    'retention.ms is changed more than once.',
  );
});

test('a call applies all its changes or none', () => {
  const tester = testerWith();
  complaint(tester, set('flush.ms', '1'), set('flush.messages', '0'));
  assert.equal(tester.ask('get_topic', { name: 't' })?.config, defaultTopicConfig());
});

test('a change without effect writes nothing, not even a new time or version', () => {
  const tester = testerWith({ segmentMs: 5, extra: { 'flush.ms': '7' } });
  const before = tester.machine.image();
  const same: ConfigChange[][] = [
    [],
    [set('segment.ms', '5'), set('flush.ms', '007')],
    [unset('preallocate'), unset('retention.ms')],
  ];
  for (const changes of same) {
    const info = tester.accept('alter_topic_configs', { name: 't', changes }, TIME + 9) as TopicInfo;
    assert.is(info.modifiedAt, TIME, JSON.stringify(changes));
    assert.equal(info, tester.ask('get_topic', { name: 't' }));
    assert.is(tester.machine.image(), before, JSON.stringify(changes));
  }
  alter(tester, set('flush.ms', '8'));
  assert.is(tester.machine.image().version, before.version + 1);
  assert.is(tester.ask('get_topic', { name: 't' })?.modifiedAt, TIME + 1);
});

test('a setting can be set to its default value, which differs from not being set', () => {
  const tester = testerWith();
  assert.equal(alter(tester, set('cleanup.policy', 'delete')).extra, { 'cleanup.policy': 'delete' });
  assert.equal(alter(tester, unset('cleanup.policy')).extra, {});
  const changed = (...changes: ConfigChange[]): object => changedSettingsOf(alter(tester, ...changes));
  assert.equal(changed(set('retention.ms', '604800000')), { 'retention.ms': '604800000' });
  assert.equal(changed(set('compression.type', 'producer')), {
    'retention.ms': '604800000',
    'compression.type': 'producer',
  });
  assert.equal(changed(set('retention.ms', '5'), unset('compression.type')), { 'retention.ms': '5' });
  assert.equal(changed(unset('retention.ms')), {});
});

test('a given field counts as set, even to its default, and a whole record keeps its own list', () => {
  const tester = testerWith({ retentionMs: 604_800_000, compressionType: 'none' });
  const configOf = (name: string): TopicConfig => must(tester.ask('get_topic', { name }), name).config;
  assert.equal(changedSettingsOf(configOf('t')), { 'retention.ms': '604800000' });
  tester.accept('update_topic', { name: 't', config: { segmentBytes: 1_073_741_824 } });
  const both = { 'retention.ms': '604800000', 'segment.bytes': '1073741824' };
  assert.equal(changedSettingsOf(configOf('t')), both);
  tester.accept('update_topic', { name: 't', config: { ...configOf('t'), minInsyncReplicas: 2 } });
  assert.equal(changedSettingsOf(configOf('t')), { ...both, 'min.insync.replicas': '2' });
  const copy = { name: 'u', partitions: 1, replicationFactor: 1, config: configOf('t') };
  tester.accept('create_topic', copy);
  assert.equal(configOf('u'), configOf('t'));
  const wrong = { name: 't', config: { setToDefault: ['retention'] as unknown as ['retentionMs'] } };
  assert.is(tester.reject('update_topic', wrong), 'InvalidArgument');
});

test('earlier rules keep their settings: none for the compression type, and none that were added later', () => {
  const machine = createMetadataMachine();
  const apply = (index: number, type: string, data: object): unknown => {
    machine.begin();
    const answer = machine.apply(encodeJson({ type, data }), { index });
    machine.end();
    return 'error' in answer ? answer.error.code : answer.value;
  };
  const alterBy = (index: number, change: ConfigChange): unknown =>
    apply(index, 'alter_topic_configs', { name: 't', changes: [change] });
  const config = { retentionMs: 604_800_000 };
  apply(1, 'register_broker', { id: 1, addr: 'a:1' });
  const created = apply(2, 'create_topic', { name: 't', partitions: 1, replicationFactor: 1, config }) as TopicInfo;
  assert.equal(created.config, { ...defaultTopicConfig(), compressionType: 'none' });
  assert.is(alterBy(3, set('remote.copy.lag.ms', '1')), 'InvalidArgument');
  assert.is(alterBy(4, set('retention.bytes', '-2')), 'InvalidArgument');
  assert.equal(alterBy(5, set('compression.type', 'none')), created);
  machine.begin();
  machine.useRules(6);
  machine.end();
  assert.is(alterBy(6, set('compression.type', 'none')), 'InvalidArgument');
  const changed = alterBy(7, set('remote.copy.lag.ms', '1')) as TopicInfo;
  assert.equal(changed.config, { ...defaultTopicConfig(), extra: { 'remote.copy.lag.ms': '1' } });
});

test('for a missing topic, only changes that some topic allows are checked further', () => {
  const tester = testerWith();
  const apply = (change: ConfigChange): string =>
    tester.reject('alter_topic_configs', { name: 'u', changes: [change] });
  assert.is(apply(set('flush.ms', '1')), 'TopicNotFound');
  assert.is(apply(set('flush.ms', '-1')), 'InvalidArgument');
  // The value conflicts with the defaults, but perhaps not with the settings of another topic.
  assert.is(
    tester.reject('alter_topic_configs', {
      name: 'u',
      changes: [set('remote.storage.enable', 'true'), set('local.retention.ms', '999999999999')],
    }),
    'TopicNotFound',
  );
});

test('validateOnly returns the would-be result, and changes nothing', () => {
  const tester = testerWith();
  const before = tester.machine.image();
  const changes = [set('retention.ms', '5'), append('cleanup.policy', 'compact')];
  const would = tester.accept('alter_topic_configs', { name: 't', changes, validateOnly: true }, TIME + 1) as TopicInfo;
  assert.is(tester.machine.image(), before);
  assert.is(tester.reject('alter_topic_configs', { name: 'u', changes, validateOnly: true }), 'TopicNotFound');
  const wrong = { name: 't', changes: [set('retention.ms', '-5')], validateOnly: true };
  assert.is(tester.reject('alter_topic_configs', wrong), 'InvalidArgument');
  assert.is(
    tester.reject('alter_topic_configs', { name: 't', changes, validateOnly: 'yes' as unknown as boolean }),
    'InvalidArgument',
  );
  assert.equal(tester.accept('alter_topic_configs', { name: 't', changes, validateOnly: false }, TIME + 1), would);
});

test('extra accepts only the other settings, in canonical form, and update merges them by name', () => {
  const tester = testerWith();
  for (const name of ['retention.ms', 'retentionMs', 'compression.type', 'compressionType', 'min.insync.replicas']) {
    const answer = tester.apply('update_topic', { name: 't', config: { extra: { [name]: '1' } } });
    assert.ok('error' in answer);
    assert.is(answer.error.message, `${name} must be set in the config itself, not in extra.`);
  }
  const unknown = tester.apply('update_topic', { name: 't', config: { extra: { 'flush.mss': '1' } } });
  assert.is('error' in unknown && unknown.error.message, 'Unknown topic setting "flush.mss". Did you mean "flush.ms"?');
  const wrong = tester.apply('update_topic', { name: 't', config: { extra: { 'flush.ms': '-1' } } });
  assert.is(
    'error' in wrong && wrong.error.message,
    'config.extra.flush.ms must be an integer of at least 0, but got "-1".',
  );
  const number = tester.apply('update_topic', { name: 't', config: { extra: { 'flush.ms': 7 as unknown as string } } });
  assert.is('error' in number && number.error.message, 'config.extra.flush.ms must be a string, but got 7.');
  tester.accept('update_topic', { name: 't', config: { extra: { 'flush.ms': '+01' } } });
  const before = tester.machine.image();
  tester.accept('update_topic', { name: 't', config: { extra: { 'flush.ms': '1' } } });
  assert.is(tester.machine.image(), before, 'the same value in another text');
  tester.accept('update_topic', { name: 't', config: { extra: { preallocate: 'True' } } });
  assert.equal(tester.ask('get_topic', { name: 't' })?.config.extra, { 'flush.ms': '1', preallocate: 'true' });
});

test.run();
