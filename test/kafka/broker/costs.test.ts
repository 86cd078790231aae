/** What brokers do for a request, in counts that no machine changes. A higher count shows in the benchmark. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { dispatch } from '../../../src/kafka/broker/connection/dispatch.ts';
import { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
import { makeBatch } from '../../../src/kafka/protocol/records.ts';
import { joinGroup } from '../../../src/kafka/protocol/schemas/groups.ts';
import { fetch } from '../../../src/kafka/protocol/schemas/records.ts';
import { BrokerNetwork } from './broker-network.ts';

const test = suite('costs of brokers');
const MESSAGES = 20;

test('a message with acks=all takes four flat messages between brokers, seven writes and no sync', () => {
  const network = new BrokerNetwork(3);
  network.createTopic('orders', 3);
  const write = (): void => {
    let errorCode = -1;
    network.produce(network.leaderOf('orders'), 'orders', makeBatch('tea'), (error) => (errorCode = error));
    while ([1, 2, 3].some((id) => network.step(id))) continue;
    assert.is(errorCode, 0);
  };
  network.settle();
  write();
  const counts: Record<string, number> = {};
  const count = (name: string): null => ((counts[name] = (counts[name] ?? 0) + 1), null);
  for (const id of [1, 2, 3]) network.disk(id).interfere = ({ operation }) => count(operation);
  network.onPosted = (posted) => void count(Array.isArray(posted) ? 'flat' : 'object');
  for (let number = 0; number < MESSAGES; number += 1) write();
  assert.equal(counts, { flat: 4 * MESSAGES, write: 7 * MESSAGES, read: 2 * MESSAGES });
});

test('a fetch that fills its response with large batches reads the file once', () => {
  const network = new BrokerNetwork(1);
  network.createTopic('orders', 1);
  network.settle();
  const batchOf = (): Uint8Array => makeBatch('tea'.repeat(5_000));
  for (let number = 0; number < MESSAGES; number += 1) network.produce(1, 'orders', batchOf(), () => undefined);
  network.settle();
  let reads = 0;
  network.disk(1).interfere = ({ operation }) => {
    if (operation === 'read') reads += 1;
    return null;
  };
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 3 * batchOf().length + 100 }];
  const topics = [{ topic: 'orders', topicId: NO_UUID, partitions }];
  const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1e6, topics, forgottenTopicsData: [] };
  const { responses } = network.ask(1, fetch, request, { version: 12 });
  assert.is(responses[0]?.partitions[0]?.records?.length, 3 * batchOf().length);
  assert.is(reads, 1);
});

test('without a delay for the first rebalance, a new member joins at once and reads no metadata before', () => {
  const network = new BrokerNetwork(1);
  network.settle();
  const broker = network.broker(1);
  const calls: string[] = [];
  Object.assign(broker.shell, {
    callStore: (method: string) => void calls.push(method),
    callGroups: (method: string) => void calls.push(`groups.${method}`),
  });
  const message = {
    groupId: 'billing',
    memberId: '',
    groupInstanceId: null,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: new Uint8Array(0) }],
  };
  const header = { apiKey: joinGroup.key, version: 3, correlationId: 0, clientId: null };
  dispatch(broker, { header, api: joinGroup, message }, () => undefined);
  assert.equal(calls, ['groups.join']);
});

test.run();
