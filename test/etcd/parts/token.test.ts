/** After a restore, etcd does not refuse a token from before it, but leaves its requests unanswered. */
import { rejects } from 'node:assert/strict';
import { once } from 'node:events';
import http2 from 'node:http2';
import type { AddressInfo } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveAccess } from '../../../src/etcd/connect-options.ts';
import { EtcdClient } from '../../../src/etcd/etcd-client.ts';

const test = suite('tokens of etcd');

test('a client logs in again after a timeout', async () => {
  let logins = 0;
  const server = http2.createServer().on('stream', (stream: http2.ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined).resume();
    if (headers['token'] === '1') return;
    const isLogin = headers[':path']?.endsWith('/Authenticate') === true;
    if (isLogin) logins += 1;
    // The token is field 2 of the response.
    const message = isLogin ? [0x12, 1, ...Buffer.from(String(logins))] : [];
    stream.respond({ ':status': 200, 'grpc-status': '0' });
    stream.end(Uint8Array.of(0, 0, 0, 0, message.length, ...message));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoints = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  const client = await EtcdClient.open(resolveAccess({ endpoints, prefix: '/a', username: 'root', password: 'word' }));
  try {
    await rejects(client.alarms(), { kind: 'unavailable' });
    assert.equal(await client.alarms(), []);
  } finally {
    client.close();
    server.close();
  }
});

test.run();
