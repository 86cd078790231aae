/** When the fetches of an eager broker end, on a clock that the test moves. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { ServedConnection } from '../../../../src/kafka/broker/connection/served-connection.ts';
import type { Request } from '../../../../src/kafka/protocol/frames.ts';
import { textToBytes } from '../../../../src/metadata/groups/bytes-as-text.ts';
import { writeAssignment, writeSubscription } from '../../../../src/metadata/groups/consumer-data.ts';
import { topicIdOf } from '../../../../src/metadata/topic-id.ts';
import {
  apiVersions,
  batchOf,
  consumerGroupHeartbeat,
  fetch,
  joinGroup,
  leaveGroup,
  NO_UUID,
  syncGroup,
  writeRequest,
} from '../../../support/kafka/kafka-client.ts';
import { BrokerNetwork } from '../broker-network.ts';
import { servingOf, transportOf } from './fake-socket.ts';

const test = suite('eager waits');
const MAX_WAIT_MS = 5_000;
const OTHER = writeRequest(apiVersions, 0, {});

function fetchOf({ minBytes = 1, maxWaitMs = MAX_WAIT_MS, fetchOffset = 0, sessionId = 0, sessionEpoch = -1 } = {}) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000 }];
  const topics = [{ topic: 't', topicId: NO_UUID, partitions }];
  return writeRequest(fetch, 12, { maxWaitMs, minBytes, sessionId, sessionEpoch, topics, forgottenTopicsData: [] });
}

function start(eager = true) {
  const network = new BrokerNetwork(2);
  network.createTopic('t', 1);
  network.settle();
  const id = network.leaderOf('t');
  Object.assign(network.broker(id).options, { eager });
  return { network, id, eager };
}

type Started = ReturnType<typeof start>;

/** The other broker coordinates the group. */
function join(
  { network, id }: Started,
  {
    groupId = 'g',
    clientId = null as string | null,
    partition = 0,
    sessionTimeoutMs = 30_000,
    rebalanceTimeoutMs = 60_000,
  } = {},
) {
  const { waits } = network.broker(3 - id);
  const listenerInfo = { listener: 'MAIN', localHost: 'broker' };
  const connection = {
    id: groupId,
    host: 'client',
    listenerInfo,
    session: null,
    isClosed: false,
    close: () => undefined,
  };
  const deliver = (): void => {
    while (network.step(id));
  };
  const respond = (api: Request['api'], response: object): void => {
    const header = { apiKey: api.key, version: 3, correlationId: 0, clientId };
    waits.responded({ api, header, message: { groupId, sessionTimeoutMs, rebalanceTimeoutMs } }, response, connection);
    deliver();
  };
  const disconnect = (): void => {
    waits.closed(connection);
    deliver();
  };
  respond(joinGroup, {});
  respond(syncGroup, { assignment: textToBytes(writeAssignment({ t: [partition] }, writeSubscription(['t']))) });
  return { respond, disconnect };
}

function connectMember(eager = true) {
  const started = start(eager);
  join(started);
  return connect(started);
}

function connect({ network, id, eager }: Started) {
  const broker = network.broker(id);
  let isClosed = false;
  let responses = 0;
  const serving = servingOf(broker, eager ? [broker.waits] : [], (error) => assert.unreachable(String(error)));
  const later: (() => void)[] = [];
  const transport = transportOf((event) => (responses += Number(event === 'sent')));
  const connection = new ServedConnection(
    serving,
    { ...transport, isClosed: () => isClosed, later: (_, work) => later.push(work) },
    null,
  );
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
  const close = (): void => void (isClosed = true);
  return { network, id, close, turn, send, wait, waitOf };
}

test('the wait grows while no message comes, up to half a second, and a message makes it short again', () => {
  const { network, id, waitOf } = connectMember();
  const waits = Array.from({ length: 14 }, () => waitOf());
  assert.equal(waits, [10, 10, 10, 15, 23, 34, 51, 77, 115, 173, 259, 389, 500, 500]);
  assert.is(waitOf(fetchOf({ maxWaitMs: 30 })), 30);
  network.produce(id, 't', batchOf(['message']), () => undefined);
  assert.equal([waitOf(), waitOf(fetchOf({ fetchOffset: 1 }))], [0, 10]);
});

test('another request ends a fetch, whether it comes later or with it', () => {
  const { send } = connectMember();
  assert.equal([send(fetchOf()), send(OTHER), send(fetchOf(), OTHER), send(fetchOf()), send(OTHER)], [0, 2, 2, 0, 2]);
});

