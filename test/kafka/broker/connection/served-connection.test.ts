/** When a broker answers a client, lets its writes begin together, and closes its socket. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ConnectionObserver } from '../../../../src/kafka/broker/connection/observer.ts';
import { ServedConnection } from '../../../../src/kafka/broker/connection/served-connection.ts';
import { SaslUsers } from '../../../../src/kafka/broker/security/sasl-users.ts';
import type { GivenLimits } from '../../../../src/kafka/broker/settings/catalog.ts';
import type { Api } from '../../../../src/kafka/protocol/api.ts';
import { NO_UUID, type Draft, type Fields } from '../../../../src/kafka/protocol/fields.ts';
import { writeRequest } from '../../../../src/kafka/protocol/frames.ts';
import { saslAuthenticate, saslHandshake } from '../../../../src/kafka/protocol/schemas/authentication.ts';
import { produce } from '../../../../src/kafka/protocol/schemas/records.ts';
import { encode } from '../../../comparison/scenarios/shared/batches.ts';
import { BrokerNetwork } from '../broker-network.ts';
import { servingOf, transportOf } from './fake-socket.ts';

const test = suite('served connection');

const USERS = new SaslUsers(
  { mechanisms: ['PLAIN'], passwords: new Map([['user', 'pencil']]) },
  { randomBytes: () => Buffer.alloc(16), unixMs: () => 0, findKeys: () => null },
);

function frameOf<Request extends Fields>(api: Api<Request>, version: number, message: Draft<Request>): Buffer {
  return Buffer.concat(writeRequest(api, version, message));
}

function write(acks: number, name = 't'): Buffer {
  const records = encode({ messages: [{ key: 'k', size: 5, time: 0 }], timestamp: 1_000, codec: 0, flaw: null });
  const topicData = [{ name, topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
  return frameOf(produce, 9, { transactionalId: null, acks, timeoutMs: 30_000, topicData });
}

function login(password: string): Buffer[] {
  const authBytes = Buffer.from(`\0user\0${password}`);
  return [frameOf(saslHandshake, 1, { mechanism: 'PLAIN' }), frameOf(saslAuthenticate, 1, { authBytes })];
}

interface Options {
  readonly users?: SaslUsers | null;
  readonly strict?: boolean;
  readonly config?: GivenLimits;
}

function connect({ users = null, strict = false, config = {} }: Options = {}) {
  const network = new BrokerNetwork(2);
  network.createTopic('t', 2);
  network.settle();
  const broker = network.broker(network.leaderOf('t'));
  Object.assign(broker.options, { strict, config });
  const events: string[] = [];
  const note = (event: string): void => void events.push(event);
  const observer: ConnectionObserver = {
    opened: () => note('opened'),
    received: ({ api }) => note(`received ${api.name}`),
    responded: ({ api }) => note(`responded ${api.name}`),
    refused: (_, reason) => note(`refused: ${reason}`),
    closed: () => note('closed'),
  };
  const serving = servingOf(broker, [observer], (error) => note(`exception: ${String(error)}`));
  const idleTimers = new Map<number, () => void>();
  const connection = new ServedConnection(serving, transportOf(note, idleTimers), users);
  return {
    connection,
    serving,
    idleTimers,
    /** Each of these returns the events since the last one. */
    send: (...frames: readonly Buffer[]): string[] => {
      connection.onData(Buffer.concat(frames));
      return events.splice(0);
    },
    pass: (timeMs: number): string[] => {
      network.now += timeMs;
      broker.flush();
      return events.splice(0);
    },
  };
}

test('a write with acks=0 gets no response, and its failure closes the connection', () => {
  const { send } = connect();
  const handled = ['received Produce', 'responded Produce'];
  assert.equal(send(write(1)), ['opened', ...handled, 'sent']);
  assert.equal(send(write(0)), handled);
  const refusal = 'refused: a write with acks=0 failed with UNKNOWN_TOPIC_OR_PARTITION';
  assert.equal(send(write(0, 'unknown'), write(1)), [...handled, refusal, 'ended']);
});

test('waiting writes begin together, unless the broker is strict or records requests', () => {
  const begunBy = ({ send }: ReturnType<typeof connect>): number =>
    send(write(-1), write(-1), write(-1)).filter((event) => event === 'received Produce').length;
  const recording = connect();
  recording.serving.faults.disturb([], true);
  assert.equal([connect(), connect({ strict: true }), recording].map(begunBy), [3, 1, 1]);
});

test('a client that has not logged in after ten seconds is disconnected, and no other', () => {
  const silent = connect({ users: USERS });
  const known = connect({ users: USERS });
  const gone = connect({ users: USERS });
  assert.equal(silent.pass(9_999), ['opened']);
  assert.equal(silent.pass(1), ['refused: the client has not authenticated in time', 'ended']);
  assert.equal(known.send(...login('pencil')).slice(-2), ['responded SaslAuthenticate', 'sent']);
  assert.equal(known.pass(10_000), []);
  gone.connection.onClosed();
  assert.equal(gone.pass(10_000), ['opened', 'closed']);
  assert.equal(connect().pass(10_000), ['opened']);
});

test('a wrong password is refused after a delay, and noise without SASL at once', () => {
  const { send, pass } = connect({ users: USERS });
  assert.match(send(...login('pen')).at(-1) ?? '', 'refused: authentication failed');
  assert.equal([pass(99), pass(1)], [[], ['ended with a response']]);
  assert.is(connect().send(Buffer.from('GET / HTTP/1.1')).at(-1), 'ended');
});

test('idle connections are closed only if a time is given that a timer can wait', () => {
  const timesFor = (idleMs: number): number[] => [
    ...connect({ config: { 'connections.max.idle.ms': idleMs } }).idleTimers.keys(),
  ];
  assert.equal([-1, 0, 5, 2 ** 31 - 1, 2 ** 31].flatMap(timesFor), [5, 2 ** 31 - 1]);
  assert.is(connect().idleTimers.size, 0);
  const { idleTimers, pass } = connect({ config: { 'connections.max.idle.ms': 5 } });
  idleTimers.get(5)?.();
  assert.equal(pass(0), ['opened', 'refused: connections.max.idle.ms has passed', 'ended']);
});

test('the requests that a client has left behind take effect, but not after a reset', () => {
  const { connection, serving, send } = connect();
  serving.resets += 1;
  connection.onClosed();
  assert.equal(send(write(0)), ['opened', 'closed', 'received Produce', 'responded Produce']);
  serving.resets += 1;
  assert.equal(send(write(0)), []);
});

test('an exception closes the connection whose request has caused it', () => {
  const { serving, send } = connect();
  serving.faults.receive = () => {
    throw new Error('broken');
  };
  const closing = ['exception: Error: broken', 'refused: the broker could not handle a request', 'ended'];
  assert.equal(send(write(1)), ['opened', 'received Produce', ...closing]);
});

test.run();
