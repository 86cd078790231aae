/**
 * Free ports on loopback, for programs that must know theirs before they start. They lie below the range from which the
 * system gives ports to outgoing connections, one of which could take such a port while its program is down.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';

const FIRST_PORT = 10_000;
const BLOCKS = 200;
const BLOCK_PORTS = 100;

/**
 * The unused ports of a reserved block. This process listens on the block's first port, so that no other one takes the
 * block.
 */
const reserved: number[] = [];

async function tryPort(port: number, then: 'keep' | 'release'): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1').unref();
  const isFree = await once(server, 'listening').then(Boolean, () => false);
  if (isFree && then === 'release') await once(server.close(), 'close');
  return isFree;
}

async function reserveBlock(): Promise<number[]> {
  for (let block = 0; block < BLOCKS; block += 1) {
    const first = FIRST_PORT + ((process.pid + block) % BLOCKS) * BLOCK_PORTS;
    if (await tryPort(first, 'keep')) return Array.from({ length: BLOCK_PORTS - 1 }, (_, place) => first + 1 + place);
  }
  throw new Error('No free ports were found.');
}

export async function findFreePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = reserved.pop();
    if (port === undefined) reserved.push(...(await reserveBlock()));
    else if (await tryPort(port, 'release')) ports.push(port);
  }
  return ports;
}
