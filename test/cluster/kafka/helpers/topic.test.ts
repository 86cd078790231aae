/** Messages written and read without a Kafka client, beside those of kafkajs. */
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import type { ClusterError, PartitionInfo, TopicMessage } from '../../../../src/index.ts';
import { codeOf, withCluster, withSharedCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { openTransaction } from '../../../support/kafka/open-transaction.ts';

const test = suite('topics');

const valuesOf = (messages: readonly { value: unknown }[]): unknown[] => messages.map(({ value }) => value);

test('messages are sent, read back, selected and waited for', () =>
  withCluster('send and read', { nodes: 1, brokers: 2 }, async (cluster) => {
    const topic = cluster.topic('orders');
    assert.equal(
      await topic.send(['first', { key: 'a', value: { total: 5 }, headers: { trace: ['1', '2'], by: 'me' } }]),
      [
        { partition: 0, offset: 0 },
        { partition: 0, offset: 1 },
      ],
    );
    const [first, second] = await topic.messages();
    assert.equal([first?.key, first?.value, first?.headers], [null, 'first', {}]);
    assert.equal([second?.key, second?.value], ['a', '{"total":5}']);
    assert.equal(second?.headers, { trace: ['1', '2'], by: 'me' });
    assert.equal(valuesOf(await topic.messages<{ total: number }>({ offset: 1, as: 'json' })), [{ total: 5 }]);

    const waiting = topic.messages({ atLeast: 4 });
    await topic.send([
      { key: 'b', value: null, timestamp: 1_000 },
      { key: 'a', value: Buffer.from('last') },
    ]);
    assert.equal(valuesOf(await waiting), ['first', '{"total":5}', null, 'last']);
    assert.equal(valuesOf(await topic.messages({ key: 'a' })), ['{"total":5}', 'last']);
    assert.equal(valuesOf(await topic.messages({ last: 1 })), ['last']);
    assert.equal(valuesOf(await topic.messages({ limit: 2, offset: 1 })), ['{"total":5}', null]);
    assert.equal(await topic.messages({ time: Date.now() + 60_000 }), []);
  }));

test('keys and headers that are no text keep their bytes, also when they are sent again', () =>
  withSharedCluster('bytes', { nodes: 1, brokers: 1 }, async (cluster) => {
    const topic = cluster.topic('orders');
    const key = Uint8Array.of(0xff, 0xfe, 0);
    const other = Uint8Array.of(0xfd);
    const headers = { constructor: 'x', trace: other, ['__proto__']: ['é', key] };
    await topic.send([
      { key, value: '1', headers },
      { key: other, value: '2' },
      { key: 'é', value: '3', headers: { trace: 'é' } },
    ]);
    const [first, second, third] = (await topic.messages()) as [TopicMessage, TopicMessage, TopicMessage];
    assert.equal([first.key, first.rawKey], ['\ufffd\ufffd\0', key]);
    const shown = { constructor: 'x', trace: '\ufffd', ['__proto__']: ['é', '\ufffd\ufffd\0'] };
    assert.equal(Object.entries(first.headers), Object.entries(shown));
    const raw = { trace: other, ['__proto__']: [Uint8Array.from(Buffer.from('é')), key] };
    assert.equal(Object.entries(first.rawHeaders ?? {}), Object.entries(raw));
    assert.equal([second.key, second.rawKey], ['\ufffd', other]);
    assert.equal(Object.keys(third), ['partition', 'offset', 'timestamp', 'key', 'value', 'headers']);

    await topic.send([first, { ...first, key: 'new', headers: { trace: 'new' } }]);
    const [same, changed] = (await topic.messages({ offset: 3 })) as [TopicMessage, TopicMessage];
    assert.equal({ ...same, offset: 0 }, first);
    assert.equal([changed.key, changed.rawKey], ['new', undefined]);
    assert.equal([changed.headers, changed.rawHeaders], [{ trace: 'new' }, undefined]);
    assert.equal(
      (await topic.messages({ key })).map(({ offset }) => offset),
      [0, 3],
    );
  }));

test('a traced message tells which brokers have it, and when it was committed', () =>
  withSharedCluster('trace', { nodes: 1, brokers: 3 }, async (cluster) => {
    await cluster.store().createTopic('orders', { partitions: 2, replicationFactor: 3 });
    const topic = cluster.topic('orders');
    await topic.send({ value: 'before', partition: 1 });
    const [, { leader, replicas }] = (await cluster.store().listPartitions('orders')) as [PartitionInfo, PartitionInfo];
    const followers = replicas.filter((id) => id !== leader) as [number, number];
    const { copies, ...place } = await topic.trace({ value: 'traced', partition: 1 });
    assert.equal(place, { partition: 1, offset: 1 });
    assert.equal([copies?.leader, copies?.followers.map(({ broker }) => broker)], [leader, followers]);
    const times = must(copies, 'copies').followers.map(({ afterMs }) => must(afterMs, 'a time'));
    assert.ok(times.every((ms) => ms > 0));
    assert.is(copies?.committedAfterMs, Math.max(...times), 'committed once the last follower has it');

    await cluster.broker(followers[0]).kill();
    const second = await topic.trace({ value: 'without one follower', partition: 1 });
    const [missing, other] = second.copies?.followers ?? [];
    assert.equal(missing, { broker: followers[0], inSync: false, afterMs: null });
    assert.is(second.copies?.committedAfterMs, other?.afterMs);
  }));

test('keys choose the same partitions as with kafkajs, and its messages are read with their headers', () =>
  withCluster('like kafkajs', { nodes: 1, brokers: { count: 1, defaultPartitions: 7 } }, async (cluster) => {
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
    const producer = kafka.producer();
    await producer.connect();
    const keys = ['', 'a', 'ab', 'abc', 'abcd', 'Zürich', 'a longer key, with 31 characters'];
    await producer.send({ topic: 'keys', messages: keys.map((key) => ({ key, value: 'x', headers: { from: key } })) });
    await producer.disconnect();
    await cluster.topic('keys').send(keys.map((key) => ({ key, value: 'x', headers: { from: key } })));
    const messages = await cluster.topic('keys').messages();
    assert.is(messages.length, 2 * keys.length);
    for (const key of keys) {
      const same = messages.filter((message) => message.key === key);
      assert.is(new Set(same.map(({ partition }) => partition)).size, 1, key);
      assert.equal(
        same.map(({ headers }) => headers),
        [{ from: key }, { from: key }],
      );
    }
  }));

test('messages of open and aborted transactions are not shown', () =>
  withSharedCluster('transactions', { nodes: 1, brokers: 1 }, async (cluster) => {
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING });
    const producer = kafka.producer({ transactionalId: 'payments', maxInFlightRequests: 1, idempotent: true });
    await producer.connect();
    for (const outcome of ['abort', 'commit', 'open'] as const) {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'payments', messages: [{ value: outcome }] });
      if (outcome !== 'open') await transaction[outcome]();
      else {
        assert.equal(valuesOf(await cluster.topic('payments').messages({ last: 1 })), ['commit']);
        await transaction.abort();
      }
    }
    await producer.disconnect();
    assert.equal(valuesOf(await cluster.topic('payments').messages()), ['commit']);
  }));

