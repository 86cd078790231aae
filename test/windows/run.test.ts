/**
 * `conclave run` and `conclave drill` on Windows: what they leave running, their services, and their replay lines.
 * @proof Each test starts a cluster in Wine.
 * @quick
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import type { DrillReport } from '../../src/index.ts';
import { commandLine } from '../../src/base/platform/shell.ts';
import {
  CONCLAVE,
  runInWine,
  runNode,
  toWindowsPath,
  windowsSuite,
  WITHOUT_KEEP_ALIVE,
} from '../support/windows/wine.ts';

const { test, run } = windowsSuite('run and drill on Windows');

const SMALL = ['--nodes', '1', '--brokers', '1'];

/** A batch file starts a program that never ends, as that of npm or Maven may. */
function writeHangingSuite(folder: string): void {
  writeFileSync(join(folder, 'suite.cmd'), '@node hang.cjs\r\n');
  writeFileSync(
    join(folder, 'hang.cjs'),
    "fs = require('fs'); fs.writeFileSync('pid', `${process.pid}`); setTimeout(() => {}, 200_000);",
  );
}

/** Runs Conclave until `then` returns, and reports whether the program of `writeHangingSuite` ends. */
async function outcomeOfProgram(cwd: string, words: readonly string[], then: string): Promise<string> {
  const source = `const until = async (condition) => {
      for (const end = Date.now() + 60_000; !condition() && Date.now() < end; ) await new Promise((go) => setTimeout(go, 100));
      return condition();
    };
    const fs = await import('node:fs');
    const conclave = (await import('node:child_process')).spawn(process.execPath, ${JSON.stringify([CONCLAVE, ...words])}, { stdio: 'ignore' });
    const ended = () => until(() => conclave.exitCode !== null);
    await until(() => fs.existsSync('pid') && fs.statSync('pid').size > 0);
    const pid = Number(fs.readFileSync('pid', 'utf8'));
    ${then};
    const isGone = () => { try { return !process.kill(pid, 0); } catch { return true; } };
    console.log((await until(isGone)) ? 'ended' : process.kill(pid) && 'still running');`;
  writeFileSync(join(cwd, 'watch.mjs'), source);
  const { stdout, stderr } = await runNode(['watch.mjs'], { cwd });
  return (stdout + stderr).trim();
}

test('a drill ends all processes of a test that hangs', async (folder) => {
  writeHangingSuite(folder);
  assert.is(
    await outcomeOfProgram(folder, ['drill', '--timeout', '10s', ...SMALL, '--', 'suite.cmd'], 'await ended()'),
    'ended',
  );
});

test('they end with a killed Conclave', async (folder) => {
  writeHangingSuite(folder);
  assert.is(await outcomeOfProgram(folder, ['run', ...SMALL, '--', 'suite.cmd'], 'conclave.kill()'), 'ended');
});

test('run ends what its command has left in the background', async (folder) => {
  writeHangingSuite(folder);
  const start = `require('child_process').spawn('node', ['hang.cjs'], { detached: true, stdio: 'ignore' });
    setInterval(() => require('fs').existsSync('pid') && process.exit(), 100);`;
  writeFileSync(join(folder, 'start.cjs'), start);
  assert.is(await outcomeOfProgram(folder, ['run', ...SMALL, '--', 'node', 'start.cjs'], 'await ended()'), 'ended');
});

test('a service is killed and doubled, and the faults that need signals are named as left out', async (cwd) => {
  const kafkajs = toWindowsPath(createRequire(import.meta.url).resolve('kafkajs'));
  const relay = `const kafka = new (require(${JSON.stringify(kafkajs)}).Kafka)({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: 0 });
    const [producer, consumer, admin] = [kafka.producer(), kafka.consumer({ groupId: 'relay', heartbeatInterval: 200, maxWaitTimeInMs: 100 }), kafka.admin()];
    const send = (topic) => producer.send({ topic, messages: [{ value: 'one' }] });
    const until = async (condition) => { while (!(await condition())) await new Promise((go) => setTimeout(go, 100)); };
    producer.connect().then(async () => {
      if (process.argv[2] === 'the service') {
        await consumer.subscribe({ topic: 'in', fromBeginning: true });
        return consumer.run({ eachMessage: () => send('out') });
      }
      await send('in');
      await until(async () => (await admin.fetchOffsets({ groupId: 'relay', topics: ['in'] }))[0].partitions[0].offset === '1');
      process.exit((await admin.fetchTopicOffsets('out'))[0].high === '1' ? 0 : 1);
    });`;
  writeFileSync(join(cwd, 'relay.cjs'), relay);
  const only = ['service-killed-before-commit', 'service-doubled', 'service-stopped', 'service-frozen'];
  const drill = [
    CONCLAVE,
    'drill',
    ...SMALL,
    '--topic',
    'in:1',
    '--topic',
    'out:1',
    '--timeout',
    '1m',
    '--output',
    'json',
  ];
  const words = [
    ...drill,
    ...only.flatMap((name) => ['--only', name]),
    '--service',
    'node relay.cjs "the service"',
    '--',
    'node',
    '.\\relay.cjs',
  ];
  const options = { cwd, env: WITHOUT_KEEP_ALIVE, path: [cwd] };
  const { stdout, stderr } = await runNode(words, options);
  assert.ok(stdout.startsWith('{'), stderr);
  const results = new Map((JSON.parse(stdout) as DrillReport).results.map((result) => [result.fault, result]));
  assert.is(results.get('service-killed-before-commit')?.outcome, 'failed');
  assert.match(results.get('service-doubled')?.outcome ?? '', /^(passed|failed|ended early)$/);
  assert.match(JSON.stringify(results.get('service-stopped')), 'Windows has no SIGTERM');
  assert.match(JSON.stringify(results.get('service-frozen')), 'Windows has no SIGSTOP');

  writeFileSync(join(cwd, 'conclave.cmd'), `@node "${CONCLAVE}" %*\r\n`);
  writeFileSync(join(cwd, 'replay.cmd'), `@${results.get('service-killed-before-commit')?.replay}\r\n`);
  const replay = await runInWine('cmd.exe', ['/c', 'replay.cmd'], options);
  assert.match(replay.stdout, /service-killed-before-commit/, replay.stderr);
  assert.is(replay.status, 1);
});

test('cmd.exe gives a program the words of a command line as they were', async (cwd) => {
  const words = [
    '.\\a.js',
    'two words',
    'say "tea" & go',
    'C:\\my shop\\',
    'a\\"b',
    'orders-*#2',
    "it's",
    '',
    'a=b,c',
    '<|>^',
  ];
  writeFileSync(join(cwd, 'show.cjs'), "require('fs').writeFileSync('words', JSON.stringify(process.argv.slice(2)))");
  const line = commandLine(['node', 'show.cjs', ...words, '%PATH%'], true);
  await runNode(['-e', "require('child_process').execSync(process.env.LINE)"], { cwd, env: { LINE: line } });
  assert.equal(JSON.parse(readFileSync(join(cwd, 'words'), 'utf8')), [...words, '%PATH%']);
});

run();
