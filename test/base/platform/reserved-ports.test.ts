/** While a broker is down, the system must not give its port to another process. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf } from '../../../src/base/errors/system-errors.js';
import { onLinux } from '../../../src/base/platform/system.js';
import { parseAddress } from '../../../src/kafka/broker/endpoints.js';
import { withCluster } from '../../support/clusters.js';
import { eventually } from '../../support/deadline.js';
import { ask, metadata } from '../../support/kafka/kafka-client.js';
import { findFreePorts } from '../../../bench/peers/free-ports.js';

const test = suite('reserved ports');
const testOnLinux = onLinux ? test : (name: string) => test.skip(name);

/** Linux picks no port that a socket is bound to. The state 01 is ESTABLISHED, which does not expire. */
function isReserved(port: number): boolean {
  const address = `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return readFileSync('/proc/net/tcp', 'utf8').includes(`${address} ${address} 01 `);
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

test.run();
