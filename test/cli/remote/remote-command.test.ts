/** The command against an HTTP server with canned answers: exit codes, and one line for each error. */
import { rejects } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../../src/base/platform/built-files.ts';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { workRemote } from '../../../src/cli/remote/work-remote.ts';
import { parseVerb } from '../../support/cli/canned-remote.ts';
import { cannedAnswers, HEALTHY } from '../../support/cli/canned-cluster.ts';
import { runCommand, startCommand } from '../../support/cli/command.ts';
import { runInProcess } from '../../support/cli/in-process.ts';
import { eventually, withDeadline } from '../../support/deadline.ts';
import { fakeService, tellError, type Answering, type FakeService } from '../../support/cli/fake-service.ts';
import { assertFailure } from '../command-runs.ts';

const test = suite('remote command');

/** No program can listen on port 0. */
const NOBODY = { CONCLAVE_URL: 'http://127.0.0.1:0' };

function at({ url }: FakeService): Readonly<Record<string, string>> {
  return { CONCLAVE_URL: url };
}

test('data and nothing else on stdout, exit 0; as a table without colour, and as JSON', async () => {
  await using service = await fakeService(cannedAnswers);
  const table = await runCommand(['topic', 'list'], at(service));
  assert.equal([table.exitCode, table.stderr], [0, '']);
  assert.match(table.stdout, /^TOPIC +PARTITIONS +REPLICATION\naudit +2 +3\norders +2 +3\n$/);
  const json = await runCommand(['topic', 'list', '-o', 'json', '--url', service.url], NOBODY);
  assert.equal(JSON.parse(json.stdout), cannedAnswers['GET /topics']);
  assert.equal(service.asked, ['GET /topics', 'GET /topics']);
});

