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
import { withDataDir } from '../../support/storage/data-dirs.js';
import { withDeadline } from '../../support/deadline.js';
import { runCommand, startCommand, type RunningCommand } from '../../support/cli/command.js';
import { ask } from '../../support/service/service.js';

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

test('two processes without an address both serve, and the later one prints its own address', async () => {
  const commands = [startCommand(small), startCommand(small)];
  const [one, other] = await Promise.all(commands.map(urlOf));
  assert.is.not(one?.url, other?.url);
  const elsewhere = [one, other].filter((served) => served?.url !== 'http://127.0.0.1:7400');
  assert.ok(elsewhere.length > 0);
  for (const served of elsewhere) {
    assert.match(served?.line ?? '', /^Serving http:\/\/127\.0\.0\.1:\d+ \(127\.0\.0\.1:7400 is in use\)$/);
    assert.is((await ask({ url: served?.url ?? '' }, 'GET /readyz')).status, 200);
  }
  for (const { child, ended } of commands) {
    child.kill('SIGTERM');
    assert.is((await ended).exitCode, 143);
  }
  const printed = (await Promise.all(commands.map(({ ended }) => ended))).map(({ stderr }) => stderr).join('');
  for (const served of elsewhere) assert.match(printed, `pass --url ${served?.url}`);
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
