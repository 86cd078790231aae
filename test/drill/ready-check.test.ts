/** The forms of `--ready`, and what counts as an answer. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseReady, readyCheckOf } from '../../src/cli/run/ready-check.ts';

const test = suite('the readiness check of a service');

const ask = (typed: string): Promise<string | null> => readyCheckOf(typed, '1').ask(new AbortController().signal);

/** Answers with the status that the path names. */
async function serve(host: string): Promise<{ server: Server; port: number }> {
  const server = createServer(({ url = '' }, response) => response.writeHead(Number(url.slice(1))).end());
  await once(server.listen(0, host), 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

test('it is a port, HOST:PORT or a URL, and its name has no password', () => {
  const typed = ['8080', ':808{job}', '[::1]:80', '8080/health', 'https://ann:secret@localhost/up?token=secret'];
  assert.equal(
    typed.map((text) => readyCheckOf(parseReady(text), '2').name),
    ['localhost:8080', 'localhost:8082', '[::1]:80', 'http://localhost:8080/health', 'https://localhost/up'],
  );
  for (const text of ['', '0', '70000', 'localhost', 'localhost:x', 'ftp://localhost:21', 'http://8080'])
    assert.throws(() => parseReady(text), /must be a port, HOST:PORT or a URL/, text);
});

test('localhost is either family, and a URL must not give an error', async () => {
  const addresses = Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address));
  for (const host of ['127.0.0.1', '::1'].filter((each) => addresses.includes(each))) {
    const { server, port } = await serve(host);
    const urls = [200, 302, 503].map((status) => `http://localhost:${port}/${status}`);
    const answers = await Promise.all([`${port}`, ...urls].map(ask));
    await once(server.close(), 'close');
    assert.equal(answers, [null, null, null, 'it responded with 503']);
  }
});

test.run();
