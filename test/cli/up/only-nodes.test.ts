/**
 * `conclave up --brokers 0`.
 * @long Each case starts processes with clusters.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { printed, runCommand, startCommand, type CommandResult } from '../../support/cli/command.js';

const test = suite('up --brokers 0');

async function whileUp(flags: readonly string[], use: (url: string) => Promise<void>): Promise<CommandResult> {
  const up = startCommand(['up', '--nodes=1', '--listen=127.0.0.1:0', ...flags]);
  try {
    let url = '';
    await up.waitForOutput('the nodes', (stdout, stderr) => {
      url = /http:\S+/.exec(stderr)?.[0] ?? '';
      return url !== '' && stdout.includes('NODE');
    });
    await use(url);
  } finally {
    up.child.kill();
  }
  return up.ended;
}

test('only nodes run, and commands that need a broker say how to get one', async () => {
  const { stdout } = await whileUp(['--brokers=0'], async (url) => {
    assert.match(await printed('status', '--url', url), '0 brokers, 0 topics');
    for (const verb of ['create', 'consume'])
      assert.match((await runCommand(['topic', verb, 'orders', '--url', url])).stderr, 'conclave broker add');
  });
  assert.match(stdout, /^Only Raft nodes run/);
});

test('the check passes, and leaves no broker behind', async () => {
  assert.match(await printed('up', '--brokers=0', '--check'), /state +0 brokers[^]*equal +yes/);
});

test('the brokers of a data folder do not run, and keep their messages', async () => {
  const data = mkdtempSync(join(tmpdir(), 'conclave-nodes-'));
  const withBroker = ['--brokers=1', '--port=0', '--topic=orders', '--data', data];
  const messagesAt = (url: string): string => `${url}/v1/topics/orders/messages`;
  try {
    await whileUp(withBroker, async (url) => {
      const body = JSON.stringify({ messages: [{ value: 'tea' }] });
      const response = await fetch(messagesAt(url), {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body,
      });
      assert.ok(response.ok, await response.text());
    });
    const { stderr } = await whileUp(['--brokers=0', '--data', data], async (url) =>
      assert.match(await (await fetch(messagesAt(url))).text(), 'has no brokers'),
    );
    assert.match(stderr, 'the metadata has 1 broker, but none runs');
    await whileUp(withBroker, async (url) => assert.match(await (await fetch(messagesAt(url))).text(), '"tea"'));
  } finally {
    rmSync(data, { recursive: true });
  }
});

test('options that need brokers are refused', async () => {
  for (const flag of ['--schema-registry', '--strict', '--topic=orders']) {
    const { exitCode, stderr } = await runCommand(['up', '--brokers=0', '--nodes=1', flag]);
    assert.is(exitCode, 2, stderr);
    assert.match(stderr, '--brokers 0');
  }
});

test.run();