test('a message is written once, also while its leader is killed', () =>
  withSharedCluster('killed leader', { nodes: 1, brokers: 3 }, async (cluster) => {
    const topic = cluster.topic('orders');
    await topic.send('0');
    const leader = (await cluster.store().getPartition('orders', 0))?.leader ?? 0;
    const sent = Array.from({ length: 20 }, (_, number) => topic.send(String(number + 1), { timeoutMs: 20_000 }));
    await cluster.broker(leader).kill();
    await Promise.all(sent);
    const values = valuesOf(await topic.messages({ timeoutMs: 20_000 })).map(Number);
    assert.equal(
      values.sort((a, b) => a - b),
      Array.from({ length: 21 }, (_, number) => number),
    );
  }));

test('the cluster needs no password of its own', () => {
  const brokers = {
    count: 1,
    tls: true,
    sasl: { users: { alice: 'secret' } },
    authorization: { superUsers: ['alice'] },
  };
  return withCluster('secured', { nodes: 1, brokers }, async (cluster) => {
    await cluster.topic('orders').send('first');
    assert.equal(valuesOf(await cluster.topic('orders').messages()), ['first']);
  });
});

test('wrong calls say what is wrong', () =>
  withSharedCluster('wrong calls', { nodes: 1, brokers: 1 }, async (cluster) => {
    assert.is(await codeOf(cluster.topic('none').messages()), 'TopicNotFound');
    assert.is(await codeOf(cluster.topic('late').messages({ atLeast: 1, timeoutMs: 50 })), 'Timeout');
    const topic = cluster.topic('orders');
    await topic.send('text');
    const calls: [() => Promise<unknown>, RegExp][] = [
      [() => topic.send({ value: undefined }), /must have a value/],
      [() => topic.send({ val: 'x' } as never), /Unknown message field "val"/],
      [() => topic.send({ key: '', value: 'x', rawKey: { 0: 255 } } as never), /rawKey must be bytes/],
      [() => topic.send({ value: 'x', headers: { a: '' }, rawHeaders: { a: 'x' } } as never), /rawHeaders must be/],
      [() => topic.messages({ key: 5 } as never), /key must be a string or bytes/],
      [() => topic.send({ value: 'x', partition: 1 }), /Partition 1 .* does not exist\. The partition count is 1/],
      [() => topic.send({ value: 'x'.repeat(2_000_000) }), /MESSAGE_TOO_LARGE/],
      [() => topic.messages({ from: 1 } as never), /Unknown option "from"/],
      [() => topic.messages({ as: 'json' }), /offset 0 of partition 0 in topic "orders" is not JSON/],
      [() => topic.messages({ limit: 1, last: 1 }), /either limit or last/],
    ];
    for (const [call, expected] of calls) {
      const error = (await call().catch((reason: unknown) => reason)) as Error & { code?: string };
      assert.is(error.code, 'InvalidArgument');
      assert.match(error.message, expected);
    }
  }));

