/**
 * `conclave up --state-machine`, `conclave call` and `conclave upgrade`.
 * @long Each cluster is a process of its own.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine } from '../../../src/index.ts';
import { runCommand, startUp as up, type CommandResult } from '../../support/cli/command.ts';
import { runInProcess } from '../../support/cli/in-process.ts';
import { eventually } from '../../support/deadline.ts';
import alarms, { alarmsModule } from '../../support/machines/alarms-machine.ts';
import slow from '../../support/machines/slow-machine.ts';
import { onEtcd } from '../../support/etcd/stores-in-etcd.ts';
import { repositoryRoot } from '../../support/project/repository.ts';
import { ask, codeIn, withService } from '../../support/service/service.ts';
import { SEATS_MODULE } from '../../support/machines/seats-machine.ts';
import { moduleOf, v1, type v2 } from '../../support/machines/till.ts';
import { putInEtcd } from '../../support/etcd/etcd-gateway.ts';
import { storedKeys } from '../../support/machines/stored-bank.ts';
import { warningsOf } from '../../support/warnings.ts';

const test = suite('up --state-machine');
const withEtcd = onEtcd(test, 'a state machine of the command on etcd', { size: 1 });
const folder = mkdtempSync(join(tmpdir(), 'conclave-'));
const conclave = (...words: string[]): Promise<CommandResult> => runCommand(words, { TMPDIR: folder });
const inProcess = (...words: string[]): Promise<CommandResult> => runInProcess(words);

test.after(async () => {
  await conclave('down', '--all');
  rmSync(folder, { recursive: true });
});

function write(name: string, source: string): string {
  writeFileSync(join(folder, name), source);
  return join(folder, name);
}

const till = (version: string): string =>
  write(
    `${version}.mjs`,
    `export { ${version} as default } from '${new URL('../../support/machines/till.ts', import.meta.url).href}';`,
  );

/** `spin`: the body of that command. */
const gauge = (name: string, spin = ''): string =>
  write(
    `${name}.mjs`,
    `import { defineStateMachine } from '${new URL('../../../src/definitions/state-machine.ts', import.meta.url).href}';
    export default defineStateMachine({
      name: 'gauge',
      state: () => ({ level: 0n }),
      commands: { set(state, level) { state.level = BigInt(level); }, spin() { ${spin} } },
      queries: { level: ({ level }) => level },
    });`,
  );

test('a detached definition in TypeScript may log, and down leaves its snapshot', async () => {
  const module = write(
    'notes.mts',
    `import { defineStateMachine } from '${fileURLToPath(new URL('../../../src/definitions/state-machine.ts', import.meta.url))}';
    console.log('loaded');
    process.send?.('ready');
    export default defineStateMachine({
      name: 'notes',
      state: () => ({ notes: [] as unknown[] }),
      commands: { add({ notes }, ...values: unknown[]) { console.log('adding'); notes.push(...values); return notes; } },
    });`,
  );
  const data = join(folder, 'notes');
  const started = await conclave(
    'up',
    '-d',
    '--nodes=1',
    '--listen=0',
    '--token=t',
    '--state-machine',
    module,
    '--data',
    data,
    '-o',
    'json',
  );
  assert.is(started.exitCode, 0, started.stderr);
  const target = ['--token=t', '--url', (JSON.parse(started.stdout) as { url: string }).url];
  const added = await inProcess('call', 'add', 'ann', '-5', '"7"', '{"a":[]}', '\u001b[2J', ...target);
  assert.is(added.stdout, '["ann",-5,"7",{"a":[]},"\\u001b[2J"]\n', added.stderr);
  assert.match((await inProcess('call', ...target)).stdout, /^add +command$/m);
  assert.match((await inProcess('status', ...target)).stdout, /^replicates +notes, version 1$/m);
  assert.match((await inProcess('topic', 'list', ...target)).stderr, /^[^\n]*runs the state machine "notes"[^\n]*\n$/);
  await inProcess('call', 'add', 'last', ...target);
  assert.match((await conclave('down', ...target)).stdout, 'stopped');
  assert.ok(readdirSync(join(data, 'node-1')).some((name) => name.startsWith('snapshot-')));
  assert.match((await inProcess('log', 'dump', data)).stdout, `"call":"add('last')"`);
});

test('a folder of a definition needs --state-machine', async () => {
  const { stderr } = await conclave('up', '--listen=0', '--brokers=0', '--data', join(folder, 'notes'));
  assert.match(stderr, '--state-machine is missing, but the data folder holds notes');
});

