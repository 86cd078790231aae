/**
 * The compiled command as a server: its address, what it prints about it, and how it ends.
 * @long Each test starts a cluster in a process of its own.
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { checkAddress } from '../../../src/cli/up/serving.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { withDeadline } from '../../support/deadline.ts';
import { runCommand, startCommand, type RunningCommand } from '../../support/cli/command.ts';
import { ask } from '../../support/service/service.ts';

const test = suite('up serving');

const small = ['up', '--nodes', '1', '--brokers', '1', '--topic', 'small'];

async function urlOf(command: RunningCommand): Promise<{ url: string; line: string }> {
  let line = '';
  await command.waitForOutput('the address and the state', (stdout, stderr) => {
    line = /^Serving .*$/m.exec(stderr)?.[0] ?? '';
    return line !== '' && stdout.includes('TOPIC');
  });
  return { url: line.split(' ')[1] ?? '', line };
}

test('it serves until Ctrl-C, which ends open streams and exits at once', async () => {
  const command = startCommand([...small, '--listen', '127.0.0.1:0', '--read-only']);
  const { url, line } = await urlOf(command);
  assert.match(line, /^Serving http:\/\/127\.0\.0\.1:[1-9]\d*$/);
  const { body } = await ask({ url }, 'GET /v1/status');
  const { version, readOnly, status } = body as { version: string; readOnly: boolean; status: { nodes: unknown[] } };
  assert.match(version, /^\d+\.\d+\.\d+$/);
  assert.equal([readOnly, status.nodes.length], [true, 1]);
  assert.is((await ask({ url }, 'POST /v1/heal')).status, 403);
  const asked = get(`${url}/v1/events`, { agent: false });
  const [stream] = (await withDeadline('a stream', 60_000, once(asked, 'response'))) as [IncomingMessage];
  stream.resume();
  command.child.kill('SIGINT');
  await withDeadline('end of the stream', 60_000, once(stream, 'end'));
  const { exitCode, stderr } = await command.ended;
  assert.is(exitCode, 130);
  assert.not.match(stderr, /Error|at /);
});

test('if the requested address is taken: one line, exit 1, and nothing is started', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const address = `127.0.0.1:${(other.address() as AddressInfo).port}`;
  const { exitCode, stdout, stderr } = await withDataDir(async (folder) => {
    const data = `${folder}/cluster`;
    const result = await runCommand([...small, '--data', data, '--listen', address]);
    assert.not(existsSync(data));
    return result;
  });
  other.close();
  assert.equal([exitCode, stdout], [1, '']);
  assert.is(
    stderr,
    `conclave: Cannot listen on ${address}: the port is in use. Use --listen 127.0.0.1:0 to select a free port.\n`,
  );
});

test('a start may move from the default port if another program has it, but not if Conclave has', async () => {
  const command = startCommand([...small, '--listen', '127.0.0.1:0', '--token', 'secret']);
  const other = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(other, 'listening');
  const outcomeAt = (port: number): Promise<string> =>
    checkAddress(null, { host: '127.0.0.1', port }).then(() => 'it moves', String);
  const { url } = await urlOf(command);
  const outcomes = [await outcomeAt(Number(new URL(url).port)), await outcomeAt((other.address() as AddressInfo).port)];
  other.close();
  command.child.kill('SIGTERM');
  await command.ended;
  assert.match(outcomes.join('|'), /Another Conclave serves at .*--listen 127\.0\.0\.1:0.*\|it moves$/);
});

test('a token may come from the environment, and is then required', async () => {
  const command = startCommand([...small, '--listen', 'localhost:0'], { CONCLAVE_TOKEN: 'secret' });
  const { url } = await urlOf(command);
  assert.is((await ask({ url }, 'GET /v1/status')).status, 401);
  assert.is((await ask({ url }, 'GET /v1/status', { headers: { Authorization: 'Bearer secret' } })).status, 200);
  command.child.kill('SIGINT');
  assert.is((await command.ended).exitCode, 130);
});

test.run();
