/** A broker's counts of its clients' messages: totals, and a rate that needs no timer. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { findLogEnd } from '../../../src/kafka/broker/apis/list-offsets.ts';
import { Flow } from '../../../src/kafka/broker/traffic.ts';
import { makeBatch } from '../../../src/kafka/protocol/records.ts';
import { BrokerNetwork } from './broker-network.ts';

const test = suite('traffic of a broker');

test('a steady flow has a steady rate, and a burst is forgotten', () => {
  const flow = new Flow();
  for (let now = 0; now <= 60_000; now += 100) flow.add(5, 500, now);
  assert.is(Math.round(flow.messagesPerSecond(60_000)), 51);
  assert.is(Math.round(flow.messagesPerSecond(80_000)), 0);
  assert.equal([flow.messages, flow.bytes], [3_005, 300_500]);
});

test('only the leader counts written messages, once, and knows where the committed ones end', () => {
  const network = new BrokerNetwork(2);
  network.createTopic('t', 2);
  network.settle();
  const leader = network.leaderOf('t');
  const reported = (id: number): unknown[] => {
    const { broker } = must(network.instances.get(id), 'a broker');
    const { messagesIn, bytesIn, messagesOut } = broker.traffic.report(network.now);
    return [broker.partitionsLed, messagesIn, bytesIn, messagesOut, findLogEnd(broker, { topic: 't', partition: 0 })];
  };
  const batch = makeBatch('one', { count: 3, producerId: 7, producerEpoch: 0, baseSequence: 0 });
  for (const given of [batch, Buffer.from(batch)]) network.produce(leader, 't', given, () => undefined);
  assert.is(reported(leader)[4], 0, 'the follower does not have them yet');
  network.settle();
  assert.equal(reported(leader), [1, 3, batch.length, 0, 3]);
  assert.equal(reported(3 - leader), [0, 0, 0, 0, null]);
});

test.run();