test('up names a command that blocks the replay, and the corrected module opens the folder', async () => {
  const flags = ['--nodes=1', '--data', join(folder, 'gauge'), '--state-machine'];
  const blocking = gauge(
    'blocking',
    "console.log('blocked'); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);",
  );
  const first = await up(...flags, blocking);
  await ask(first, 'POST /v1/calls/set', { body: { args: [7] }, headers: { 'Conclave-Timeout-Ms': 25_000 } });
  const spinning = ask(first, 'POST /v1/calls/spin').catch(() => null);
  await first.waitForOutput('the command', (stdout) => stdout.includes('blocked'));
  first.child.kill('SIGKILL');
  await Promise.all([first.ended, spinning]);
  const { exitCode, stderr } = await conclave('up', '--listen=0', '--timeout=8s', ...flags, blocking);
  const second = await up(...flags, gauge('corrected'));
  const { stdout } = await inProcess('call', 'level', '--url', second.url).finally(() => second.child.kill());
  await second.ended;
  assert.is(exitCode, 124);
  assert.match(stderr, /command "spin" has not returned at log index \d+\..* in place, under the same version/);
  assert.is(stdout, '"7"\n');
});

test('up says that the state is only in memory, and a throw in a built-in has the line of the command', async () => {
  const { url, child, ended } = await up('--nodes=1', '--state-machine', gauge('gauge'));
  const { stderr } = await inProcess('call', 'set', '"{x"', '--url', url).finally(() => child.kill());
  assert.match(stderr, /Thrown at .*gauge\.mjs:5:/);
  assert.match((await ended).stderr, 'The state is kept only in memory');
});

test("call's help has the default timeout, and its errors name commands and flags", async () => {
  const cluster = await up('--nodes=1', '--state-machine', gauge('gauge'));
  await inProcess('call', 'set', '1', '--url', cluster.url);
  await ask(cluster, 'POST /v1/nodes/1/pause');
  const { stderr } = await inProcess('call', 'set', '2', '--url', cluster.url).finally(() =>
    cluster.child.kill('SIGKILL'),
  );
  await cluster.ended;
  assert.match(stderr, /The timeout of \w+\(\) was 5000 ms/);
  const help = (await inProcess('call', '--help')).stdout.replace(/\s+/g, ' ');
  assert.equal(
    [help.includes('default: 5s'), stderr.includes('with conclave node resume'), stderr.includes('details.requestId')],
    [true, true, false],
    stderr,
  );
});

test('a syntax error has its line', async () => {
  const { stderr } = await conclave(
    'up',
    '--listen=0',
    '--state-machine',
    write('syntax.mjs', 'export default {\n a: (,'),
  );
  assert.match(stderr, /SyntaxError.* at \S*syntax\.mjs:2\b/);
});

test("the guide's Python client loses and repeats no write while the leader and then the process are killed", async () => {
  const bank = fileURLToPath(new URL('../../support/machines/bank-machine.ts', import.meta.url));
  const flags = ['--state-machine', bank, '--data', join(folder, 'bank')];
  let cluster = await up(...flags);
  const { url } = cluster;
  const script = fileURLToPath(new URL('test/recipes/manual/deposits.py', repositoryRoot));
  const python = spawn('python3', [script], { env: { ...process.env, CONCLAVE_URL: url }, timeout: 120_000 });
  const balances: number[] = [];
  try {
    for await (const line of createInterface(python.stdout)) {
      if (balances.push(Number(line)) !== 10) continue;
      const { leader } = (await ask(cluster, 'GET /v1/health')).body as { leader: number };
      await ask(cluster, `POST /v1/nodes/${leader}/kill`);
      cluster.child.kill('SIGKILL');
      await cluster.ended;
      cluster = await up(...flags, '--listen', new URL(url).host);
    }
    assert.equal(
      balances,
      Array.from({ length: 100 }, (_, at) => at + 1),
    );
    assert.is((await inProcess('call', 'balance', 'ann', '--url', url)).stdout, '100\n');
  } finally {
    python.kill();
    cluster.child.kill();
    await cluster.ended;
  }
});

test('a state machine with bytes runs without calls', async () => {
  const counter = fileURLToPath(new URL('../../support/machines/counter-machine.ts', import.meta.url));
  const { url, child, ended } = await up('--nodes=1', '--state-machine', counter);
  try {
    assert.match((await conclave('actors', '--url', url)).stdout, /^store +1 +running +[\d.]+% +[\d.]+ MiB$/m);
    assert.match((await inProcess('call', '--url', url)).stderr, '"counter" works with bytes');
  } finally {
    child.kill('SIGINT');
  }
  assert.is((await ended).exitCode, 130);
});

