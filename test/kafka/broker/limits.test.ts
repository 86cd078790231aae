/** Limits for the bytes that clients write and read, and for those that are copied while a partition moves. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientQuotas, resourceOf } from '../../../src/kafka/broker/client-quotas.ts';
import { makeBatch } from '../../../src/kafka/protocol/records.ts';
import { describeConfigs } from '../../../src/kafka/protocol/schemas/administration.ts';
import { ViewDraft } from '../../../src/metadata/watching/view-draft.ts';
import { ViewImage } from '../../../src/metadata/watching/view-image.ts';
import { BrokerNetwork } from './broker-network.ts';

const test = suite('limits');

test('a client that writes more than its limit pauses until the average is right again', () => {
  const draft = new ViewDraft(ViewImage.empty, false);
  const limit = (name: string, rate: string): void => {
    draft.take({ kind: 'settings', info: { kind: 'client', name, values: { producer_byte_rate: rate } } });
  };
  limit('', '1000');
  limit('fast', '100000');
  const image = draft.finish();
  const quotas = new ClientQuotas();
  const write = (clientId: string, bytes: number, now: number): number =>
    quotas.charge(image, 'producer_byte_rate', { clientId, bytes, now });
  assert.is(write('slow', 10_000, 0), 0, 'the limit is an average over ten seconds');
  assert.is(write('slow', 500, 0), 500);
  assert.is(write('slow', 500, 1_000), 0);
  assert.is(write('other', 500, 1_000), 0, 'each client has its own limit');
  assert.is(write('fast', 500_000, 0), 0);
  assert.is(quotas.charge(image, 'consumer_byte_rate', { clientId: 'slow', bytes: 1e9, now: 0 }), 0);
});

test('the quota of a user counts before that of a client id, and its clients share it', () => {
  const draft = new ViewDraft(ViewImage.empty, false);
  for (const [entity, rate] of [
    [{ 'client-id': 'one' }, '1000000'],
    [{ user: 'alice' }, '1000'],
    [{ user: 'alice', 'client-id': 'fast' }, '1000000'],
  ] as const) {
    draft.take({ kind: 'settings', info: { ...resourceOf(entity), values: { producer_byte_rate: rate } } });
  }
  const image = draft.finish();
  const quotas = new ClientQuotas();
  const write = (user: string, clientId: string): number =>
    quotas.charge(image, 'producer_byte_rate', { user, clientId, bytes: 6_000, now: 0 });
  const pauses = [write('alice', 'one'), write('alice', 'two'), write('alice', 'fast'), write('bob', 'one')];
  assert.equal(pauses, [0, 2_000, 0, 0]);
});

test('a new replica is copied slowly while its topic is throttled', () => {
  const network = new BrokerNetwork(2);
  const config = { extra: { 'leader.replication.throttled.replicas': '0:1' } };
  const topic = { name: 't', partitions: 1, replicationFactor: 1, assignment: [[1]], config };
  network.metadata.accept('create_topic', topic);
  const limit = (value: string | null): void => {
    const changes = [{ setting: 'leader.replication.throttled.rate', value }];
    network.metadata.accept('alter_settings', { kind: 'broker', name: '1', changes });
    network.publish();
    network.settle();
  };
  limit('1000');
  for (let count = 0; count < 3; count += 1) {
    network.produce(1, 't', makeBatch('x'.repeat(600_000)), () => undefined);
  }
  network.metadata.accept('alter_reassignments', { changes: [{ topic: 't', partition: 0, replicas: [1, 2] }] });
  network.publish();
  network.settle();
  assert.is(network.replica(2, 't')?.log.endOffset, 1, 'ten minutes for each message');
  limit(null);
  assert.is(network.replica(2, 't')?.log.endOffset, 3);
});

test('replica.fetch.max.bytes limits what a throttled replica gets at once', () => {
  const network = new BrokerNetwork(0);
  network.config = { 'replica.fetch.max.bytes': 1 };
  for (const id of [1, 2]) network.start(id);
  const config = { extra: { 'leader.replication.throttled.replicas': '*' } };
  network.metadata.accept('create_topic', {
    name: 't',
    partitions: 1,
    replicationFactor: 1,
    assignment: [[1]],
    config,
  });
  const changes = [{ setting: 'leader.replication.throttled.rate', value: '1' }];
  network.metadata.accept('alter_settings', { kind: 'broker', name: '1', changes });
  network.publish();
  network.settle();
  for (let count = 0; count < 3; count += 1) network.produce(1, 't', makeBatch('x'.repeat(1_000)), () => undefined);
  network.metadata.accept('alter_reassignments', { changes: [{ topic: 't', partition: 0, replicas: [1, 2] }] });
  network.publish();
  network.settle();
  assert.is(network.replica(2, 't')?.log.endOffset, 1);
});

test('internal.segment.bytes makes small segments on a strict broker, and is shown only where it is set', () => {
  const network = new BrokerNetwork(0);
  network.strict = true;
  network.start(1);
  const setting = 'internal.segment.bytes';
  network.createTopic('small', 1, 1, { extra: { [setting]: '1000' } });
  network.createTopic('usual', 1);
  network.settle();
  const outcomes = ['small', 'usual'].map((resourceName) => {
    const resources = [{ resourceType: 2, resourceName, configurationKeys: [setting] }];
    const [result] = network.ask(1, describeConfigs, { resources }).results;
    return [network.replica(1, resourceName)?.state.segmentBytes, result?.configs.map(({ value }) => value)];
  });
  assert.equal(outcomes, [
    [1000, ['1000']],
    [2 ** 30, []],
  ]);
});

test.run();
