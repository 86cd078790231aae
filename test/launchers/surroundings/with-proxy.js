// Uses the launcher for Node in a process whose requests go to HTTP_PROXY, as libraries for proxies arrange it.
import assert from 'node:assert/strict';
import http from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { connect } from 'node:net';
import { test } from 'node:test';
import { testCluster } from 'conclave/node-test';

class ProxyAgent extends http.Agent {
  createConnection() {
    return connect(new URL(process.env.HTTP_PROXY).port, '127.0.0.1');
  }
}
const { request } = http;
http.globalAgent = new ProxyAgent();
http.request = (url, options) => request(url, { ...options, agent: http.globalAgent });
syncBuiltinESMExports();

const cluster = testCluster();

test('a message is read', async () => {
  await cluster.topic('orders').send('tea');
  assert.equal((await cluster.topic('orders').messages())[0].value, 'tea');
});
