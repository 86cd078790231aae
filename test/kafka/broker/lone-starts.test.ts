/** The advice about a group that an eager broker has begun with one member, on a clock that the test moves. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LoneStarts } from '../../../src/kafka/broker/clients/lone-starts.ts';
import type { Request } from '../../../src/kafka/protocol/frames.ts';
import { joinGroup, leaveGroup } from '../../support/kafka/kafka-client.ts';
import { BrokerNetwork } from './broker-network.ts';

const test = suite('lone starts');

function requestOf(api: Request['api']): Request {
  const header = { apiKey: api.key, version: 5, correlationId: 0, clientId: 'shop' };
  return { api, header, message: { groupId: 'g', memberId: '' } };
}

function connectionOf(id: string) {
  const listenerInfo = { listener: 'MAIN', localHost: 'broker' };
  return { id, host: 'client', listenerInfo, session: null, isClosed: false, close: () => undefined };
}

/** The rules of the findings after a second member has joined. */
function findingsOf({ laterMs = 100, initialRebalanceDelayMs = 0, hasLeft = false, isClosed = false }): string[] {
  const network = new BrokerNetwork(1);
  const broker = network.broker(1);
  Object.assign(broker.options, { initialRebalanceDelayMs });
  const starts = new LoneStarts(broker);
  const first = connectionOf('first');
  starts.responded(requestOf(joinGroup), { generationId: 1, members: [{}] }, first);
  if (hasLeft) starts.received(requestOf(leaveGroup), first);
  first.isClosed = isClosed;
  network.now += laterMs;
  starts.received(requestOf(joinGroup), connectionOf('second'));
  return broker.findings.list().map(({ rule }) => rule);
}

test('a second member for which Kafka would have waited is a finding', () => {
  assert.equal(findingsOf({ laterMs: 2_999 }), ['lone-start']);
});

test('a later member, a successor and a delay that the user has set are none', () => {
  for (const given of [{ laterMs: 3_000 }, { hasLeft: true }, { isClosed: true }, { initialRebalanceDelayMs: 50 }])
    assert.equal(findingsOf(given), [], JSON.stringify(given));
});

test.run();
