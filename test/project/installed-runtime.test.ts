/**
 * The wheel and the jar that use the Node on PATH, and the runtime in them, unpacked outside the checkout.
 * @proof It packs both, and starts clusters from the runtime.
 * @quick
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unzipSync, type Unzipped } from 'fflate';
import { Kafka, logLevel } from 'kafkajs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findFreePorts } from '../../bench/peers/free-ports.ts';
import { must } from '../../src/base/errors/assert.ts';
import { oldestLinux, oldestMacOs } from '../../src/build/package/carried-node.ts';
import { listFiles, packages, packed, runProgram, type Output } from '../support/project/installed-package.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const RUNTIME = 'conclave/runtime_files/';

const test = suite('the runtime in the wheel and the jar');
const folder = mkdtempSync(join(tmpdir(), 'conclave-runtime-'));
const main = join(folder, 'dist/src/cli/main.js');
let wheel: Unzipped = {};
let jar: Unzipped = {};
let runtime: Unzipped = {};

const textIn = (files: Unzipped, path: string): string => Buffer.from(must(files[path], path)).toString();
const sha256 = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest();
const conclave = (...words: string[]): Promise<Output> => runProgram(folder, process.execPath, [main, ...words]);

test.before(async () => {
  const paths = await packages();
  wheel = unzipSync(readFileSync(paths.wheel));
  jar = unzipSync(readFileSync(paths.jar));
  runtime = unzipSync(must(jar['conclave/runtime.zip'], 'the jar has the runtime'));
  for (const [path, bytes] of Object.entries(runtime)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
});
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('both have the same runtime, and name its checksums', () => {
  const rowsOf = (files: Unzipped, prefix = ''): string[] =>
    Object.entries(files).map(
      ([path, bytes]) => `${prefix}${path},sha256=${sha256(bytes).toString('base64url')},${bytes.length}`,
    );
  const record = must(Object.keys(wheel).at(-1), 'the wheel ends with its record');
  const rows = rowsOf(wheel).slice(0, -1);
  assert.equal(textIn(wheel, record).split('\n'), [...rows, `${record},,`, '']);
  assert.equal(
    rows.filter((row) => row.startsWith(RUNTIME)),
    rowsOf(runtime, RUNTIME),
  );
  assert.is(
    textIn(jar, 'conclave/runtime.sha256'),
    sha256(must(jar['conclave/runtime.zip'], 'it is there')).toString('hex'),
  );
});

test('the pom in the jar has the version of the runtime', () => {
  const { version } = JSON.parse(textIn(runtime, 'package.json')) as { version: string };
  const pom = textIn(jar, 'META-INF/maven/test.conclave/conclave-junit/pom.xml').replace(/\s/g, '');
  assert.match(pom, `<artifactId>conclave-junit</artifactId><version>${version}</version>`);
});

test("only the jar for the embedded broker replaces Spring's classes, and it needs the main jar of its version", async () => {
  const { version } = JSON.parse(textIn(runtime, 'package.json')) as { version: string };
  assert.not.match(await packed('embedded-kafka-jar'), /-[\d.]+\.jar$/);
  const embedded = unzipSync(readFileSync(await packed('embedded-kafka-jar')));
  const replacing = (files: Unzipped): string[] => Object.keys(files).filter((path) => /^org\/.*class$/.test(path));
  assert.equal([replacing(jar).length, replacing(embedded).length], [0, 2]);
  const pom = textIn(embedded, 'META-INF/maven/test.conclave/conclave-embedded-kafka/pom.xml').replace(/\s/g, '');
  for (const name of ['conclave-embedded-kafka', 'conclave-junit'])
    assert.match(pom, `<artifactId>${name}</artifactId><version>${version}</version>`);
});

test('the runtime has no types, maps, documents, native modules or tools of development', () => {
  const surplus =
    /\.([cm]?ts|map|node)$|(?<!licen[cs]e)\.md$|^dist\/(test|code-cache|src\/(build|launchers|console))\//i;
  assert.equal(
    Object.keys(runtime).filter((path) => surplus.test(path)),
    [],
  );
});

test('each package in the runtime has its licence file, except one that is published without any', () => {
  const paths = Object.keys(runtime);
  const folders = new Set(paths.flatMap((path) => /^node_modules\/(?:@[^/]+\/)?[^/]+\//.exec(path) ?? []));
  const isLicensed = (name: string): boolean => paths.some((path) => path.toLowerCase().startsWith(`${name}licen`));
  assert.equal(
    [...folders].filter((name) => !isLicensed(name)),
    ['node_modules/@cfworker/json-schema/'],
  );
  assert.match(textIn(runtime, 'node_modules/@cfworker/json-schema/package.json'), '"license": "MIT"');
});

test('it runs in the background with the sample topics, logs, the page and each format of schemas', async () => {
  const [http = 0, registry = 0] = await findFreePorts(2);
  const addresses = ['--port', '0', '--listen', `127.0.0.1:${http}`, '--schema-registry', `127.0.0.1:${registry}`];
  await conclave('up', '--detach', '--nodes', '1', '--log-level', 'error', ...addresses);
  try {
    assert.is(await (await fetch(`http://127.0.0.1:${http}/`)).text(), textIn(runtime, 'dist/page/index.html'));
    const schemas = { AVRO: '"string"', JSON: '{"type":"string"}', PROTOBUF: 'syntax = "proto3"; message A {}' };
    for (const [schemaType, schema] of Object.entries(schemas)) {
      const request = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ schemaType, schema }),
      };
      const response = await fetch(`http://127.0.0.1:${registry}/subjects/${schemaType}/versions`, request);
      assert.is(response.status, 200, await response.text());
    }
  } finally {
    await conclave('down', '--url', `127.0.0.1:${http}`);
  }
});

/** There is no container: this machine stands for it, with free ports on 127.0.0.1 and a folder as the volume. */
test('the command and the health check of the Containerfile, twice on one volume', async () => {
  const [kafka = 0, http = 0] = await findFreePorts(2);
  const file = must(readProjectFile('src/build/Containerfile'), 'it is there')
    .replaceAll('"/data"', JSON.stringify(join(folder, 'data')))
    .replaceAll('7400', String(http));
  const wordsAfter = (start: string): string[] =>
    JSON.parse(new RegExp(`^${start} (\\[.*)`, 'm').exec(file)?.[1] ?? '') as string[];
  const [program, ...check] = wordsAfter('HEALTHCHECK .* CMD');
  assert.equal([program, wordsAfter('ENTRYPOINT')], ['conclave', ['conclave']]);
  const variables = [...file.matchAll(/^ENV (.*)/gm)].map(([, variable = '']) => variable);
  const command = [process.execPath, main, ...wordsAfter('CMD'), '--listen', `127.0.0.1:${http}`];
  mkdirSync(join(folder, 'data'));
  for (const added of [['KAFKA_CREATE_TOPICS=orders:1:1'], []]) {
    const words = [
      ...variables,
      ...added,
      `KAFKA_LISTENERS=PLAINTEXT://127.0.0.1:${kafka}`,
      `KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.1:${kafka}`,
      ...command,
    ];
    const service = spawn('env', words, { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
    const exited = once(service, 'exit');
    try {
      const healthy = conclave(...check, '--exit-when-healthy', '--timeout', '4m');
      await Promise.race([healthy, exited.then(() => assert.unreachable('the service has ended'))]);
      const admin = new Kafka({ brokers: [`127.0.0.1:${kafka}`], logLevel: logLevel.NOTHING }).admin();
      assert.equal(await admin.listTopics().finally(() => admin.disconnect()), ['orders']);
    } finally {
      service.kill();
      await exited;
    }
  }
});

test('the step of the Containerfile that fills the code cache', async () => {
  const step = /^RUN conclave (.*)/m.exec(must(readProjectFile('src/build/Containerfile'), 'it is there'))?.[1];
  const line = `"$0" "$1" ${must(step, 'it runs the command').replaceAll('/tmp/', './')}`;
  const cache = join(folder, 'dist/code-cache');
  rmSync(cache, { recursive: true, force: true });
  await runProgram(folder, 'env', ['CONCLAVE_CODE_CACHE=', 'sh', '-c', line, process.execPath, main]);
  assert.match(listFiles(cache).join(), 'broker');
});

test('a wheel asks for the newest system that its Node names', () => {
  assert.is(oldestLinux(Buffer.from('\0GLIBC_2.9\0GLIBC_2.28\0GLIBCXX_3.4.30\0GLIBC_2.2.5\0')), 'manylinux_2_28');
  assert.is(oldestLinux(Buffer.from('\0libc.musl-x86_64.so.1\0')), null);
  assert.is(oldestMacOs(' platform 1\n    minos 11.0\n      sdk 15.0\n'), 'macosx_11_0');
  assert.is(oldestMacOs(' platform 1\n    minos 13.5\n      sdk 15.0\n'), 'macosx_14_0');
});

test('packing refuses an unknown name, and without Maven says what to install or leave out', async () => {
  const failure = (name: string): Promise<string> =>
    runProgram(fileURLToPath(repositoryRoot), 'env', [
      'PATH=',
      process.execPath,
      'src/build/package/main.ts',
      name,
    ]).then(
      () => 'it succeeded',
      (error: unknown) => (error as Error).message,
    );
  assert.match(await failure('egg'), /Unknown package "egg"\.\nUsage: .* wheel \| jar /);
  assert.match(await failure('jar'), /mvn is not on PATH\.\n.*Maven 3\.10 .* -- tarball wheel /);
});

test.run();
