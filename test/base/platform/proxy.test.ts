/**
 * Node can take a proxy from the environment. No call to a cluster may go there.
 * @long It starts a cluster in a process of its own.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile } from '../../support/cli/command.ts';
import { runProgram } from '../../support/project/installed-package.ts';

const test = suite('proxies');

test('neither the command nor the service sends a call to the proxy', async () => {
  const seen: unknown[] = [];
  const proxy = createServer(({ url }, response) => {
    seen.push(url);
    response.writeHead(502).end();
  }).on('connect', ({ url }, socket) => {
    seen.push(url);
    socket.destroy();
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const node = process.execPath;
  const variables = ['NODE_USE_ENV_PROXY=1', `HTTP_PROXY=http://127.0.0.1:${(proxy.address() as AddressInfo).port}`];
  const cluster = ['run', '--nodes', '1', '--brokers', '1', '--schema-registry', '--token', 'sesame'];
  const call = [node, mainFile, 'schema', 'list', '--output', 'json'];
  const output = await runProgram('.', 'env', ['-i', ...variables, node, mainFile, ...cluster, '--', ...call]).finally(
    () => proxy.close(),
  );
  assert.equal([JSON.parse(output.stdout), seen], [[], []]);
});

test.run();
