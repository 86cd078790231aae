/**
 * Each launcher on Windows, from its package, in a folder with a blank and an accent, and with foreign NODE_OPTIONS.
 * @proof It needs Python and a JDK for Windows.
 */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { inRepository, prepareGo, prepareJava, preparePython, READ, writeSchemas } from '../launchers/programs.ts';
import { download } from '../support/project/downloads.ts';
import { packed, runProgram } from '../support/project/installed-package.ts';
import {
  runInWine,
  runNode,
  toWindowsPath,
  windowsJava,
  windowsNode,
  windowsPython,
  windowsSuite,
  type WineResult,
} from '../support/windows/wine.ts';

const FOREIGN = { NODE_OPTIONS: '--require "./no & agent.cjs" --no-such-flag' };
const PRINT_OPTIONS = ['run', '--brokers=1', '--', 'cmd.exe', '/c', 'set', 'NODE_OPTIONS'];
const WHEELS = ['pytest==9.2.0', 'colorama==0.4.6'];
const JUNIT = 'junit-platform-console-standalone';
const JUNIT_VERSION = '1.12.2';

/** The harness starts Python from a Node, which must not get these options. */
const WITH_FOREIGN = `
import os, subprocess, sys
sys.exit(subprocess.call(sys.argv[1:], env=os.environ | ${JSON.stringify(FOREIGN)}))
`;

const PYTEST = `
import pytest

@pytest.fixture(scope="session")
def kafka_options():
    return {"brokers": 1, "topics": ["orders"], "schemas": "schémas 日本"}

@pytest.mark.parametrize("drink", ["tea", "café"])
def test_each_begins_empty(kafka_cluster, drink):
    kafka_cluster.topic("orders").send(drink)
    assert [message.value for message in kafka_cluster.topic("orders").messages()] == [drink]
`;

const JUNIT_TEST = `
import conclave.*;
import org.junit.jupiter.api.*;

@ConclaveTest(brokers = 1, topics = "orders", schemas = "schémas 日本")
class OrdersTest {
  @RepeatedTest(2)
  void eachBeginsEmpty(KafkaCluster cluster) {
    cluster.topic("orders").send("tea");
    Assertions.assertEquals(1, cluster.topic("orders").messages().size());
  }
}`;

const NODE_TEST = `
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testCluster } from 'conclave/node-test';

const cluster = testCluster({ brokers: 1, topics: ['orders'], schemas: 'schémas 日本' });
for (const drink of ['tea', 'café']) {
  test(drink, async () => {
    await cluster.topic('orders').send(drink);
    assert.deepEqual((await cluster.topic('orders').messages()).map(({ value }) => value), [drink]);
  });
}`;

const { test, run } = windowsSuite('the launchers on Windows');

function succeeds({ status, stdout, stderr }: WineResult, expected: RegExp | string = /^/): void {
  assert.is(status, 0, stdout + stderr);
  assert.match(stdout, expected);
}

test('Python: pip installs the wheel, pytest passes, and the command hands NODE_OPTIONS on', async (cwd) => {
  writeSchemas(cwd);
  writeFileSync(join(cwd, 'test_orders.py'), PYTEST);
  writeFileSync(join(cwd, 'with_foreign.py'), WITH_FOREIGN);
  const forWindows = ['--platform=win_amd64', '--python-version=3.14', '--only-binary=:all:', ...WHEELS];
  const wheels = await download(`${WHEELS.join('+')}+win-64`, ['python3', '-m', 'pip', 'download', ...forWindows]);
  const python = await windowsPython();
  const options = { cwd, input: '', path: [join(python, '..'), join(python, '../Library/bin')] };
  succeeds(await runInWine(python, ['-m', 'venv', 'venv'], options));
  const inVenv = (...words: string[]): Promise<WineResult> =>
    runInWine(join(cwd, 'venv/Scripts/python.exe'), words, options);
  const sources = ['--no-index', '--ignore-requires-python', '--no-compile', '--find-links', toWindowsPath(wheels)];
  succeeds(await inVenv('-m', 'pip', 'install', ...sources, ...WHEELS, toWindowsPath(await packed('wheel'))));
  succeeds(await inVenv('with_foreign.py', 'venv\\Scripts\\pytest.exe'), '2 passed');
  succeeds(await inVenv('with_foreign.py', 'venv\\Scripts\\conclave.exe', ...PRINT_OPTIONS), FOREIGN.NODE_OPTIONS);
});

test('the JVM: a program with options, and JUnit', async (cwd) => {
  writeSchemas(cwd);
  await prepareJava(cwd);
  const jars = await download(`${JUNIT}-${JUNIT_VERSION}`, [
    'mvn',
    '--batch-mode',
    'org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy',
    `-Dartifact=org.junit.platform:${JUNIT}:${JUNIT_VERSION}`,
    '-DoutputDirectory=.',
  ]);
  cpSync(join(jars, `${JUNIT}-${JUNIT_VERSION}.jar`), join(cwd, 'junit.jar'));
  writeFileSync(join(cwd, 'OrdersTest.java'), JUNIT_TEST);
  const flags = ['--release', '25', '-encoding', 'UTF-8', '-cp', 'conclave.jar:junit.jar'];
  await runProgram(cwd, 'javac', [...flags, 'OrdersTest.java']);
  const options = { cwd, env: { ...FOREIGN, XDG_CACHE_HOME: toWindowsPath(cwd) } };
  const java = await windowsJava();
  const classPath = '--class-path=.;conclave.jar;junit.jar';
  succeeds(await runInWine(java, [classPath, 'Start'], options), READ);
  const junit = ['org.junit.platform.console.ConsoleLauncher', 'execute', '--select-class=OrdersTest'];
  succeeds(await runInWine(java, [classPath, ...junit], options), ' 2 tests successful');
});

test("Go, with the archive's command, which hands NODE_OPTIONS on", async (cwd) => {
  writeSchemas(cwd);
  await prepareGo(cwd, 'GOOS=windows', 'GOARCH=amd64');
  // Only a Node for Windows packs that archive, so it is put together here, from the runtime in the wheel.
  await preparePython(cwd);
  const bin = join(cwd, 'conclave/runtime_files/bin');
  mkdirSync(bin);
  cpSync(await windowsNode(), join(bin, 'node.exe'));
  cpSync(inRepository('src/build/package/conclave.cmd'), join(bin, 'conclave.cmd'));
  const options = { cwd, env: FOREIGN, path: [bin], withoutNode: true };
  succeeds(await runInWine(join(cwd, 'start.exe'), [], options), READ);
  succeeds(await runInWine('cmd.exe', ['/c', 'conclave', ...PRINT_OPTIONS], options), FOREIGN.NODE_OPTIONS);
});

test('Node: node:test, with an agent that prints', async (cwd) => {
  writeSchemas(cwd);
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
  const flags = ['--prefer-offline', '--no-audit', '--no-fund', '--omit=optional', '--no-bin-links'];
  await runProgram(cwd, 'npm', ['install', ...flags, await packed('tarball')]);
  writeFileSync(join(cwd, 'orders.test.mjs'), NODE_TEST);
  writeFileSync(join(cwd, 'agent.cjs'), 'console.log(\'{"level":"info"}\');');
  const env = { NODE_OPTIONS: '--require ./agent.cjs' };
  succeeds(await runNode(['--test', 'orders.test.mjs'], { cwd, env }), /pass 2\s+\S fail 0/);
});

run();
