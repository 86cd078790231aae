/** What version 11 of the rules changed for topics and their settings, and that earlier entries keep their results. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { joinBytes } from '../../../src/consensus/state-machine/canonical-json.ts';
import { sealEnvelope, sealOpening, sealRules } from '../../../src/consensus/state-machine/envelope.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { sessionOfUuid } from '../../../src/consensus/state-machine/request-id.ts';
import { must } from '../../../src/base/errors/assert.ts';
import { findTopic, listPartitionsOf, type Image } from '../../../src/metadata/image.ts';
import { kafkaSettingsOf, topicConfigOf } from '../../../src/metadata/settings/kafka-settings.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import type { TopicInfo } from '../../../src/metadata/model.ts';
import { alter, set, testerWith, unset } from './config-changes.ts';
import { encodeJson } from '../metadata-tester.ts';

const test = suite('topics under rules 11');

const LONGEST = '9223372036854775807';
const THROTTLED = 'leader.replication.throttled.replicas';
const session = sessionOfUuid('00000000-0000-4000-8000-000000000001');
const BOOTSTRAP = { voters: [{ id: 1, incarnation: 'a' }], learners: [] };
const config = topicConfigOf([
  ['segment.ms', LONGEST],
  ['retention.ms', '604800000'],
]);
const BROKER = ['register_broker', { id: 1, addr: 'a:1' }] as const;
const OPERATIONS = [
  BROKER,
  ['create_topic', { name: 't', partitions: 1, replicationFactor: 1, firstLeaderEpoch: 0, config }],
  ['add_partitions', { topic: 't', total: 2, firstLeaderEpoch: 0 }],
  ['alter_topic_configs', { name: 't', changes: [set('retention.bytes', '9000000000000000000')] }],
  ['alter_topic_configs', { name: 't', changes: [set(THROTTLED, '0:1,')] }],
] as const;

/** Applies the operations, and returns the image from a snapshot of the result. */
function restored(rules: number, operations: readonly (readonly [string, object])[]): Image {
  const sealed = operations.map(([type, data], place) =>
    sealEnvelope(
      { session, sequence: place + 1, lowestUnanswered: 1, fingerprint: place },
      encodeJson({ type, data, timestamp: 1 }),
    ),
  );
  const state = createReplicatedState(createMetadataMachine(), BOOTSTRAP);
  state.applyRuns([
    { firstIndex: 1, term: 1, ...packPayloads([sealOpening(session, 0), sealRules(rules), ...sealed]) },
  ]);
  const captured = state.capture();
  const machine = createMetadataMachine();
  const copy = createReplicatedState(machine, BOOTSTRAP);
  assert.ok(copy.restore(joinBytes(captured.serialize()), captured.description));
  assert.is(copy.digest(), state.digest());
  return machine.image();
}

const nearest = String(Number.MAX_SAFE_INTEGER);
for (const [rules, epochs, values] of [
  [10, [1, 1], [nearest, nearest, undefined]],
  [11, [0, 0], [LONGEST, '9000000000000000000', '0:1,']],
] as const) {
  test(`the epochs and values under rules ${rules}, also after a snapshot`, () => {
    const record = must(findTopic(restored(rules, OPERATIONS), 't'), 'the topic');
    assert.equal(
      listPartitionsOf(record).map(({ leaderEpoch }) => leaderEpoch),
      epochs,
    );
    const settings = kafkaSettingsOf(record.info.config);
    assert.equal([settings['segment.ms'], settings['retention.bytes'], settings[THROTTLED]], values);
  });
}

for (const [rules, epoch] of [
  [10, 1],
  [11, 7],
] as const) {
  test(`under rules ${rules}, a partition begins with leader epoch ${epoch} after a reset and a snapshot`, () => {
    const topic = ['create_topic', { name: 't', partitions: 1, replicationFactor: 1 }] as const;
    const moved = ['update_leader', { topic: 't', partition: 0, leader: 1, leaderEpoch: 7 }] as const;
    const image = restored(rules, [BROKER, topic, moved, ['reset_metadata', {}], topic]);
    assert.equal(
      listPartitionsOf(must(findTopic(image, 't'), 'the topic')).map(({ leaderEpoch }) => leaderEpoch),
      [epoch],
    );
    assert.is(image.resetEpoch, rules === 11 ? epoch : 0);
  });
}

for (const [rules, policy] of [
  [10, 'compact'],
  [11, 'compact,delete'],
] as const) {
  test(`under rules ${rules}, a list that was changed as written is ${policy}, also after a snapshot`, () => {
    const changeOf = (op: string, value: string) =>
      ['alter_topic_configs', { name: 't', changes: [{ key: 'cleanup.policy', op, value, asWritten: true }] }] as const;
    const image = restored(rules, [...OPERATIONS, changeOf('set', 'compact, delete'), changeOf('subtract', 'delete')]);
    const { extra, exactValues } = must(findTopic(image, 't'), 'the topic').info.config;
    assert.is(extra['cleanup.policy'], policy);
    assert.is(exactValues?.['cleanup.policy'], rules === 11 ? 'compact, delete' : undefined);
  });
}

test('an exact value lasts until its own setting changes', () => {
  const tester = testerWith(topicConfigOf([['retention.ms', LONGEST]]));
  const update = (change: object): unknown =>
    (tester.accept('update_topic', { name: 't', config: change }) as TopicInfo).config.exactValues;
  assert.equal(update({ segmentMs: 5 }), { retentionMs: LONGEST });
  assert.is(update({ retentionMs: Number.MAX_SAFE_INTEGER }), undefined);
  assert.equal(alter(tester, set('retention.ms', LONGEST)).exactValues, { retentionMs: LONGEST });
  assert.is(alter(tester, unset('retention.ms')).exactValues, undefined);
  assert.is(update({ retentionMs: 5, exactValues: { retentionMs: LONGEST } }), undefined);
});

test.run();
