/** When the fetches of an eager broker end, on a clock that the test moves. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ServedConnection } from '../../../src/broker/connection/served-connection.js';
import { apiVersions, batchOf, fetch, leaveGroup, NO_UUID, writeRequest } from '../../support/kafka-client.js';
import { BrokerNetwork } from '../broker-network.js';
import { servingOf, transportOf } from './fake-socket.js';

const test = suite('eager waits');
const MAX_WAIT_MS = 5_000;
const OTHER = writeRequest(apiVersions, 0, {});

function fetchOf({ minBytes = 1, maxWaitMs = MAX_WAIT_MS, fetchOffset = 0 } = {}) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000 }];
  const topics = [{ topic: 't', topicId: NO_UUID, partitions }];
  return writeRequest(fetch, 12, { maxWaitMs, minBytes, topics, forgottenTopicsData: [] });
}

function connect(eager = true) {
  const network = new BrokerNetwork(2);
  network.createTopic('t', 1);
  network.settle();
  const id = network.leaderOf('t');
  const broker = network.broker(id);
  Object.assign(broker.options, { eager });
  let responses = 0;
  const serving = servingOf(broker, eager ? [broker.waits] : [], (error) => assert.unreachable(String(error)));
  const later: (() => void)[] = [];
  const transport = transportOf((event) => (responses += Number(event === 'sent')));
  const connection = new ServedConnection(serving, { ...transport, later: (_, work) => later.push(work) }, null);
  /** Returns the number of new responses. */
  const turn = (): number => {
    do {
      for (const work of later.splice(0)) work();
      broker.flush();
    } while (later.length > 0);
    const count = responses;
    responses = 0;
    return count;
  };
  const send = (...requests: (readonly Uint8Array[])[]): number => {
    connection.onData(Buffer.concat(requests.flat()));
    return turn();
  };
  /** Returns the time until the next response. */
  const wait = (): number => {
    const begunAt = network.now;
    do network.now += 1;
    while (turn() === 0 && network.now - begunAt <= MAX_WAIT_MS);
    return network.now - begunAt;
  };
  const waitOf = (request = fetchOf()): number => (send(request) === 0 ? wait() : 0);
  return { network, id, connection, turn, send, wait, waitOf };
}

test('the wait grows while no message comes, up to half a second, and a message makes it short again', () => {
  const { network, id, waitOf } = connect();
  const waits = Array.from({ length: 14 }, () => waitOf());
  assert.equal(waits, [10, 10, 10, 15, 23, 34, 51, 77, 115, 173, 259, 389, 500, 500]);
  assert.is(waitOf(fetchOf({ maxWaitMs: 30 })), 30);
  network.produce(id, 't', batchOf(['message']), () => undefined);
  assert.equal([waitOf(), waitOf(fetchOf({ fetchOffset: 1 }))], [0, 10]);
});

test('another request ends a fetch, whether it comes later or with it', () => {
  const { send } = connect();
  assert.equal([send(fetchOf()), send(OTHER), send(fetchOf(), OTHER), send(fetchOf()), send(OTHER)], [0, 2, 2, 0, 2]);
});

test('a fetch ends the one before it, but two that take turns do not spin', () => {
  const { send, wait } = connect();
  assert.equal([send(fetchOf()), send(fetchOf()), send(fetchOf())], [0, 1, 0]);
  assert.equal([wait(), send(fetchOf()), send(fetchOf())], [10, 1, 0]);
});

test('a client that leaves its group at another broker ends the fetches with its id', () => {
  const { network, id, connection, send, turn } = connect();
  const leave = (clientId: string | null, errorCode: number): number => {
    const header = { apiKey: leaveGroup.key, version: 5, correlationId: 0, clientId };
    network.broker(3 - id).waits.responded({ api: leaveGroup, header, message: {} }, { errorCode }, connection);
    while (network.step(id));
    return turn();
  };
  assert.equal([send(fetchOf()), leave('another', 0), leave(null, 30), leave(null, 0)], [0, 0, 0, 1]);
});

test('a fetch for more than one byte waits in full, as every fetch does at a broker that is not eager', () => {
  for (const [eager, minBytes] of [
    [true, 2],
    [false, 1],
  ] as const) {
    const { send, wait } = connect(eager);
    assert.equal([send(fetchOf({ minBytes })), send(OTHER), wait()], [0, 0, MAX_WAIT_MS]);
  }
});

test.run();