withEtcd('--max-pending-calls reaches both engines, and the warning of an overload names it', async ({ endpoints }) => {
  const module = fileURLToPath(new URL('../../support/machines/slow-machine.ts', import.meta.url));
  const file = join(folder, 'blocked');
  for (const engine of [['--nodes=1'], ['--engine=etcd', '--endpoints', endpoints.join(), '--prefix=/limited']]) {
    const service = await up(...engine, '--state-machine', module, '--max-pending-calls=2');
    const call = (name: string, arg: unknown, timeoutMs: number) =>
      ask(service, `POST /v1/calls/${name}`, { body: { args: [arg] }, headers: { 'Conclave-Timeout-Ms': timeoutMs } });
    try {
      const blocked = call('block', file, 25_000);
      await eventually(() => existsSync(file), 'a blocked command');
      assert.equal([(await call('work', 0, 300)).status, (await call('work', 0, 300)).status], [504, 429]);
      await service.waitForOutput('the warning', (_, stderr) => /up with --max-pending-calls \d+\./.test(stderr));
      rmSync(file);
      assert.is((await blocked).status, 200);
    } finally {
      service.child.kill();
      await service.ended;
    }
  }
});

withEtcd('upgrade --url says that it changes only the format, and so does its dry run', async (etcd) => {
  const { endpoint } = await etcd.leader();
  for (const { key, value } of storedKeys) await putInEtcd(endpoint, `/format/${key}`, value);
  const module = fileURLToPath(new URL('../../support/machines/bank-machine.ts', import.meta.url));
  const service = await up('--engine=etcd', '--endpoints', endpoint, '--prefix=/format', '--state-machine', module);
  const upgrade = async (...flags: string[]) => (await inProcess('upgrade', '--url', service.url, ...flags)).stdout;
  try {
    assert.match(await upgrade('--dry-run'), "would switch it to this release's format");
    assert.match(await upgrade(), "is now in this release's format");
    assert.not.match(await upgrade(), 'format');
  } finally {
    service.child.kill();
    await service.ended;
  }
});

withEtcd('on etcd, up waits for a backlog of commands that takes over ten seconds', async ({ endpoints }) => {
  const stateMachine = new URL('../../support/machines/slow-machine.ts', import.meta.url);
  const options = { engine: 'etcd', endpoints, prefix: '/backlog', proposalTimeoutMs: 60_000 } as const;
  await using writer = await connectStateMachine({ ...options, stateMachine });
  await writer.client(slow).work(0);
  const before = (await writer.status()).head.index;
  const calls = Promise.all(Array.from({ length: 22 }, () => writer.client(slow).work(500)));
  await eventually(async () => (await writer.status()).head.index > before, 'the commands in the log');
  const place = ['--endpoints', endpoints.join(), '--prefix=/backlog'];
  const service = await up('--engine=etcd', ...place, '--state-machine', fileURLToPath(stateMachine));
  try {
    assert.equal((await ask(service, 'POST /v1/calls/count', { body: {} })).body, { result: 23 });
  } finally {
    service.child.kill();
    await Promise.all([service.ended, calls]);
  }
});

test('wrong modules, flags and numbers are usage errors', async () => {
  const lines = [
    [['up', '--state-machine', join(folder, 'absent.js')], 'does not exist'],
    [['up', '--state-machine', write('empty.mjs', '')], 'exports no state machine'],
    [['up', '--state-machine=x', '--brokers=1'], '--brokers applies'],
    [['up', '--state-machine=x', '--engine=etcd', '--nodes=3'], '--nodes applies'],
    [['up', '--max-pending-calls=5'], '--max-pending-calls needs --state-machine'],
    [['call', 'add', '1e999', '--url=127.0.0.1:1'], 'no safe integer'],
  ] as const;
  for (const [words, message] of lines) {
    const { exitCode, stderr } = await conclave(...words);
    assert.is(exitCode, 2, stderr);
    assert.match(stderr, message);
  }
});