test('all helpers give one end, and say from which offset an open transaction holds messages back', () =>
  withCluster('held back', { nodes: 1, brokers: 1 }, async (cluster) => {
    const topic = cluster.topic('orders');
    await topic.send('first');
    const transaction = await openTransaction(cluster, 'orders');
    await topic.send('third');
    assert.equal(await topic.offsets(), [{ partition: 0, start: 0, end: 3, lastStable: 1 }]);
    assert.equal(await cluster.countMessages(['orders']), [3]);
    for (const target of [{ to: 'latest' }, { to: 3 }, { time: Date.now() + 60_000 }] as const)
      assert.is((await cluster.resetOffsets('billing', { ...target, topics: ['orders'] }))[0]?.offset, 3);
    const timeout = await topic.messages({ atLeast: 2, timeoutMs: 1_000 }).then(() => '', String);
    assert.match(timeout, 'found 1, and an open transaction holds back the messages of partition 0 from offset 1');
    await transaction.commit();
    await topic.messages({ atLeast: 3 });
    assert.equal(await topic.offsets(), [{ partition: 0, start: 0, end: 4 }]);
  }));

test("a wait names a broker's refusal, also in the cluster's first test and for a broker that was added", () =>
  withCluster('refusal', { nodes: 1, brokers: 1 }, async (cluster) => {
    await cluster.addBroker();
    await cluster.store().createTopic('bills', { partitions: 1, replicationFactor: 1 });
    const producer = new Kafka({ brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING }).producer();
    await producer.connect();
    await producer.send({ topic: 'bills', messages: [{ value: 'x'.repeat(2_000_000) }] }).catch(() => undefined);
    await producer.disconnect();
    const waiting = cluster.topic('bills').messages({ atLeast: 1, timeoutMs: 300 });
    assert.match(await waiting.then(() => '', String), 'MESSAGE_TOO_LARGE');
  }));

test('a send that times out says if the brokers have refused all of its messages', () =>
  withCluster('refused send', { nodes: 1, brokers: 3 }, async (cluster) => {
    const store = cluster.store();
    await store.createTopic('safe', { partitions: 3, replicationFactor: 2, config: { minInsyncReplicas: 2 } });
    const partitions = await store.listPartitions('safe');
    const whole = partitions.findIndex(({ isr }) => !isr.includes(3));
    const short = partitions.findIndex(({ isr }) => isr.includes(3));
    await cluster.broker(3).stop();
    await eventually(async () => (await store.listPartitions('safe')).every(({ isr }) => !isr.includes(3)), 'the ISRs');
    const failureOf = async (...targets: number[]): Promise<unknown> => {
      const messages = targets.map((partition) => ({ value: 'a', partition }));
      const sending = cluster.topic('safe').send(messages, { timeoutMs: 2_500 });
      const { code, details } = (await sending.catch((error: unknown) => error)) as ClusterError;
      return [code, details['reason']];
    };
    assert.equal(await failureOf(short), ['OutcomeUnknown', 'notWritten']);
    assert.equal(await failureOf(whole, short), ['OutcomeUnknown', undefined]);
  }));

test.run();