test('a request that Kafka would keep waiting for more than a second is advice', () => {
  const { network, id, send, wait } = connectMember();
  const { options, findings } = network.broker(id);
  const rules = (): string[] => findings.list().map(({ rule }) => rule);
  send(fetchOf(), OTHER);
  Object.assign(options, { advice: true });
  send(fetchOf({ maxWaitMs: 1_000 }), OTHER);
  send(fetchOf(), fetchOf());
  wait();
  assert.equal(rules(), []);
  send(fetchOf(), OTHER);
  assert.equal(rules(), ['request-behind-fetch']);
});

test('a fetch ends the one before it, but two that take turns do not spin', () => {
  const { send, wait } = connectMember();
  assert.equal([send(fetchOf()), send(fetchOf()), send(fetchOf())], [0, 1, 0]);
  assert.equal([wait(), send(fetchOf()), send(fetchOf())], [10, 1, 0]);
});

test('a client that leaves its group at another broker ends the fetches with its id', () => {
  const started = start();
  const member = join(started);
  const other = join(started, { groupId: 'other', clientId: 'another' });
  const inside = connect(started);
  const outside = connect(started);
  const leave = ({ respond }: typeof member, errorCode: number): number => {
    respond(leaveGroup, { errorCode });
    return inside.turn();
  };
  assert.equal([inside.send(fetchOf()), outside.send(fetchOf())], [0, 0]);
  assert.equal([leave(other, 0), leave(member, 30), leave(member, 0), outside.turn()], [0, 0, 1, 0]);
});

test('a fetch outside a group waits in full, also after messages and with a request behind it', () => {
  const { network, id, send, wait, waitOf } = connect(start());
  assert.equal([waitOf(), waitOf(fetchOf({ maxWaitMs: 300 }))], [MAX_WAIT_MS, 300]);
  network.produce(id, 't', batchOf(['message']), () => undefined);
  assert.equal([waitOf(), send(fetchOf({ fetchOffset: 1 }), OTHER), wait()], [0, 0, MAX_WAIT_MS]);
});

test('outside a group, only a short fetch that continues a session ends early', () => {
  const { network, id, waitOf } = connect(start());
  const { fetchSessions } = network.broker(id);
  const open = fetchSessions.open.bind(fetchSessions);
  let sessionId = 0;
  fetchSessions.open = (...given) => {
    const session = open(...given);
    sessionId = must(session, 'a session').id;
    return session;
  };
  const waits = [500, 500, 501].map((maxWaitMs, sessionEpoch) =>
    waitOf(fetchOf({ maxWaitMs, sessionId, sessionEpoch })),
  );
  assert.equal(waits, [500, 10, 501]);
});

test('a member has one connection for a partition, however many have its client id', () => {
  const started = start();
  const early = connect(started);
  assert.is(early.waitOf(), MAX_WAIT_MS);
  join(started);
  const first = connect(started);
  const second = connect(started);
  assert.equal([early.waitOf(), first.waitOf(), second.waitOf()], [MAX_WAIT_MS, 10, MAX_WAIT_MS]);
  first.close();
  assert.equal([second.waitOf(), connect(started).waitOf()], [MAX_WAIT_MS, 10]);
  join(started, { groupId: 'other' });
  assert.is(connect(started).waitOf(), 10);
});

test('a member with another client id or partition, or one that is gone, makes no fetch short', () => {
  const started = start();
  join(started, { groupId: 'named', clientId: 'another' });
  join(started, { groupId: 'elsewhere', partition: 1 });
  join(started, { groupId: 'left' }).respond(leaveGroup, {});
  join(started, { groupId: 'crashed' }).disconnect();
  assert.is(connect(started).waitOf(), MAX_WAIT_MS);
});

test('an assignment of the consumer protocol counts too', () => {
  const started = start();
  const topicId = topicIdOf(must(started.network.broker(started.id).image.findTopic('t'), 'the topic').info);
  const assignment = { topicPartitions: [{ topicId, partitions: [0] }] };
  join(started, { partition: 1 }).respond(consumerGroupHeartbeat, { memberEpoch: 1, assignment });
  assert.is(connect(started).waitOf(), 10);
});

test('a fetch that could cost a member its place in the group waits in full', () => {
  for (const timeout of ['sessionTimeoutMs', 'rebalanceTimeoutMs']) {
    const started = start();
    join(started, { [timeout]: 6_000 });
    const { waitOf } = connect(started);
    assert.equal([waitOf(fetchOf({ maxWaitMs: 3_000 })), waitOf(fetchOf({ maxWaitMs: 3_001 }))], [10, 3_001]);
  }
});

test('a fetch for more than one byte waits in full, as every fetch does at a broker that is not eager', () => {
  for (const [eager, minBytes] of [
    [true, 2],
    [false, 1],
  ] as const) {
    const { send, wait } = connectMember(eager);
    assert.equal([send(fetchOf({ minBytes })), send(OTHER), wait()], [0, 0, MAX_WAIT_MS]);
  }
});

test.run();