withEtcd('on etcd, up keeps the version in force until conclave upgrade', async ({ endpoints }) => {
  const place = ['--endpoints', endpoints.join(), '--prefix', '/till'];
  const older = await up('--engine=etcd', ...place, '--state-machine', till('v1'));
  const newer = await up('--engine=etcd', ...place, '--state-machine', till('v2'));
  const call = async (name: string, body: object = {}): Promise<unknown> => {
    const answer = await ask(newer, `POST /v1/calls/${name}`, { body, headers: { 'Conclave-Timeout-Ms': 25_000 } });
    return codeIn(answer) ?? (answer.body as { result: unknown }).result;
  };
  try {
    await newer.waitForOutput('its events', (_, stderr) => /Version 1 of "till" stays[^]*health +healthy/.test(stderr));
    assert.equal([await call('tip', { requestId: 'tip' }), await call('refund')], [1, 'InvalidArgument']);
    assert.match((await ask(newer, 'GET /v1/calls')).text, '"commands":["pay","tip"],"queries":["euros"]');
    for (const name of ['refund', 'cents']) {
      const { stderr } = await inProcess('call', name, '--url', newer.url);
      assert.match(stderr, /is in force.* conclave upgrade --url/);
    }
    const upgraded = await conclave('upgrade', '--url', newer.url);
    assert.match(upgraded.stdout, 'now has version 2; it had version 1', upgraded.stderr);
    assert.equal(
      [await call('tip', { requestId: 'tip' }), await call('tip'), await call('cents')],
      [1, 'CallNotFound', 100],
    );
    assert.match((await ask(newer, 'GET /v1/state')).text, '"key":"cents","text":"100"');
    assert.is(codeIn(await ask(newer, 'GET /v1/nodes')), 'OtherEngine');
    assert.is(codeIn(await ask(newer, 'GET /v1/events?include=raft')), 'OtherEngine');
    const { exitCode, stderr } = await older.ended;
    assert.is(exitCode, 1);
    assert.match(stderr, 'UnsupportedVersion');
  } finally {
    for (const { child } of [older, newer]) child.kill();
    await Promise.all([older.ended, newer.ended]);
  }
});

withEtcd('upgrade refuses a prefix without a log, and creates none', async ({ endpoints }) => {
  const words = ['upgrade', '--endpoints', endpoints.join(), '--prefix', '/typo'];
  for (const attempt of ['first', 'second']) {
    const { exitCode, stdout, stderr } = await conclave(...words);
    assert.is(exitCode, 1, `${attempt}: ${stdout}`);
    assert.match(stderr, 'No log exists under the prefix /typo');
  }
});

/** Resolves with what it has written to stderr. */
async function stop({ child, ended }: Awaited<ReturnType<typeof up>>): Promise<string> {
  child.kill();
  return (await ended).stderr;
}

withEtcd('a process without the version in force is not ready, until upgrade --url', async ({ endpoints }) => {
  const place = ['--engine=etcd', '--endpoints', endpoints.join(), '--prefix', '/alone'];
  const older = await up(...place, '--state-machine', till('v1'));
  await inProcess('call', 'tip', '--url', older.url, '--timeout=60s');
  const firstStart = await stop(older);
  assert.match(firstStart, 'Created a new state under the prefix /alone/');
  const newer = await up(...place, '--state-machine', till('v2Alone'), '--token=secret');
  let secondStart: string;
  try {
    const headers = { Authorization: 'Bearer secret' };
    const { status, text } = await ask(newer, 'GET /readyz', { headers });
    assert.match(`${status} ${text}`, /^503 .*version 1 is in force, and this process lacks it/);
    // Until its claim has succeeded, the process also reports that there is no controller.
    await eventually(async () => (await ask(newer, 'GET /readyz')).text === 'notJoined', 'only that reason');
    // Only version 1 has tip().
    for (const name of ['refund', 'cents', 'cents?waitMs=1', 'tip']) {
      const refusal = await ask(newer, `POST /v1/calls/${name}`, { headers });
      assert.match(`${refusal.status} ${refusal.text}`, /^503 .*InvalidArgument.*lacks it.*"reason":"notInVersion"/);
    }
    const upgrade = (...more: string[]) =>
      runInProcess(['upgrade', '--url', newer.url, ...more], { CONCLAVE_TOKEN: 'secret' });
    assert.match((await upgrade('--prefix=/alone')).stderr, 'Remove --prefix');
    assert.match((await upgrade()).stdout, 'now has version 2; it had version 1');
    assert.equal(JSON.parse((await upgrade('-o', 'json')).stdout), { from: 2, to: 2 });
    await eventually(async () => (await ask(newer, 'GET /readyz')).status === 200, 'readiness');
    assert.is((await ask(newer, 'POST /v1/calls/tip', { headers })).status, 404);
  } finally {
    secondStart = await stop(newer);
  }
  assert.not.match(secondStart, 'Created');
  assert.match(secondStart, 'This process lacks it, and so serves no call');
});

