/**
 * Mistakes in the use of `connect()` get one clear error.
 * @long Most tests start a cluster.
 */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';
import { connect, type ClusterError } from '../../src/index.ts';
import { LINES_TYPE, Mark } from '../../src/remote/wire.ts';
import { assertShort } from '../support/short-errors.ts';
import { journal } from '../support/machines/journal-machine.ts';
import { startProxy } from './faulty-proxy.ts';
import { failureOf, withJournal, withStore } from './served.ts';

const test = suite('mistakes with connect()');

async function assertFails(call: Promise<unknown>, code: ClusterError['code'], message: RegExp): Promise<void> {
  const error = await failureOf(call);
  assert.is(error.code, code, error.message);
  assert.match(error.message, message);
  assertShort(error.message);
}

async function withPage(respond: RequestListener, body: (url: string) => Promise<void>): Promise<string> {
  await using server = createServer(respond).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await body(url).finally(() => server.closeAllConnections());
  return url;
}

test('wrong arguments are refused before any request', async () => {
  const url = 'http://127.0.0.1:0';
  const cases: [unknown[], RegExp][] = [
    [[undefined], /takes a URL .* but got undefined/],
    [[[]], /an empty array/],
    [['localhost:7400'], /must begin with http:/],
    [[`${url},${url}`], /name one host/],
    [['http://ann:secret@127.0.0.1:0'], /^(?!.*secret).*as the option token/],
    [[url, 'token'], /must be an object/],
    [[url, { timeout: 5 }], /Unknown option "timeout"/],
    [[url, { timeoutMs: 0 }], /timeoutMs must be/],
    [[url, { token: 'secret\n' }], /^(?!.*secret).*line break/],
    [[url, { tls: { caFile: 'ca.pem' } }], /Unknown tls option "caFile"/],
  ];
  for (const [args, message] of cases) await assertFails(connect(...(args as [string])), 'InvalidArgument', message);
});

test('nothing listens, or nothing responds', async () => {
  const closed = await withPage(
    () => undefined,
    (url) => assertFails(connect(url, { timeoutMs: 200 }), 'Timeout', /has not responded/),
  );
  await assertFails(connect(closed, { timeoutMs: 1_000 }), 'Timeout', /Nothing listens at http:.*conclave up/);
});

test('a page that is not Conclave, and a service of 4.0.0, fail at once', async () => {
  const former =
    (status: number, code: string, message: string): RequestListener =>
    (_, outgoing) =>
      outgoing.writeHead(status, { 'Conclave-Version': '4.0.0' }).end(JSON.stringify({ error: { code, message } }));
  const pages: [RequestListener, RegExp][] = [
    [(_, outgoing) => outgoing.end('<html>Welcome</html>'), /status 200, but not as a service of Conclave/],
    [(_, outgoing) => outgoing.writeHead(404).end('{"error":{"code":"NotFound"}}'), /status 404, but not as/],
    [(_, outgoing) => outgoing.write('endless'.repeat(10_000)), /but not as a service/],
    [({ socket }) => socket.end('SSH-2.0\r\n'), /Check the URL's scheme and port/],
    [former(404, 'NotFound', 'This path does not exist.'), /Upgrade the service/],
    [former(403, 'Forbidden', 'The call token opens only /v1/calls.'), /Upgrade the service/],
    [former(403, 'ReadOnly', 'This service is read-only.'), /Upgrade the service/],
  ];
  for (const [page, message] of pages)
    await withPage(page, (url) => assertFails(connect(url, { timeoutMs: 600_000 }), 'InvalidArgument', message));
});

test('a busy service or proxy is no mistake', async () => {
  const statuses = [429, 408, 503];
  const busy: RequestListener = (_, outgoing) => {
    const status = statuses.shift();
    if (status === undefined) outgoing.writeHead(200, { 'Content-Type': LINES_TYPE }).end(`0${Mark.otherLog}log\n`);
    else outgoing.writeHead(status).end('Retry later');
  };
  await withPage(busy, async (url) => (await connect(url)).close());
  assert.equal(statuses, []);
});

test('a wrong token, scheme or host name fails at once, unless another URL works', () =>
  withJournal({ service: { token: 'right' }, remote: { token: 'right' } }, async ({ url }) => {
    for (const token of [undefined, 'wrong'])
      await assertFails(connect(url, { token }), 'InvalidArgument', /refused the token.*option token/);
    await assertFails(connect(url.replace('http', 'https')), 'InvalidArgument', /scheme and port/);
    await assertFails(connect(`${url}/v1`, { token: 'right' }), 'InvalidArgument', /Check the URL's path/);
    await withPage(
      (_, outgoing) => outgoing.end('Welcome'),
      async (page) => {
        using starting = await startProxy(url);
        starting.choose = () => (starting.batches.length === 1 ? 'dropRequest' : null);
        await using remote = await connect([page, new URL(starting.url)], { token: 'right' });
        assert.is(await remote.client(journal).count(), 0);
      },
    );
  }));

test('another definition, and what only an embedded cluster has', async () => {
  const shop = defineStateMachine({
    name: 'shop',
    state: () => ({}),
    commands: { buy() {} },
    queries: { stock: () => 0 },
  });
  await withJournal({}, async ({ remote }) => {
    const client = remote.client(shop);
    for (const call of [() => client.buy(), () => client.stock(), () => remote.watch(shop).stock().next()])
      await assertFails(call(), 'InvalidArgument', /for the state machine "shop", but "journal" is running/);
    await assertFails(remote.store().listBrokers(), 'InvalidArgument', /runs the state machine "journal"/);
    await assertFails(remote.store().watch()[Symbol.asyncIterator]().next(), 'InvalidArgument', /"journal"/);
    const { stack } = await failureOf(remote.client(journal).keep(() => 1));
    assert.match(String(stack?.split('\n')[1]), 'mistakes.test.ts');
    assert.throws(() => remote.client(journal, { now: 0 } as never), /Unknown option "now"/);
    assert.throws(() => remote.client({} as never), /takes the result of defineStateMachine/);
  });
  await withStore({}, async ({ remote }) => {
    await assertFails(remote.client(shop).buy(), 'InvalidArgument', /but Kafka's metadata is running/);
    const { view } = remote.store() as unknown as { view: () => Promise<unknown> };
    await assertFails(view(), 'InvalidArgument', /use metadata\(\) and watch\(\)/);
  });
});

test.run();
