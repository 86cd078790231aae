/** The record of each connection, and its views, on a broker without threads. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ServedConnection } from '../../../src/kafka/broker/connection/served-connection.ts';
import { NOTHING_CLEARED } from '../../../src/kafka/broker/shortcuts/cleared-offsets.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { writeRequest } from '../../../src/kafka/protocol/frames.ts';
import { batchOf } from '../../../src/kafka/protocol/records.ts';
import { offsetCommit } from '../../../src/kafka/protocol/schemas/groups.ts';
import { fetch, produce } from '../../../src/kafka/protocol/schemas/records.ts';
import { BrokerNetwork } from './broker-network.ts';
import { transportOf } from './connection/fake-socket.ts';

const test = suite('the record of connections');

function createScenario() {
  const network = new BrokerNetwork(1);
  network.createTopic('orders', 1);
  network.settle();
  const controlled = network.controlled(1);
  /** All connections have the same client id. */
  const connect = () => {
    let isClosed = false;
    const transport = { ...transportOf(() => undefined), isClosed: () => isClosed };
    const connection = new ServedConnection(controlled.serving, transport, null);
    const send = (chunks: readonly Uint8Array[]): void => {
      connection.onData(Buffer.concat(chunks));
      network.settle();
    };
    return {
      write(values: string[], name = 'orders') {
        const topicData = [{ name, topicId: NO_UUID, partitionData: [{ index: 0, records: batchOf(values) }] }];
        send(writeRequest(produce, 9, { acks: -1, timeoutMs: 1_000, topicData }));
      },
      read(fetchOffset: number) {
        const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 100_000 }];
        const topics = [{ topic: 'orders', topicId: NO_UUID, partitions }];
        send(writeRequest(fetch, 12, { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [] }));
      },
      commit(groupId: string, committedOffset: number) {
        const topics = [{ name: 'orders', topicId: NO_UUID, partitions: [{ partitionIndex: 0, committedOffset }] }];
        const request = { groupId, topics };
        const header = { apiKey: offsetCommit.key, version: 8, correlationId: 0, clientId: null };
        const errorCode = groupId === 'denied' ? 30 : 0;
        const response = { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode }] }] };
        controlled.connections.responded({ api: offsetCommit, header, message: request }, response, connection);
        network.now += 10;
      },
      close() {
        isClosed = true;
        connection.onClosed();
      },
      record: () => controlled.activity(true).connections.find(({ id }) => id === connection.id),
    };
  };
  return { network, controlled, connect };
}

const rangesOf = (spans: readonly { from: number; to: number; count: number }[] = []) =>
  spans.map(({ from, to, count }) => [from, to, count]);

test('connections with one client id stay apart, and the group of a fetch is unknown', () => {
  const { network, controlled, connect } = createScenario();
  const writer = connect();
  const early = connect();
  const late = connect();
  const writtenAt = network.now;
  writer.write(['a', 'b', 'c']);
  early.read(0);
  late.read(2);
  assert.equal(writer.record()?.partitions[0]?.written, [
    { from: 0, to: 3, count: 3, firstAt: writtenAt, lastAt: writtenAt },
  ]);
  assert.equal(rangesOf(writer.record()?.partitions[0]?.delivered), []);
  assert.equal(rangesOf(early.record()?.partitions[0]?.delivered), [[0, 3, 3]]);
  assert.equal(rangesOf(late.record()?.partitions[0]?.delivered), [[2, 3, 1]]);
  assert.is(late.record()?.partitions[0]?.delivered[0]?.groupId, null);
  assert.equal(
    controlled.clients().map(({ writes, reads, connections }) => [writes, reads, connections]),
    [[['orders'], ['orders'], [{ broker: 1, count: 3 }]]],
  );
});

test('a refused write and an empty fetch move nothing', () => {
  const client = createScenario().connect();
  client.write(['a'], 'missing');
  client.read(0);
  assert.equal(client.record()?.partitions, []);
  assert.is(client.record()?.lastWrite?.outcome, 'UNKNOWN_TOPIC_OR_PARTITION');
});

test('only accepted commits count, and a repeated offset is one entry', () => {
  const client = createScenario().connect();
  client.read(0);
  for (const [groupId, offset] of [
    ['billing', 1],
    ['billing', 1],
    ['denied', 5],
    ['billing', 2],
  ] as const)
    client.commit(groupId, offset);
  const commits = client.record()?.partitions[0]?.commits ?? [];
  assert.equal(
    commits.map(({ groupId, offset, firstAt, lastAt }) => [groupId, offset, lastAt - firstAt]),
    [
      ['billing', 1, 10],
      ['billing', 2, 0],
    ],
  );
});

test('old responses are merged, so the record stays small and loses no message', () => {
  const client = createScenario().connect();
  for (let sent = 0; sent < 40; sent += 1) client.write(['a', 'b']);
  const written = rangesOf(client.record()?.partitions[0]?.written);
  assert.equal([written.length, written[0], written.at(-1)], [16, [0, 50, 50], [78, 80, 2]]);
});

test('the record outlasts its connection until a clear, which leaves an open one only its positions', () => {
  const { controlled, connect } = createScenario();
  const writer = connect();
  const reader = connect();
  writer.write(['a']);
  writer.close();
  reader.read(0);
  assert.is(controlled.activity(false).connections.length, 1);
  assert.equal(rangesOf(writer.record()?.partitions[0]?.written), [[0, 1, 1]]);
  controlled.clear(NOTHING_CLEARED);
  assert.is(writer.record(), undefined);
  assert.equal(reader.record()?.partitions, []);
  assert.is(reader.record()?.lastFetch?.positions[0]?.offset, 0);
});

test.run();