withEtcd(
  'upgrade --url prints the warnings of its trials at every run, and --dry-run only tries',
  async ({ endpoints }) => {
    const options = { engine: 'etcd', endpoints, prefix: '/tried', proposalTimeoutMs: 60_000 } as const;
    await using older = await connectStateMachine({ ...options, stateMachine: moduleOf('v1') });
    const module = write(
      'random.mjs',
      `import { defineStateMachine } from '${new URL('../../../src/definitions/state-machine.ts', import.meta.url).href}';
    import { v2 } from '${moduleOf('v2').href}';
    export default defineStateMachine({
      ...v2,
      migrate: (state) => ({ salt: state.euros > 1 ? performance.now() : 0, ...v2.migrate(state) }),
    });`,
    );
    const stateMachine = pathToFileURL(module);
    const { default: definition } = (await import(stateMachine.href)) as { default: typeof v2 };
    await using runner = await connectStateMachine({ ...options, stateMachine });
    await withService(
      { name: 'till', definition, runner },
      { token: 'operator', callToken: 'caller' },
      async (service) => {
        const upgradeAfter = async (euros: number, ...more: string[]): Promise<string> => {
          await older.client(v1).pay(euros);
          const { exitCode, stdout, stderr } = await conclave(
            'upgrade',
            '--url',
            service.url,
            '--token=operator',
            ...more,
          );
          return `${exitCode} ${stdout}${stderr}`;
        };
        assert.match(
          await upgradeAfter(1, '--dry-run'),
          /^0 the trials of version 2 passed; .* still has version 1\n$/,
        );
        assert.match(await upgradeAfter(12, '--dry-run'), /^1 .*13 is unlucky/);
        assert.match(await upgradeAfter(1, '--dry-run'), /^1 [^]*differ at state\.salt/);
        const headers = { Authorization: 'Bearer caller' };
        assert.is((await ask(service, 'POST /v1/upgrade/dry-run', { headers })).status, 403);
        assert.is((await ask(service, 'POST /v1/calls/refund', { headers })).status, 400, 'a call of a later version');
        assert.match(await upgradeAfter(1, '-o', 'json'), /^1 [^]*state\.salt.*Version 1 stays/);
      },
    );
    const { exitCode, stderr } = await inProcess('upgrade', '--dry-run', '--prefix=/tried');
    assert.match(`${exitCode} ${stderr}`, /^2 .*--dry-run needs --url/);
  },
);

withEtcd('upgrade says so if it only records the commands and timers of the version', async ({ endpoints }) => {
  const options = { engine: 'etcd', endpoints, prefix: '/recorded' } as const;
  await using older = await connectStateMachine({ ...options, stateMachine: alarmsModule('?timers=') });
  await older.client(alarms).set('ring', Number.MAX_SAFE_INTEGER);
  await older.close();
  const stateMachine = alarmsModule('?version=1');
  const { default: definition } = (await import(stateMachine.href)) as { default: typeof alarms };
  await warningsOf(async () => {
    await using runner = await connectStateMachine({ ...options, stateMachine });
    await withService({ name: 'alarms', definition, runner }, {}, async ({ url }) => {
      const upgrade = async (...more: string[]) => (await inProcess('upgrade', '--url', url, ...more)).stdout;
      assert.match(await upgrade('--dry-run'), 'the upgrade would record the commands and timers');
      assert.match(await upgrade(), 'has now recorded the commands and timers of version 1');
      assert.match(await upgrade(), 'already has version 1; for a later one');
    });
  });
});

withEtcd('upgrade runs no module itself, and ignores CONCLAVE_URL', async ({ endpoints }) => {
  await (
    await connectStateMachine({ engine: 'etcd', endpoints, prefix: '/own', stateMachine: moduleOf('v1') })
  ).close();
  const words = ['upgrade', '--endpoints', endpoints.join(), '--prefix', '/own'];
  assert.is((await inProcess(...words, '--state-machine', till('v2'))).exitCode, 2);
  const { stderr } = await runCommand(words, { CONCLAVE_URL: 'no url', CONCLAVE_TOKEN: 'no token' });
  assert.match(stderr, 'pass only the --url of one of its processes');
});

test('up says that it has created a state, and warns of refused names', async () => {
  const data = join(folder, 'created');
  const module = write('seats.mjs', `export { default } from '${SEATS_MODULE.href}?v2';`);
  const service = await up('--nodes=1', '--data', data, '--state-machine', module);
  const refusal = await inProcess('upgrade', '--url', service.url);
  const stderr = await stop(service);
  for (const text of [`Created a new state in ${data}`, '"fee" of swap()']) assert.match(stderr, text);
  assert.match(refusal.stderr, 'Raft nodes upgrade when they start');
});

test.run();
