/** What the callers of a stopping service get. The test responds to their calls itself, on Node's own server. */
import { on, once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Drain } from '../../../src/service/http/drain.ts';
import { serviceLimits } from '../../../src/service/limits.ts';

const test = suite('drain');

/** A server with one connection. */
async function open(drain = new Drain()) {
  const server = createServer();
  const requests = on(server, 'request');
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  let received = '';
  client.on('data', (bytes) => (received += String(bytes))).on('error', () => undefined);
  const receive = async (): Promise<ServerResponse> => {
    client.write('POST /v1/calls/pay HTTP/1.1\r\nHost: localhost\r\n\r\n');
    return ((await requests.next()).value as [unknown, ServerResponse])[1];
  };
  return {
    drain,
    receive,
    async call(): Promise<ServerResponse> {
      const outgoing = await receive();
      drain.track(outgoing);
      return outgoing;
    },
    async hangUp({ req }: ServerResponse): Promise<void> {
      client.destroy();
      await once(req.socket, 'close');
    },
    /** All that the client has got when the server closes the connection. */
    responses: new Promise<string>((resolve) => client.once('close', () => resolve(received))),
    [Symbol.dispose](): void {
      client.destroy();
      server.close();
    },
  };
}

/** Begins the stop, and returns a function that says whether it is over. */
function stop(drain: Drain): () => Promise<boolean> {
  const finished = drain.finishCalls({ ...serviceLimits, lastCallsMs: 60_000 }).then(() => true);
  return () => Promise.race([finished, new Promise<false>((resolve) => setImmediate(resolve, false))]);
}

const respond = (outgoing: ServerResponse, text = 'paid'): Promise<unknown> => once(outgoing.end(text), 'finish');
const countTimers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;

test('a stop waits for the call of every connection, and tells each caller to reconnect', async () => {
  using one = await open();
  using other = await open(one.drain);
  const calls = [await one.call(), await other.call()];
  const isOver = stop(one.drain);
  for (const call of calls) {
    assert.not.ok(await isOver());
    await respond(call);
  }
  assert.ok(await isOver());
  assert.match(await one.responses, /^HTTP\/1.1 200.*Connection: close.*paid$/s);
});

test('a pipelined call is awaited after the one before it has its response', async () => {
  using connection = await open();
  const first = await connection.call();
  const second = await connection.call();
  await respond(first, 'first');
  const isOver = stop(connection.drain);
  assert.not.ok(await isOver());
  await respond(second, 'second');
  assert.match(await connection.responses, /first.*second$/s);
});

test('a response that has begun may end', async () => {
  using connection = await open();
  const call = await connection.call();
  call.write('pa');
  const isOver = stop(connection.drain);
  assert.not.ok(await isOver());
  await respond(call, 'id');
  assert.ok(await isOver());
});

test('the response to a call that outlasts the stop says that it may have taken effect', async () => {
  using connection = await open();
  await connection.call();
  await connection.drain.finishCalls({ ...serviceLimits, lastCallsMs: 1 });
  assert.match(await connection.responses, /"code":"OutcomeUnknown".*"cause":"Stopped"/);
});

test('answered calls do not delay a stop, and leave neither listeners nor a timer', async () => {
  using connection = await open();
  const listeners = new Set<number>();
  for (let count = 0; count < 3; count += 1) {
    const call = await connection.call();
    await respond(call);
    listeners.add(call.req.socket.listenerCount('close'));
  }
  assert.is(listeners.size, 1);
  const timers = countTimers();
  assert.ok(await stop(connection.drain)());
  assert.ok(countTimers() <= timers);
});

for (const moment of ['before its call is admitted', 'before the stop', 'during the stop']) {
  test(`a stop does not wait for a caller that hangs up ${moment}`, async () => {
    using connection = await open();
    const call = await connection.receive();
    if (moment === 'before its call is admitted') await connection.hangUp(call);
    connection.drain.track(call);
    if (moment === 'before the stop') await connection.hangUp(call);
    const isOver = stop(connection.drain);
    if (moment === 'during the stop') await connection.hangUp(call);
    assert.ok(await isOver());
  });
}

test.run();