test('colours appear only on a terminal or on request', async () => {
  await using service = await fakeService(cannedAnswers);
  const coloured = await runCommand(['topic', 'list'], { ...at(service), FORCE_COLOR: '1' });
  assert.match(coloured.stdout, /\u001b\[/);
  const plain = await runCommand(['topic', 'list'], { ...at(service), FORCE_COLOR: '1', NO_COLOR: '1' });
  assert.not.match(plain.stdout, /\u001b\[/);
});

test('without a cluster: exit code 1, and a line that says how to start one', async () => {
  for (const words of ['status', 'health', 'topic create orders', 'watch']) {
    const told = /^conclave: No cluster is running at http:\/\/127\.0\.0\.1:0\. Start one with: conclave up$/m;
    assertFailure(await runInProcess(words.split(' '), NOBODY), 1, told);
  }
  assertFailure(
    await runInProcess(['status', '--url', 'no.such.host.invalid']),
    1,
    /No cluster is running at .*invalid/,
  );
});

test('errors of the cluster are printed with their code, including time-outs', async () => {
  const refusing: Answering = (call, response) => {
    if (call === 'GET /topics/none')
      tellError(response, 404, { code: 'TopicNotFound', message: 'no \u001b[31m topic' });
    else if (call === 'POST /nodes') tellError(response, 504, { code: 'Timeout', message: 'not caught up' });
    else if (call === 'GET /links') tellError(response, 401, { code: 'Unauthorized', message: 'a token is needed' });
    else return false;
    return true;
  };
  await using service = await fakeService(cannedAnswers, refusing);
  assertFailure(
    await runInProcess(['topic', 'describe', 'none'], at(service)),
    1,
    /^conclave: TopicNotFound: no \\u\{1b\}\[31m topic$/m,
  );
  assertFailure(await runInProcess(['node', 'add'], at(service)), 124, /^conclave: Timeout: not caught up$/m);
  assertFailure(
    await runInProcess(['link', 'list'], at(service)),
    1,
    /token is needed\. .*--token or CONCLAVE_TOKEN\.$/m,
  );
});

test('an error also reports what was done before it', async () => {
  await using service = await fakeService(cannedAnswers, (call, response) => {
    if (call !== 'POST /topics/audit/partitions') return false;
    tellError(response, 400, { code: 'InvalidArgument', message: 'there are 2' });
    return true;
  });
  const words = ['topic', 'alter', 'audit', '--partitions', '1', '--config', 'retention.ms=5'];
  assertFailure(
    await runInProcess(words, at(service)),
    1,
    /InvalidArgument: there are 2\. The topic's settings were changed\.$/m,
  );
});

test('the token is sent unchanged', async () => {
  const given: (string | undefined)[] = [];
  await using service = await fakeService(cannedAnswers, (_call, _response, { headers }) => {
    given.push(headers.authorization);
    return false;
  });
  await runInProcess(['topic', 'list', '--token', 'one'], at(service));
  await runInProcess(['topic', 'list'], { ...at(service), CONCLAVE_TOKEN: 'two' });
  await runInProcess(['topic', 'list'], { ...at(service), CONCLAVE_TOKEN: '' });
  assert.equal(given, ['Bearer one', 'Bearer two', undefined]);
});

test('another version and another program each cause a single line', async () => {
  const told =
    /^conclave: http:\S+ is conclave 9\.1\.0, but this command is \S+\. Use a command of the cluster's version\.$/m;
  await using versioned = await fakeService(cannedAnswers, (_call, response) => {
    response.setHeader('conclave-version', '9.1.0');
    return false;
  });
  assertFailure(await runInProcess(['topic', 'list'], at(versioned)), 1, told);
  await using other = await fakeService({}, (_call, response) => {
    response.writeHead(200, { 'content-type': 'text/html' }).end('<html>');
    return true;
  });
  for (const words of ['status', 'topic list', 'node kill 2', 'watch']) {
    const strange = /^conclave: http:\S+ responds, but it is not a Conclave cluster\. It returned status 200\.$/m;
    assertFailure(await runInProcess(words.split(' '), at(other)), 1, strange);
  }
});

test('watch stops reading while its output is not read, and then goes on', async () => {
  const event = 'event: cluster\ndata: {}\n\n';
  await using service = await fakeService({}, (_call, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).end(event.repeat(2));
    return true;
  });
  const unread = [9e6, 9e6, 0, 0];
  const printed: number[] = [];
  const stdout = { write: () => printed.push(unread.length) };
  Object.defineProperty(process.stdout, 'writableLength', { configurable: true, get: () => unread.shift() ?? 0 });
  try {
    const terminal = {
      stdout,
      stderr: { write: () => true },
      environment: {},
      interrupt: new AbortController().signal,
    };
    await rejects(workRemote(parseVerb(`watch -o json --url ${service.url}`), terminal), /closed the event stream/);
  } finally {
    Reflect.deleteProperty(process.stdout, 'writableLength');
  }
  assert.equal(printed, [4, 1]);
});

test('a busy cluster that responds shortly after --timeout still names the cause', async () => {
  await using service = await fakeService(cannedAnswers, (call, response) => {
    if (call !== 'POST /groups/g/wait') return false;
    response.setTimeout(1_100, () => tellError(response, 504, { code: 'Timeout', message: 'an open transaction' }));
    return true;
  });
  const result = await runInProcess(['group', 'wait', 'g', '--timeout', '1s'], at(service));
  assertFailure(result, 124, /an open transaction/);
});

test('an answer that does not come: 124 with --timeout, and 130 with Ctrl-C', async () => {
  await using service = await fakeService({}, () => true);
  const words = ['topic', 'list', '--timeout', '100ms'];
  assertFailure(
    await runInProcess(words, at(service)),
    124,
    /^conclave: Timed out after 100ms waiting for a response to GET \/topics\.$/m,
  );
  const before = service.asked.length;
  const command = startCommand(['topic', 'list'], at(service));
  await eventually(() => service.asked.length > before, 'the request');
  command.child.kill('SIGINT');
  const { exitCode, stderr } = await command.ended;
  assert.equal([exitCode, stderr], [130, '']);
});

test('if the connection breaks during a change, the outcome is reported as unknown', async () => {
  await using service = await fakeService({}, (call, response) => {
    if (call === 'GET /livez') return false;
    response.destroy();
    return true;
  });
  const told = /did not respond: the other side closed the connection\. The change may have taken effect\.$/m;
  assertFailure(await runInProcess(['node', 'add'], at(service)), 1, told);
});

test('health: 10, and with a wait until it is healthy 0 or 124', async () => {
  let isHealthy = false;
  await using service = await fakeService(cannedAnswers, (call, response) => {
    if (call !== 'GET /health' || !isHealthy) return false;
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(HEALTHY));
    return true;
  });
  const once = await runCommand(['health'], at(service));
  assert.equal([once.exitCode, once.stderr], [10, '']);
  assert.match(once.stdout, /^unhealthy, node 1 leads\n! link 2-3 is cut\n/);
  const late = await runInProcess(['health', '--exit-when-healthy', '--timeout', '300ms'], at(service));
  assert.is(late.exitCode, 124);
  const waiting = startCommand(['health', '--watch', '--exit-when-healthy', '-o', 'json'], at(service));
  await waiting.waitForOutput('the first answer', (stdout) => stdout.endsWith('\n'));
  isHealthy = true;
  const { exitCode, stdout } = await waiting.ended;
  assert.is(exitCode, 0);
  assert.equal(
    stdout.split('\n', 2).map((line) => (JSON.parse(line) as { healthy: boolean }).healthy),
    [false, true],
  );
});

test('watch: events as lines, to the end of the stream', async () => {
  const events = [
    ': hello\n\n',
    'id: 7\n\n',
    'id: 7\nevent: cluster\ndata: {"at":0,"kind":"leader","leader":2,"term":3}\n\n',
    'id: 8\nevent: metadata\ndata: {"index":8,"events":[{"kind":"topic","key":"orders","after":{}}]}\n\n',
  ];
  await using service = await fakeService({}, (call, response) => {
    if (!call.startsWith('GET /events')) return false;
    response.writeHead(200, { 'content-type': 'text/event-stream' }).end(events.join(''));
    return true;
  });
  const text = await runInProcess(['watch', '--from-index', '6'], at(service));
  assert.is(text.exitCode, 1);
  assert.match(text.stderr, /^conclave: The cluster at \S+ closed the event stream\.\n$/);
  assert.match(
    text.stdout,
    /^[\d:.]+ {2}leader {6}node 2 leads term 3\n[\d:.]+ {2}metadata {4}#8 topic orders created\n$/,
  );
  const json = await runCommand(['watch', '-o', 'json', '--include', 'cluster'], at(service));
  const [first, second] = json.stdout.split('\n');
  assert.equal(JSON.parse(first ?? ''), {
    event: 'cluster',
    id: 7,
    data: { at: 0, kind: 'leader', leader: 2, term: 3 },
  });
  assert.is((JSON.parse(second ?? '') as { id: number }).id, 8);
  assert.equal(service.asked, ['GET /events?include=cluster,metadata&fromIndex=6', 'GET /events?include=cluster']);
});

test('a reader that closes the pipe causes no error, and any other failed write does', async () => {
  const many = Array.from({ length: 20_000 }, (_, number) => ({
    ...(cannedAnswers['GET /topics'] as object[])[0],
    name: `topic-${number}`,
  }));
  await using service = await fakeService({ 'GET /topics': many });
  const closed = await inShell(`topic list -o json | head -c 5`, at(service));
  assert.is(closed, '[{"na');
  const full = await inShell(`topic list -o json > /dev/full; echo $?`, at(service));
  assert.match(full, /^conclave: .*storage is full.*\n1\n$/);
});

/** Both outputs of `conclave` with arguments that a shell parses. */
async function inShell(words: string, environment: Readonly<Record<string, string>>): Promise<string> {
  const main = fileURLToPath(builtFile('src/cli/main.js'));
  const shell = spawn('/bin/sh', ['-c', `exec 2>&1; '${process.execPath}' '${main}' ${words}`], {
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  shell.stdout.on('data', (piece: Buffer) => (output += piece.toString()));
  await withDeadline(words, 30_000, once(shell, 'close'));
  return output;
}

test('a table with any letter is printed where require() cannot load ES modules', async () => {
  await using service = await fakeService({
    'GET /topics': [{ ...(cannedAnswers['GET /topics'] as object[])[0], name: 'zürich' }],
  });
  const environment = { ...at(service), NODE_OPTIONS: '--no-experimental-require-module' };
  assert.match((await runCommand(['topic', 'list'], environment)).stdout, 'zürich');
});

test('only a server without the header of the version is called foreign when the command fails', async () => {
  for (const isConclave of [true, false]) {
    await using service = await fakeService({ 'GET /topics': 5 }, (_call, response) => {
      if (isConclave) response.setHeader('conclave-version', packageVersion());
      return false;
    });
    const { stderr } = await runInProcess(['topic', 'list'], at(service));
    assert.match(stderr, isConclave ? 'This is a bug in Conclave' : 'is not a Conclave cluster');
  }
});

test.run();
