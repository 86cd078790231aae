/**
 * Schemas from files: `conclave schema` and `--schemas`.
 * @long It starts clusters and processes.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { describeError, exitCodeOf } from '../../../src/cli/errors.ts';
import type { RemoteRequest } from '../../../src/cli/remote/verbs.ts';
import { workRemote } from '../../../src/cli/remote/work-remote.ts';
import { mainFile, runCommand, startCommand } from '../../support/cli/command.ts';
import { folderOf, note, price, PROJECT, record, SUBJECTS } from '../../support/registry/schema-project.ts';
import { assertFailure } from '../command-runs.ts';

const test = suite('schemas from files');

const root = mkdtempSync(join(tmpdir(), 'conclave-schemas-'));
test.after(() => rmSync(root, { recursive: true }));

const SMALL = ['--nodes', '1', '--brokers', '1'];

test('a folder that is missing or has no schemas is a mistake of the command line', async () => {
  assertFailure(await runCommand(['up', '--schemas', join(root, 'absent')]), 2, /schemas in \S+absent: no such file/);
  assertFailure(await runCommand(['up', '--schemas', folderOf(root, { 'a.json': '1' })]), 2, /it has no \.avsc/);
});

test('a launcher borrows the cluster of run only if that has its schemas', async () => {
  const schemas = folderOf(root, PROJECT);
  const words = ['run', ...SMALL, '--schemas', schemas, '--', process.execPath, '-e'];
  const script = `const { spawn } = require('node:child_process');
    const launch = (...flags) => spawn(process.execPath, [${JSON.stringify(mainFile)}, 'launch', ...flags]);
    launch('--schemas', ${JSON.stringify(root)}).stderr.on('end', () => {
      const child = launch('--schemas', ${JSON.stringify(schemas)});
      child.stderr.pipe(process.stderr);
      child.stdout.once('data', async (line) => {
        console.log(await (await fetch(JSON.parse(line).schemaRegistryUrl + '/subjects')).text());
        child.stdin.end();
      });
    }).pipe(process.stderr);`;
  const { stdout, stderr } = await runCommand([...words, script]);
  assert.match(stderr, /has 6 schemas; a file NAME-value/);
  assert.is(stderr.match(/package\.json/g)?.length, 1, stderr);
  assert.match(stderr, `Start it with --schemas ${root}.\n`);
  assert.is(stdout, `${JSON.stringify(SUBJECTS)}\n`);
});

test('the verbs register, check, list, show and delete', async () => {
  const folder = folderOf(root, {
    ...PROJECT,
    'bad.avsc': record('shop.Order', price, note),
    'next.avsc': record('shop.Order', price, { ...note, default: '\u001b[2J' }),
  });
  const up = startCommand([
    'up',
    ...SMALL,
    '--empty',
    '--port',
    '0',
    '--listen',
    '0',
    '--schema-registry',
    '0',
    '-o',
    'json',
  ]);
  let url = '';
  /** The exit code and the output. A word with @ in front is a file. */
  const schema = async (line: string): Promise<string> => {
    let output = '';
    const screen = { write: (text: string) => (output += text) };
    const words = `schema ${line} --url ${url}`
      .split(' ')
      .map((word) => (word[0] === '@' ? join(folder, word.slice(1)) : word));
    const request = parseCommandLine(words, { stdout: screen.write, columns: 80 }) as RemoteRequest;
    const terminal = {
      stdout: screen,
      stderr: { write: () => true },
      environment: {},
      interrupt: new AbortController().signal,
    };
    return workRemote(request, terminal).then(
      (code) => `${code} ${output}`,
      (error: unknown) => `${exitCodeOf(error)} ${describeError(error)}`,
    );
  };
  try {
    await up.waitForOutput('its address', (stdout) => (url = /"url":"([^"]+)"/.exec(stdout)?.[1] ?? '') !== '');
    const order = 'orders-value @avro/orders-value.avsc';
    assert.match(await schema(`register ${order}`), /^1 InvalidArgument: Invalid schema.*Money/);
    assert.match(
      await schema('register money @avro/types/money.avsc'),
      /^0 \S+ registered as version 1 of money, with id 1\n$/,
    );
    assert.match(await schema(`check ${order} --reference shop.Money=money`), /^0 .* has no version yet/);
    assert.match(await schema(`register ${order} --reference shop.Money=money@1`), /^0 .* registered as version 1/);
    assert.match(await schema(`register ${order}`), /^0 .* is already version 1 of orders-value, with id 2/);
    const reasons =
      /^1 orders-value would not take \S+:\n {2}[^{}]*note[^{}]*\n {2}It was compared with version 1, under BACKWARD\.\n$/;
    assert.match(await schema('check orders-value @bad.avsc'), reasons);
    assert.match(await schema('check orders-value @bad.avsc -o json'), /^1 \{.*"isCompatible":false/);
    assert.match(
      await schema('register orders-value @bad.avsc'),
      /^1 .*incompatible with subject "orders-value": [^{}]*note/,
    );
    assert.match(await schema('check orders-value @next.avsc'), /^0 \S+ is compatible with orders-value/);
    assert.match(await schema('register orders-value @next.avsc'), /^0 .* version 2/);
    assert.match(
      await schema('show orders-value'),
      /Version +2 \(of 1, 2\)[^]*shop\.Money=money@1[^]*"default": "\\u001B\[2J"/,
    );
    assert.is(
      await schema('show money 1 --raw').then((text) => (JSON.parse(text.slice(2)) as { name: string }).name),
      'Money',
    );
    assert.match(await schema('register shop/id.proto @proto/shop/id.proto'), /^0 /);
    assert.match(await schema('register bills-value @proto/bills-value.proto'), /^0 /);
    assert.match(await schema('register names @package.json'), /^1 .*specify its format/);
    assert.match(await schema('register names @json/name.json --format json'), /^0 /);
    assert.match(
      await schema('list'),
      /^0 SUBJECT +FORMAT +VERSION +ID\nbills-value +PROTOBUF +1 +5\nmoney +AVRO[^]*names +JSON/,
    );
    assert.match(await schema('delete money'), /^1 .*references/);
    assert.is(await schema('delete orders-value 2'), '0 version 2 of orders-value deleted\n');
    assert.is(await schema('delete orders-value --permanent'), '0 2 versions of orders-value deleted\n');
    assert.match(await schema('show orders-value'), /^1 NotFound: .* conclave schema list$/);
    assert.match(await schema(`register offers @next.avsc --reference anything=money`), /^0 /);
    assert.match(await schema(`register offers @avro/orders-value.avsc`), /^0 .* version 2/);
    assert.match(await schema('check a @absent'), /^2 Cannot read /);
  } finally {
    up.child.kill();
    await up.ended;
  }
});

test.run();
