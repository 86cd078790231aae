/** Brokers that replicate, are killed and return, step by step. The simulator does the same at random. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { makeBatch } from '../../../../src/kafka/protocol/records.ts';
import { BrokerNetwork, contentsOf } from '../broker-network.ts';

const test = suite('replication');

test('messages on three replicas are acknowledged once all have them, and are the same on each', () => {
  const network = new BrokerNetwork(3);
  network.createTopic('t', 3);
  network.settle();
  const leader = network.leaderOf('t');
  const answers: unknown[] = [];
  network.produce(leader, 't', makeBatch('one', { count: 3 }), (error, offset) => answers.push([error, offset]));
  assert.equal(answers, [], 'nobody else has it');
  network.settle();
  network.produce(leader, 't', makeBatch('two'), (error, offset) => answers.push([error, offset]));
  network.settle();
  assert.equal(answers, [
    [0, 0],
    [0, 3],
  ]);
  for (const id of [1, 2, 3]) {
    const replica = must(network.replica(id, 't'), 'a replica');
    assert.equal(
      [...contentsOf(replica)],
      [
        [0, 'one'],
        [3, 'two'],
      ],
    );
    assert.is(replica.highWatermark, 4);
  }
});

test('topics that are created later are replicated, even if the earlier ones have no new messages', () => {
  const network = new BrokerNetwork(2);
  const names = ['a', 'b', 'c', 'd'];
  for (const name of names) {
    network.createTopic(name, 2);
    network.settle();
  }
  for (const name of names.reverse()) {
    const leader = network.replica(1, name)?.leadership ? 1 : 2;
    network.produce(leader, name, makeBatch(name), () => undefined);
    network.settle();
    assert.is(network.replica(3 - leader, name)?.log.endOffset, 1, name);
  }
});

test('a topic that is created again begins empty, even within the same millisecond', () => {
  const network = new BrokerNetwork(1);
  network.createTopic('t', 1);
  network.settle();
  network.produce(1, 't', makeBatch('old'), () => undefined);
  const before = must(network.replica(1, 't'), 'a replica');
  network.metadata.accept('delete_topic', { name: 't' });
  network.createTopic('t', 1);
  network.settle();
  assert.equal([...contentsOf(must(network.replica(1, 't'), 'a replica'))], []);
  assert.is(before.leadership, null, 'nobody leads what is gone');
});

test('a new replica begins at the first message kept, even in the middle of a batch', () => {
  const network = new BrokerNetwork(2);
  network.metadata.accept('create_topic', { name: 't', partitions: 1, replicationFactor: 1, assignment: [[1]] });
  network.publish();
  network.settle();
  for (const content of ['one', 'two']) network.produce(1, 't', makeBatch(content, { count: 3 }), () => undefined);
  must(network.replica(1, 't'), 'a replica').log.deleteBefore(1);
  network.metadata.accept('alter_reassignments', { changes: [{ topic: 't', partition: 0, replicas: [2] }] });
  network.publish();
  network.settle();
  const { log, leadership } = must(network.replica(2, 't'), 'a replica');
  assert.equal([leadership === null, log.startOffset, log.endOffset], [false, 1, 6]);
});

test("a deleted topic's logs are deleted too, even on a broker that was down", () => {
  const network = new BrokerNetwork(1);
  network.createTopic('t', 1);
  network.settle();
  network.produce(1, 't', makeBatch('old'), () => undefined);
  assert.is(network.logs(1).length, 1);
  network.kill(1);
  network.metadata.accept('delete_topic', { name: 't' });
  network.start(1);
  network.settle();
  assert.equal(network.logs(1), []);
});

test('a restarted broker leads nothing until its metadata contain its registration', () => {
  const network = new BrokerNetwork(1);
  network.createTopic('t', 1);
  network.settle();
  const { image, imageIndex } = must(network.instances.get(1), 'a life').broker;
  network.kill(1);
  network.start(1);
  must(network.instances.get(1), 'a life').broker.applyImage(image, imageIndex);
  assert.not(network.replica(1, 't')?.leadership, 'as its last life did');
  network.settle();
  assert.ok(network.replica(1, 't')?.leadership);
});

test('a broker that lost its log enters the ISR with the messages that it has now, not with earlier ones', () => {
  const network = new BrokerNetwork(2);
  network.createTopic('t', 2);
  network.settle();
  const leader = network.leaderOf('t');
  const follower = 3 - leader;
  network.produce(leader, 't', makeBatch('a'), () => undefined);
  network.settle();
  network.kill(follower);
  network.wipe(follower);
  network.start(follower);
  // The leader learns that the broker is back before it receives a message from it.
  while (network.step(leader));
  network.now += 1_000;
  while (network.step(leader));
  const isr = (): readonly number[] | undefined =>
    network.metadata.ask('get_partition', { topic: 't', partition: 0 })?.isr;
  assert.equal(isr(), [leader]);
  network.settle();
  assert.is(isr()?.length, 2);
});

test('a restarted broker repeats no question of its earlier life, whose answer may still arrive', () => {
  const network = new BrokerNetwork(1);
  const earlier = network.broker(1).nextCorrelationId();
  network.restartAll();
  assert.is.not(network.broker(1).nextCorrelationId(), earlier);
});

test.run();
