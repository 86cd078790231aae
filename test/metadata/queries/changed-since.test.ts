/** The query `changed_since`, and the metadata that the host keeps from its answers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { applyChanges, NOTHING_KNOWN, type KnownMetadata } from '../../../src/cluster/kafka/waits/known-metadata.ts';
import type { ChangedSince } from '../../../src/metadata/queries/changed-since.ts';
import { Publisher } from '../../../src/metadata/watching/publisher.ts';
import { SimulatedMetadata } from '../../../src/simulation/replication/simulated-metadata.ts';

const test = suite('metadata: changed_since');

function start() {
  const metadata = new SimulatedMetadata(() => 1_000);
  const publisher = new Publisher(metadata.machine, 0, () => undefined);
  const apply: SimulatedMetadata['apply'] = (type, data) => {
    const answer = metadata.apply(type, data);
    assert.ok('value' in answer, JSON.stringify(answer));
    publisher.applied(metadata.index);
    return answer;
  };
  const ask = ({ index }: KnownMetadata) =>
    (metadata.query({ type: 'changed_since', ...(index >= 0 && { afterIndex: index }) }) as { value: ChangedSince })
      .value;
  const create = (name: string) => apply('create_topic', { name, partitions: 2, replicationFactor: 1 });
  const commit = (groupId: string, topic: string) =>
    apply('commit_offsets', { groupId, offsets: [{ topic, partition: 1, offset: 7 }] });
  apply('register_broker', { id: 1, addr: '127.0.0.1:9092' });
  for (const name of ['orders', 'bills']) create(name);
  for (const groupId of ['shop', 'audit']) commit(groupId, 'bills');
  return { apply, ask, create, commit, restore: () => publisher.restored(metadata.index) };
}

test('it names only what has changed, and the rest stays the same object', () => {
  const { apply, ask, create, commit } = start();
  const first = applyChanges(NOTHING_KNOWN, ask(NOTHING_KNOWN));
  assert.equal([[...first.topics.keys()], first.groups.size, first.brokers.length], [['bills', 'orders'], 2, 1]);
  assert.equal([ask(first).topics, ask(first).groups, ask(first).brokers], [[], [], null]);
  apply('delete_topic', { name: 'orders' });
  create('new');
  commit('shop', 'new');
  const changed = ask(first);
  assert.equal([changed.topics.map(([name]) => name), changed.groups.map(([id]) => id)], [['orders', 'new'], ['shop']]);
  const second = applyChanges(first, changed);
  assert.equal([...second.topics.keys()], ['bills', 'new']);
  assert.is(second.topics.get('bills'), first.topics.get('bills'));
  assert.is(second.groups.get('audit'), first.groups.get('audit'));
  assert.is(second.groups.get('shop')?.offsets.get('new:1')?.offset, 7);
  assert.is(second.othersChangedAt, first.othersChangedAt);
});

test('it has all that exists once the changes are no longer kept', () => {
  const { apply, ask, restore } = start();
  const first = applyChanges(NOTHING_KNOWN, ask(NOTHING_KNOWN));
  apply('delete_topic', { name: 'orders' });
  apply('delete_group', { groupId: 'shop' });
  restore();
  const second = applyChanges(first, ask(first));
  assert.equal([[...second.topics.keys()], [...second.groups.keys()]], [['bills'], ['audit']]);
  assert.ok(second.othersChangedAt > first.index);
});

test('the first settings of a topic outlast changes and readings, but not the topic', () => {
  const { apply, ask, create } = start();
  let known = NOTHING_KNOWN;
  const alterAndRead = (retentionMs: number) => {
    apply('update_topic', { name: 'orders', config: { retentionMs } });
    known = applyChanges(known, ask(known));
    return known.topics.get('orders')?.firstConfig.retentionMs;
  };
  assert.equal([alterAndRead(1), alterAndRead(2)], [604_800_000, 604_800_000]);
  apply('delete_topic', { name: 'orders' });
  apply('create_topic', { name: 'orders', partitions: 1, replicationFactor: 1, config: { retentionMs: 5 } });
  create('other');
  assert.is(alterAndRead(3), 5);
});

test.run();
