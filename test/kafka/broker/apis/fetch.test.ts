/** What the comparison cannot see of Fetch: the cost and the bounds of sessions, faults, and brokers without strict. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { FetchSessions, wantedIn } from '../../../../src/kafka/broker/fetch-sessions.ts';
import type { RequestOf, ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { NO_UUID } from '../../../../src/kafka/protocol/fields.ts';
import { readRequest, writeRequest } from '../../../../src/kafka/protocol/frames.ts';
import { batchOf } from '../../../../src/kafka/protocol/records.ts';
import { fetch } from '../../../../src/kafka/protocol/schemas/records.ts';
import { APIS } from '../../../../src/kafka/broker/apis/handlers.ts';
import { BrokerNetwork } from '../broker-network.ts';
import { createDisturbing } from '../disturbing.ts';

const test = suite('fetch');
const TOPICS = ['a', 'b', 'c'];

/** `offsets`: by topic. */
function requestOf(offsets: Readonly<Record<string, number>>, fields: object = {}, partitionMaxBytes = 1_000) {
  const topics = Object.entries(offsets).map(([topic, fetchOffset]) => ({
    topic,
    topicId: NO_UUID,
    partitions: [{ partition: 0, fetchOffset, partitionMaxBytes }],
  }));
  const message = { maxWaitMs: 0, minBytes: 1, topics, forgottenTopicsData: [], ...fields };
  return readRequest(Buffer.concat(writeRequest(fetch, 12, message)).subarray(4), APIS);
}

function createScenario() {
  const network = new BrokerNetwork(1);
  for (const name of TOPICS) network.createTopic(name, 1);
  network.settle();
  const broker = network.broker(1);
  const clients = createDisturbing(broker);
  const responses: ResponseOf<typeof fetch>[] = [];
  const send = (request: ReturnType<typeof requestOf>): ResponseOf<typeof fetch> | undefined => {
    clients.send(request, (response) => responses.push(response as ResponseOf<typeof fetch>));
    return responses.pop();
  };
  const write = (topic: string): void => network.produce(1, topic, batchOf(['message']), () => undefined);
  const sessionId = must(send(requestOf({ a: 0, b: 0, c: 0 }, { sessionEpoch: 0 }))?.sessionId, 'a session');
  return { broker, controlled: network.controlled(1), clients, responses, send, write, sessionId };
}

function topicsIn(response: ResponseOf<typeof fetch> | undefined): string[] {
  return response?.responses.map(({ topic }) => topic) ?? [];
}

test('a fetch in a session looks only at partitions that have changed, and a write ends its wait', () => {
  const { broker, responses, send, write, sessionId } = createScenario();
  const looked = new Set<string>();
  const replicaOf = broker.replicaOf.bind(broker);
  broker.replicaOf = (topic, partition) => {
    looked.add(topic.name);
    return replicaOf(topic, partition);
  };
  assert.is(send(requestOf({}, { sessionId, sessionEpoch: 1, maxWaitMs: 500 })), undefined);
  write('b');
  assert.equal(topicsIn(responses.pop()), ['b']);
  assert.equal(topicsIn(send(requestOf({ b: 1 }, { sessionId, sessionEpoch: 2 }))), []);
  assert.equal([...looked], ['b']);
});

test('a fault reaches a partition that only the session names, and ends the session', async () => {
  const { clients, send, sessionId } = createScenario();
  await clients.disturb({ api: 'Fetch', topic: 'b', error: 6 });
  const response = must(send(requestOf({}, { sessionId, sessionEpoch: 1 })), 'a response');
  const errors = response.responses.map(({ topic, partitions }) => `${topic} ${partitions[0]?.errorCode ?? ''}`);
  assert.equal([response.sessionId, errors], [0, ['a 0', 'c 0', 'b 6']]);
});

test('a consumer counts as positioned in all partitions of its session, and a reset ends the session', async () => {
  const { controlled, send, sessionId } = createScenario();
  const connection = { id: 'only', host: '', listenerInfo: { listener: 'MAIN' }, session: null, isClosed: false };
  controlled.connections.opened(connection);
  const request = requestOf({}, { sessionId, sessionEpoch: 1 });
  controlled.connections.received(request, connection);
  assert.is(controlled.activity(false).connections[0]?.lastFetch?.partitions.length, TOPICS.length);
  await controlled.completeReset(0);
  assert.is(send(request)?.errorCode, ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
});

test('sessions are bounded, and only one that was unused for two minutes makes room', () => {
  const sessions = new FetchSessions('seed');
  const wantedOf = (topic: string) => wantedIn(requestOf({ [topic]: 0 }).message as RequestOf<typeof fetch>);
  const wanted = wantedOf('a');
  assert.is(sessions.open(wantedOf('x'.repeat(250)), false, 0), null);
  assert.is(sessions.open(Array.from({ length: 100_001 }, () => wanted).flat(), false, 0), null);
  const opened = Array.from({ length: 1_000 }, () => must(sessions.open(wanted, false, 0), 'a session'));
  assert.is(sessions.open(wanted, false, 120_000), null);
  assert.ok(sessions.open(wanted, false, 120_001));
  assert.equal(
    opened.flatMap(({ id }, index) => (sessions.find(id) === undefined ? [index] : [])),
    [0],
  );
});

test('without strict, a response has only whole batches, and a negative limit is a finding', () => {
  const { broker, send, write } = createScenario();
  for (const topic of ['a', 'a']) write(topic);
  const { length } = batchOf(['message']);
  for (const limit of [length + 10, -1]) {
    const response = send(requestOf({ a: 0 }, { minBytes: Math.max(1, limit), maxWaitMs: 500 }, limit));
    assert.is(response?.responses[0]?.partitions[0]?.records?.length, length);
  }
  assert.equal(
    broker.findings.list().map(({ rule }) => rule),
    ['negative-fetch-size'],
  );
});

test.run();
