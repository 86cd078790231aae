/**
 * A cluster that scripts manage: `up --detach`, `health` and `down`.
 * @long Each step is a process of its own.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { mainFile, runCommand, type CommandResult } from '../../support/cli/command.ts';
import { eventually } from '../../support/deadline.ts';
import { roundTrip } from '../../support/kafka/listeners.ts';

const test = suite('up --detach and down');
const folder = mkdtempSync(join(tmpdir(), 'conclave-'));
const records = join(folder, `conclave-${String(process.getuid?.())}`);
const conclave = (line: string): Promise<CommandResult> => runCommand(line.split(' '), { TMPDIR: folder });
const UP = 'up --detach --nodes 1 --brokers 1 --empty --port 0';

test.after(async () => {
  await conclave('down --all');
  rmSync(folder, { recursive: true });
});

async function up(more = ''): Promise<string> {
  const { exitCode, stdout, stderr } = await conclave(`${UP} --listen 0 -o json${more}`);
  assert.is(exitCode, 0, stderr);
  return (JSON.parse(stdout) as { url: string }).url;
}

const isReady = (url: string): Promise<boolean> =>
  fetch(`${url}/readyz`).then(
    ({ ok }) => ok,
    () => false,
  );

test('health waits for the start, up returns when clients can connect, and down leaves nothing', async () => {
  // As the port of a container does before its program listens.
  const early = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(early, 'listening');
  const address = `127.0.0.1:${(early.address() as AddressInfo).port}`;
  const health = conclave(`health --exit-when-healthy --url ${address}`);
  await once(early, 'connection');
  await once(early.close(), 'close');
  const started = await conclave(`${UP} --listen ${address}`);
  assert.match(started.stdout, /^bootstrap\.servers=127\.0\.0\.1:\d+\n$/, started.stderr);
  assert.match(started.stderr, /stop it with: conclave down\n$/);
  assert.ok(await isReady(`http://${address}`));
  assert.is((await health).exitCode, 0);
  assert.is((await conclave('down')).stdout, `cluster at http://${address} stopped\n`);
  assert.equal([await isReady(`http://${address}`), readdirSync(records)], [false, []]);
  const late = await conclave(`health --exit-when-healthy --timeout 1s --url ${address}`);
  assert.equal([late.exitCode, (await conclave(`down --url ${address}`)).exitCode], [124, 0]);
});

test('a cluster that was started under node --watch survives the imports of its first requests', async () => {
  const { stdout } = await runCommand(`${UP} --listen 0 -o json`.split(' '), {
    TMPDIR: folder,
    WATCH_REPORT_DEPENDENCIES: '1',
  });
  const { url } = JSON.parse(stdout) as { url: string };
  for (const line of ['topic create orders', 'topic describe orders', 'down']) {
    const { exitCode, stderr } = await conclave(`${line} --url ${url}`);
    assert.is(exitCode, 0, stderr);
  }
});

test('down does not guess between two clusters, needs no token, and forgets one that was killed', async () => {
  const [first, second] = await Promise.all([up(' --read-only --token secret'), up()]);
  const unclear = await conclave('down');
  assert.equal([unclear.exitCode, unclear.stderr.includes(first), unclear.stderr.includes(second)], [2, true, true]);
  const guarded = await runCommand(['down', '--url', first], { TMPDIR: join(folder, 'other') });
  assert.equal([guarded.exitCode, /You did not start/.test(guarded.stderr)], [1, true]);
  assert.is((await conclave(`down --url ${first.replace('127.0.0.1', 'localhost')}`)).exitCode, 0);
  assert.equal([await isReady(first), await isReady(second)], [false, true]);
  const foreign = await runCommand(['down', '--url', second], { TMPDIR: join(folder, 'other') });
  assert.equal([foreign.exitCode, /You did not start/.test(foreign.stderr)], [1, true]);
  const unseen = await runCommand(['down'], { TMPDIR: join(folder, 'other') });
  assert.equal([unseen.exitCode, /Nothing was stopped\. .* Ctrl-C/.test(unseen.stderr)], [0, true]);
  const [description = ''] = readdirSync(records).filter((name) => name.endsWith('.json'));
  process.kill((JSON.parse(readFileSync(join(records, description), 'utf8')) as { pid: number }).pid, 'SIGKILL');
  await eventually(async () => !(await isReady(second)), 'the end of the cluster');
  assert.equal([(await conclave('down')).exitCode, readdirSync(records)], [0, []]);
});

test('the background process gets what pipes gave, and has no secret in its arguments', async () => {
  const jaas = 'sasl.jaas.config=a.PlainLoginModule required user_bob="hidden";';
  const more = `--listen 0 -o json --token hidden --set '${jaas}' --config /dev/stdin --sasl-users <(echo alice:word)`;
  const started = spawnSync('bash', ['-c', `"$0" "$1" ${UP} ${more}`, process.execPath, mainFile], {
    input: 'listeners=SASL_PLAINTEXT://127.0.0.1:0\nnum.partitions=2',
    env: { ...process.env, TMPDIR: folder },
    encoding: 'utf8',
    timeout: 120_000,
  });
  assert.is(started.status, 0, started.stderr);
  const { url, bootstrapServers, listeners } = JSON.parse(started.stdout) as {
    url: string;
    bootstrapServers: [string];
    listeners?: [{ protocol: string }];
  };
  assert.is(listeners?.[0].protocol, 'SASL_PLAINTEXT');
  for (const [username, password] of [
    ['alice', 'word'],
    ['bob', 'hidden'],
  ] as const) {
    await roundTrip(bootstrapServers[0], username, { sasl: { mechanism: 'plain', username, password } });
  }
  assert.is((await fetch(`${url}/v1/topics`)).status, 401);
  const [description = ''] = readdirSync(records).filter((name) => name.endsWith('.json'));
  const { pid } = JSON.parse(readFileSync(join(records, description), 'utf8')) as { pid: number };
  const words = existsSync('/proc/self')
    ? readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
    : execFileSync('ps', ['-ww', '-o', 'args=', '-p', String(pid)], { encoding: 'utf8' });
  assert.match(words, /main\.js up --detach\s*$/);
  assert.is((await conclave('down')).exitCode, 0);
});

test('a start that fails has the message and the exit code of up', async () => {
  const { exitCode, stderr } = await conclave(`up --detach --topics ${folder}/absent`);
  assert.match(stderr, /^conclave: Cannot read .*absent: no such file\.\n$/);
  assert.equal([exitCode, readdirSync(records)], [2, []]);
});

test.run();
