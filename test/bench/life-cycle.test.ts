/**
 * `conclave bench ./load.mjs` from the import to the exit: several loads, teardown, errors and Ctrl-C.
 * @long Each test starts the command.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programs } from '../../src/cli/programs.ts';
import { startCommand, startProgram, type RunningCommand } from '../support/cli/command.ts';
import { isInFull } from '../support/in-full.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('life cycle of a load');

const root = fileURLToPath(repositoryRoot);
const BRIEF = ['--nodes', '1', '--clients', '1', '--warm-up-ms', '0', '--run-ms', '100', '--repeats', '1'];
const READ = '({ store }) => store.listBrokers()';

let folder = '';
test.before(() => void (folder = mkdtempSync(join(tmpdir(), 'conclave-load-'))));
test.after(() => rmSync(folder, { recursive: true, force: true }));

function save(name: string, content: string): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** The program that `conclave bench` starts. Only the tests of signals need the command's process around it. */
const bench = (path: string, ...flags: string[]): RunningCommand =>
  startProgram(programs.bench, [path, ...BRIEF, ...flags]);
const benchInCommand = (path: string, ...flags: string[]): RunningCommand =>
  startCommand(['bench', path, ...BRIEF, ...flags]);

for (const ending of isInFull ? ['a timeout', 'Ctrl-C'] : ['Ctrl-C']) {
  test(`after ${ending}, finished rows are kept, loads are torn down, and the command ends`, async () => {
    const source = `setInterval(() => {}, 1000);
      export const teardown = ({ store }) => store.listBrokers().then(() => console.log('torn down'));
      export const loads = [
        { name: 'first', operation: ${READ} },
        { name: 'second', operation: () => new Promise(() => console.log('hanging')) },
      ];`;
    const json = save('run.json', '');
    const command = benchInCommand(
      save('two.mjs', source),
      '--json',
      json,
      '--timeout-ms',
      ending === 'Ctrl-C' ? '100000' : '5000',
    );
    await command.waitForOutput('the second load', (stdout) => stdout.includes('hanging'));
    if (ending === 'Ctrl-C') command.child.kill('SIGINT');
    const { exitCode, stdout } = await command.ended;
    assert.is.not(exitCode, 0);
    assert.match(stdout, /\nfirst +1 /);
    assert.match(stdout, /torn down.*hanging.*torn down/s);
    assert.match(readFileSync(json, 'utf8'), /"conclave".*"load": "first".*"error": "(Timed out|Interrupted)/s);
  });
}

test('each build gets its own instance of the module and of its files', async () => {
  save('count.mjs', 'export default { setups: 0 };');
  save('count.cjs', 'exports.setups = 0;');
  const load = `{ operation, name: 'reads', setup() { console.log('setup', ++count.setups); } }`;
  const paths = [
    save('load.mjs', `import count from './count.mjs'; const operation = ${READ}; export default ${load};`),
    save('load.cjs', `const count = require('./count.cjs'), operation = ${READ}; module.exports = ${load};`),
  ];
  for (const path of paths) assert.match((await bench(path, '--checkout', root).ended).stdout, 'setup 1\nsetup 1\n');
});

test("the checkout's instance of a load imports the checkout as conclave", async () => {
  for (const name of ['node_modules', 'other/dist/library']) mkdirSync(join(folder, name), { recursive: true });
  symlinkSync(root, join(folder, 'node_modules/conclave'), 'junction');
  save('other/package.json', '{ "type": "module" }');
  save('other/dist/library/index.js', `export * from 'conclave'; export const build = 'other';`);
  const source = `import * as conclave from 'conclave';
    export const operation = ${READ}, setup = () => console.log(conclave.build ?? 'own');`;
  const { stdout, stderr } = await bench(save('imports.mjs', source), '--checkout', join(folder, 'other')).ended;
  assert.match(stdout, 'own\nother\n');
  assert.not.match(stderr, 'Deprecation');
});

if (isInFull)
  test('a second Ctrl-C skips the teardown, and removes the temporary folder', async () => {
    const source = `process.env.TMPDIR = ${JSON.stringify(folder)};
    export const operation = () => new Promise(() => process.kill(process.pid, 'SIGINT')), teardown = operation;`;
    const { exitCode, stderr } = await benchInCommand(save('twice.mjs', source), '--durability', 'os').ended;
    assert.is(exitCode, 130);
    assert.not.match(stderr, 'has not finished');
    assert.not.match(readdirSync(folder).join(), 'conclave-bench-');
  });

if (isInFull)
  test('a repeated SIGTERM does not cut the teardown short', async () => {
    const source = `export const operation = () => new Promise(() => process.kill(process.pid, 'SIGTERM'));
    export function teardown() {
      process.kill(process.pid, 'SIGTERM');
      console.log('torn down');
    }`;
    assert.match((await benchInCommand(save('signals.mjs', source)).ended).stdout, 'torn down');
  });

if (isInFull)
  test('loads beside an operation are refused', async () => {
    const source = `export const operation = ${READ}, loads = [{ name: 'small' }];`;
    const { exitCode, stderr } = await bench(save('both.mjs', source)).ended;
    assert.is(exitCode, 2);
    assert.match(stderr, 'exports both "operation" and "loads"');
  });

test('--only takes names with commas, and --json creates its folder', async () => {
  const source = `export const loads = ['1', '1,024', '2', '3'].map((name) => ({ name, operation: ${READ} }));`;
  const json = join(folder, 'results', 'run.json');
  const { exitCode, stderr } = await bench(save('commas.mjs', source), '--only', '1,024,2', '--json', json).ended;
  assert.is(exitCode, 0, stderr);
  assert.equal(readFileSync(json, 'utf8').match(/(?<="load": ")[^"]+/g), ['1,024', '2']);
});

for (const [mistake, advice] of [
  [`stateMachine = './machine.mjs'`, /^bench: stateMachine must be a URL.*\n$/],
  ['clusterOptions = { broker: 3 }', /^bench: .*Did you mean "brokers"\?\n$/],
  ['clusterOptions = { nodes: 5 }', /use --nodes/],
  ['tearDown = () => {}', /Did you mean "teardown"/],
  ['setup = (=>', /To see the line/],
] as const) {
  test(`${mistake} is refused with advice`, async () => {
    const { exitCode, stderr } = await bench(save('wrong.mjs', `export const operation = ${READ}, ${mistake};`)).ended;
    assert.match(stderr, advice);
    assert.is(exitCode, 2);
  });
}

test('a forgotten await is named', async () => {
  const source = `export async function operation() { Promise.reject(new Error('lost')); }`;
  const { exitCode, stderr } = await bench(save('lost.mjs', source)).ended;
  assert.is(exitCode, 1);
  assert.match(stderr, 'did not await');
});

if (isInFull)
  test('an operation that waits for nothing gets a warning, although no call is rejected', async () => {
    const source = `export async function operation({ store }, sequence) { if (sequence === 0) store.listBrokers(); }`;
    assert.match((await bench(save('unawaited.mjs', source)).ended).stderr, 'has waited for nothing');
  });

if (isInFull)
  test('a flag before the load is refused with advice', async () => {
    const { exitCode, stderr } = await startCommand(['bench', '--rate', '100', './load.mjs']).ended;
    assert.is(exitCode, 2);
    assert.match(stderr, 'conclave bench ./load.mjs [flags]');
  });

test('--compare reads a byte order mark, warns of other settings, and refuses failures and a damaged file', async () => {
  const path = save('reads.mjs', `export const operation = ${READ};`);
  const saved = JSON.stringify({
    configuration: { runMs: 400 },
    figures: [{ name: 'reads, 1 node, 1 client, memory', value: 1 }],
  });
  const compare = async (text: string): Promise<string> =>
    (await bench(path, '--compare', save('saved.json', text)).ended).stderr;
  assert.match(await compare(`\uFEFF${saved}`), 'runMs was 400, and is now 100');
  assert.match(await compare(saved.replace('{', '{"measurements":[{"failed":1}],')), 'Save a run without failures');
  assert.match(await compare(saved.slice(0, -1)), /saved.json is not a file written by --json: .*JSON/);
  assert.match(await compare(saved.replace('1 node', '3 nodes')), /It has "reads, 3 nodes.*measures "reads, 1 node/);
  assert.match(await compare('{"figures":[null]}'), 'is not a file written by --json');
});

if (isInFull)
  test('a saved run is long enough for recurring stalls, and a compared run takes the saved length', async () => {
    const path = save('lengths.mjs', `export const maxOperations = 5, operation = ${READ};`);
    const json = join(folder, 'lengths.json');
    const savedLength = async (...flags: string[]): Promise<unknown> => {
      await startProgram(programs.bench, [path, '--nodes=1', '--repeats=1', '--json', json, ...flags]).ended;
      return /"runMs": (\d+)/.exec(readFileSync(json, 'utf8'))?.[1];
    };
    assert.is(await savedLength('--warm-up-ms=0'), '400');
    assert.is(await savedLength(), '1500');
    const earlier = save('earlier.json', readFileSync(json, 'utf8').replace('"runMs": 1500', '"runMs": 120'));
    assert.is(await savedLength('--compare', earlier), '120');
  });

if (isInFull)
  test('the examples run, and a profile survives a killed leader', async () => {
    const produced = await bench(
      join(root, 'bench/examples/producer.mjs'),

      '--rate',
      '50',
      '--charts',
      folder,
    ).ended;
    assert.is(produced.exitCode, 0, produced.stderr);
    assert.match(readFileSync(join(folder, 'latency.svg'), 'utf8'), 'p99 of produce 16384 B');
    const flags = ['--only', 'leader killed', '--nodes', '3', '--rate', '100', '--run-ms', '1000', '--profile'];
    const { stdout } = await bench(join(root, 'bench/examples/leader-faults.mjs'), ...flags).ended;
    assert.match(stdout, /\nleader killed +3 .*BUSY TIME/s);
  });

if (isInFull)
  test("a load's beforeExit handler runs to its end, and only once", async () => {
    const source = `export const operation = ${READ};
    process.on('beforeExit', () => setTimeout(() => console.log('flushed'), 10));`;
    const { exitCode, stdout } = await bench(save('before-exit.mjs', source)).ended;
    assert.is(exitCode, 0);
    assert.equal(stdout.match(/flushed/g), ['flushed']);
  });

test.run();
