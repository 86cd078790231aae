/** Where brokers, the registry and the HTTP service can be reached, and how they notice another server. */
import { once } from 'node:events';
import { connect, createServer, Server, type AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runBrokers } from '../../../src/cli/up/run-brokers.ts';
import { cannotListen } from '../../../src/kafka/broker/endpoints.ts';
import { listen } from '../../../src/base/platform/listen.ts';
import { startService } from '../../../src/service/service.ts';
import { codeOf } from '../../../src/base/errors/system-errors.ts';
import { withCluster } from '../../support/clusters.ts';
import { ask, metadata } from '../../support/kafka/kafka-client.ts';
import { openPort } from '../../support/kafka/listeners.ts';
import { findFreePorts } from '../../../bench/peers/free-ports.ts';

const test = suite('listening');

const addresses = Object.values(networkInterfaces()).flatMap((all = []) => all);
const testWithIpv6 = addresses.some(({ address }) => address === '::1') ? test : (name: string) => test.skip(name);
const portOf = (address: string): number => Number(address.split(':').at(-1));

async function answers(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

testWithIpv6('brokers, the registry and the service answer at ::1 too, until they stop', async () => {
  const ports = await withCluster('both', { nodes: 1, brokers: 1, schemaRegistry: true }, async (cluster) => {
    const options = { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: '0.1.0' };
    const service = await startService({ engine: 'embedded', handle: cluster }, options);
    const all = [cluster.bootstrapServers[0], cluster.schemaRegistryUrl, service.url].map((url) => portOf(url ?? ''));
    try {
      assert.is((await ask(`[::1]:${all[0]}`, metadata, { topics: [] })).brokers.length, 1);
      assert.equal(await (await fetch(`http://[::1]:${all[1]}/subjects`)).json(), []);
      assert.is((await fetch(`http://[::1]:${all[2]}/v1/health`)).status, 200);
    } finally {
      await service.close();
    }
    return all;
  });
  for (const port of ports) assert.is(await answers('::1', port), false);
});

testWithIpv6('a loopback listener binds only loopback addresses, and 0.0.0.0 both families', async () => {
  for (const [host, expected] of [
    ['127.0.0.1', ['127.0.0.1', '::1']],
    ['localhost', ['127.0.0.1', '::1']],
    ['0.0.0.0', ['0.0.0.0', '::']],
    ['::1', ['::1']],
  ] as const) {
    const bound: string[] = [];
    await withListen(
      (server, wanted) => {
        server.once('listening', () => bound.push((server.address() as AddressInfo).address));
        return wanted;
      },
      async () => (await listen(createServer(), { host, port: 0 })).close(),
    );
    assert.equal(bound, [...expected]);
  }
});

testWithIpv6('a client at ::1 counts as 127.0.0.1 on a loopback listener', () =>
  withCluster('host', { nodes: 1, brokers: 1 }, async (cluster) => {
    await ask(`[::1]:${portOf(cluster.bootstrapServers[0] ?? '')}`, metadata, { topics: [] });
    assert.equal(
      (await cluster.clients()).map(({ host }) => host),
      ['127.0.0.1'],
    );
  }),
);

testWithIpv6('a listener of each family may have the same port, as in Kafka', async () => {
  const [port] = await findFreePorts(1);
  const config = {
    listeners: `FOUR://127.0.0.1:${port},SIX://[::1]:${port}`,
    'listener.security.protocol.map': 'FOUR:PLAINTEXT,SIX:PLAINTEXT',
  };
  await withCluster('families', { nodes: 1, brokers: { config } }, async (cluster) => {
    assert.equal(
      cluster.broker(1).listeners.map(({ address }) => address),
      [`127.0.0.1:${port}`, `[::1]:${port}`],
    );
  });
});

testWithIpv6('a port is in use if another server has it at ::1 alone', async () => {
  const other = await listen(createServer(), { host: '::1', port: 0 });
  const code = await listen(createServer(), { host: '127.0.0.1', port: other.port }).catch(codeOf);
  await other.close();
  assert.is(code, 'EADDRINUSE');
});

test('another server is noticed where the system lets both listen', async () => {
  const other = await openPort();
  const code = await withListen(
    (_, wanted) => ({ ...wanted, port: 0 }),
    () => listen(createServer().unref(), { host: '127.0.0.1', port: other.port }).catch(codeOf),
  );
  other.close();
  assert.is(code, 'EADDRINUSE');
});

test('a machine without IPv6 gets IPv4', async () => {
  const listening = await withListen(
    (_, wanted) => (wanted.host === '::1' ? { ...wanted, host: '2001:db8::1' } : wanted),
    () =>
      listen(
        createServer((socket) => socket.destroy()),
        { host: '127.0.0.1', port: 0 },
      ),
  );
  assert.equal([await answers('127.0.0.1', listening.port), await answers('::1', listening.port)], [true, false]);
  await listening.close();
});

test('a broker moves on from a port that Windows has reserved', async () => {
  const tried: unknown[] = [];
  const addBroker = async ({ port = 0 }) => {
    tried.push(port);
    if (port === 9_092) throw cannotListen('broker 1', { host: '127.0.0.1', port }, 'EACCES');
  };
  await runBrokers({ addBroker } as never, [{ id: 1, addr: '' }], 'byId');
  assert.equal(tried, [9_092, 9_093]);
});

/** Stands in for another system: `change` sees each address that is bound while `body` runs. */
async function withListen<T>(
  change: (server: Server, wanted: { host: string; port: number }) => object,
  body: () => Promise<T>,
): Promise<T> {
  const original = Object.getOwnPropertyDescriptor(Server.prototype, 'listen') as PropertyDescriptor;
  const bind = original.value as (this: Server, place: object) => Server;
  function changed(this: Server, first: number | { host: string; port: number }, host: string): Server {
    return bind.call(this, change(this, typeof first === 'number' ? { port: first, host } : first));
  }
  Object.defineProperty(Server.prototype, 'listen', { ...original, value: changed });
  try {
    return await body();
  } finally {
    Object.defineProperty(Server.prototype, 'listen', original);
  }
}

test.run();
