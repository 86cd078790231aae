/** Node's launcher among the tools of a test: mocks, frozen clocks, a debugger, and a cluster of another release. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Fixture } from '../../../src/launchers/node/fixture.ts';
import { mainFile } from '../../support/cli/command.ts';
import { withDeadline } from '../../support/deadline.ts';
import { runProgram } from '../../support/project/installed-package.ts';
import { repositoryRoot } from '../../support/project/repository.ts';

const test = suite("Node's launcher among tools");
const ROOT = fileURLToPath(repositoryRoot);
const AMONG_MOCKS = ['--test-reporter=tap', 'test/launchers/node/among-mocks.js'];

for (const [kind, words] of Object.entries({
  'its own': AMONG_MOCKS,
  'a borrowed': [mainFile, 'run', '--nodes=1', '--brokers=1', '--', process.execPath, ...AMONG_MOCKS],
})) {
  test(`mocks of the network and a frozen clock do not keep it from ${kind} cluster`, async () => {
    const output = await runProgram(ROOT, process.execPath, words).then(() => '', String);
    assert.match(output, /# pass 2\n# fail 1\n/, output);
    assert.match(output, "error: 'the error of the test'");
  });
}

test('a cluster starts after one continue under --inspect-brk', async () => {
  const script =
    "require('conclave').startCluster({ nodes: 1 }).then((cluster) => cluster.stop()).then(() => console.log('ran'))";
  const child = spawn(process.execPath, ['--inspect-brk=127.0.0.1:0', '--max-old-space-size=999', '-e', script], {
    cwd: ROOT,
  });
  try {
    const [line] = (await once(createInterface(child.stderr), 'line')) as [string];
    // A debugger that connects and leaves lets the program run.
    const attach = `const socket = new WebSocket('${line.slice(line.indexOf('ws://'))}');
      socket.onopen = () => socket.send('{"id":1,"method":"Runtime.runIfWaitingForDebugger"}');
      socket.onmessage = () => process.exit();`;
    await runProgram(ROOT, process.execPath, ['--experimental-websocket', '-e', attach]);
    assert.equal(await withDeadline('the run', 50_000, once(createInterface(child.stdout), 'line')), ['ran']);
  } finally {
    child.kill('SIGKILL');
  }
});

test('a cluster of another major version is refused before it is borrowed', async () => {
  const asked: unknown[] = [];
  const server = createServer(({ url: path }, response) => {
    asked.push(path);
    response.writeHead(200, { 'Conclave-Version': '99.0.0' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  process.env['CONCLAVE_TEST_CLUSTER'] = url;
  try {
    const fixture = new Fixture({}, () => undefined);
    assert.match(await fixture.start().then(() => '', String), /is conclave 99\.0\.0, but this launcher is/);
    await fixture.stop();
    assert.equal(asked, ['/livez']);
  } finally {
    delete process.env['CONCLAVE_TEST_CLUSTER'];
    server.close();
  }
});

const CHANGES: Readonly<Record<string, (cluster: Fixture['cluster']) => Promise<unknown>>> = {
  inProcess: ({ inProcess }) => inProcess.topic('left').send('over'),
  HTTP: ({ url }) =>
    fetch(`${url}/v1/topics`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: '{"name":"left"}',
    }),
};

for (const [way, change] of Object.entries(CHANGES)) {
  test(`a first test that changes the cluster only through ${way} is cleared too`, async () => {
    const fixture = new Fixture({ brokers: 1, quietMs: 0 }, () => undefined);
    try {
      await fixture.beginTest(change, way, null, Infinity);
      await change(fixture.cluster);
      await fixture.endTest(change);
      assert.equal(await fixture.cluster.listTopics(), []);
    } finally {
      await fixture.stop();
    }
  });
}

test.run();
