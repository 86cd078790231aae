/** What one message costs, in counts that no machine changes. A higher count shows in the benchmark. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { makeBatch } from '../../src/kafka/protocol/records.js';
import { BrokerNetwork } from './broker-network.js';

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

test.run();
