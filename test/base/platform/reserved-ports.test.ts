/** While a broker is down, the system must not give its port to another process. */
import { EventEmitter, once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { MessagePort } from 'node:worker_threads';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf } from '../../../src/base/errors/system-errors.ts';
import { ReservedPorts } from '../../../src/base/platform/reserved-ports.ts';
import { onLinux } from '../../../src/base/platform/system.ts';
import { RegistryHost } from '../../../src/cluster/kafka/hosts/registry-host.ts';
import { parseAddress } from '../../../src/kafka/broker/endpoints.ts';
import { withCluster } from '../../support/clusters.ts';
import { eventually } from '../../support/deadline.ts';
import { ask, metadata } from '../../support/kafka/kafka-client.ts';
import { findFreePorts } from '../../../bench/peers/free-ports.ts';

const test = suite('reserved ports');
const testOnLinux = onLinux ? test : (name: string) => test.skip(name);
const hasIpv6 = Object.values(networkInterfaces()).some((all = []) => all.some(({ address }) => address === '::1'));
const testWithIpv6 = hasIpv6 ? testOnLinux : (name: string) => test.skip(name);

/** Linux picks no port that a socket is bound to. The state 01 is ESTABLISHED, which does not expire. */
function isReserved(port: number, table: 'tcp' | 'tcp6' = 'tcp'): boolean {
  const loopback = table === 'tcp' ? '0100007F' : '01000000'.padStart(32, '0');
  const address = `${loopback}:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return readFileSync(`/proc/net/${table}`, 'utf8').includes(`${address} ${address} 01 `);
}

for (const [end, reuseThreads] of [
  ['kill', false],
  ['stop', true],
] as const)
  testOnLinux(`after ${end}(), a broker keeps its port and refuses connections, until the cluster stops`, async () => {
    const released = await withCluster(end, { nodes: 1, brokers: 1, reuseThreads }, async (cluster) => {
      const broker = cluster.broker(1);
      const { host, port } = parseAddress(broker.address);
      for (let round = 1; round <= 2; round += 1) {
        await broker[end]();
        await eventually(() => isReserved(port), `the reservation of round ${round}`);
        assert.is(await once(connect(port, host), 'connect').catch(codeOf), 'ECONNREFUSED');
        await broker.restart();
        assert.is((await ask(`${host}:${port}`, metadata, { topics: [] })).brokers.length, 1);
      }
      return port;
    });
    assert.not.ok(isReserved(released));
  });

testOnLinux('a port that the user has named is not reserved, nor any when the cluster stops', async () => {
  const [named = 0] = await findFreePorts(1);
  const options = { nodes: 1, brokers: { count: 3, ports: [named, 0, 0] } };
  const running = await withCluster('named', options, async (cluster) => {
    const portOf = (id: number): number => parseAddress(cluster.broker(id).address).port;
    await cluster.broker(1).kill();
    await cluster.broker(2).kill();
    await eventually(() => isReserved(portOf(2)), 'the reservation of the free port');
    assert.not.ok(isReserved(named));
    return portOf(3);
  });
  assert.not.ok(isReserved(running));
});

testWithIpv6('a port is reserved at ::1 too, since a restart needs both families', async () => {
  const [port = 0] = await findFreePorts(1);
  const ports = new ReservedPorts();
  try {
    ports.reserve('127.0.0.1', port);
    await eventually(() => isReserved(port) && isReserved(port, 'tcp6'), 'the reservations of both families');
  } finally {
    ports.close();
  }
});

test('a schema registry whose thread has ended keeps a free port, but not a named one', async () => {
  for (const [port, expected] of [
    [0, ['127.0.0.1 8081']],
    [8081, []],
  ] as const) {
    const reserved: string[] = [];
    const thread = new EventEmitter();
    const ended = once(thread, 'exit');
    const actor = { ended, open: () => Promise.resolve(null), listen: () => Promise.resolve(8081) };
    const registry = new RegistryHost(
      { spawn: () => actor, hold: (held: MessagePort) => held.close() } as never,
      { brokers: { settings: {} } } as never,
      { reserve: (host: string, bound: number) => reserved.push(`${host} ${bound}`) } as never,
      { attachRegistry: () => undefined, getPartition: () => Promise.resolve(undefined) } as never,
    );
    await registry.spawn({ host: '127.0.0.1', port, schemas: undefined, validateNewSchemas: false })();
    assert.equal(reserved, []);
    thread.emit('exit');
    await ended;
    assert.equal(reserved, expected);
  }
});

test.run();
