/**
 * The package as a user runs it: installed by npm into an empty folder, imported, required, and as a command.
 * @long npm packs and installs it.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findFreePorts } from '../../bench/peers/free-ports.ts';
import { must } from '../../src/base/errors/assert.ts';
import {
  installPackage,
  runProgram,
  type InstalledPackage,
  type Output,
} from '../support/project/installed-package.ts';
import { readProjectFile } from '../support/project/repository.ts';

const installed = suite('installed package');
let place: InstalledPackage | undefined;

const here = (): InstalledPackage => must(place, 'it is installed before the first test');
const program = (name: string, text: string): Promise<Output> => {
  writeFileSync(join(here().folder, name), text);
  return runProgram(here().folder, process.execPath, [name]);
};
const command = (...words: string[]): Promise<Output> =>
  runProgram(here().folder, process.execPath, ['node_modules/.bin/conclave', ...words]);

installed.before(async () => {
  place = await installPackage();
});
installed.after(() => place?.remove());

const work = `
  const cluster = await startCluster({ nodes: 1 });
  const store = cluster.store();
  await store.registerBroker({ id: 1, addr: '127.0.0.1:9092' });
  await store.createTopic('orders', { partitions: 2, replicationFactor: 1 });
  console.log((await store.listTopics()).map(({ name }) => name));
  await cluster.stop();
  const stateMachine = () => {
    let sum = 0;
    return { apply: ([value]) => (sum += value), snapshot: () => Uint8Array.of(sum >> 8, sum & 255),
      restore: ([high, low]) => (sum = high * 256 + low) };
  };
  const { seeds, failure } = simulate({ stateMachine, operations: () => Uint8Array.of(1), seeds: 1 });
  console.log(seeds, failure);
`;
const printed = { stdout: "[ 'orders' ]\n1 undefined\n", stderr: '' };

installed('the libraries of the schema registry are installed, and loaded only when they are needed', async () => {
  const text = `
    const loaded = () => Object.keys(require.cache).some((path) => /protobufjs|cfworker/.test(path));
    require('conclave').startCluster({ nodes: 1, brokers: 1, schemaRegistry: true }).then(async (cluster) => {
      await cluster.topic('a').send('plain');
      await cluster.topic('a').messages();
      console.log(loaded(), (await cluster.topic('a').messages({ as: 'schema' })).length, loaded());
      await cluster.stop();
    });`;
  assert.equal(await program('registry.cjs', text), { stdout: 'false 1 true\n', stderr: '' });
});

installed('import gives a cluster, and prints nothing of its own', async () => {
  const imports = "import { startCluster } from 'conclave';\nimport { simulate } from 'conclave/testing';\n";
  assert.equal(await program('import.mjs', imports + work), printed);
});

installed('require gives a cluster, without a flag and without a warning', async () => {
  const requires = "const { startCluster } = require('conclave');\nconst { simulate } = require('conclave/testing');\n";
  const text = `${requires}(async () => {${work}})();\n`;
  assert.equal(await program('require.cjs', text), printed);
});

installed(
  'require gives the same module as import, and the copy in CommonJS works where Node is not the loader',
  async () => {
    const same =
      "import('conclave').then(({ ClusterError }) => console.log(ClusterError === require('conclave').ClusterError));";
    assert.equal(await program('same.cjs', same), { stdout: 'true\n', stderr: '' });
    assert.equal(
      await runProgram(here().folder, process.execPath, ['--no-experimental-require-module', 'require.cjs']),
      printed,
    );
  },
);

installed('a definition runs in threads and in the simulator, from either kind of module', async () => {
  const definition = "defineStateMachine({ name: 'a', state: () => ({ sum: 1n }), commands: { add: (s) => ++s.sum } })";
  await program('a.mjs', `import { defineStateMachine } from 'conclave/state-machine'; export default ${definition};`);
  await program('a.cjs', `module.exports = require('conclave/state-machine').${definition};`);
  const text = `
    import { startCluster } from 'conclave';
    import { simulate } from 'conclave/testing';
    for (const file of ['./a.mjs', './a.cjs']) {
      const { default: stateMachine } = await import(file);
      const cluster = await startCluster({ nodes: 1, stateMachine: new URL(file, import.meta.url), dataDir: 'sums' });
      const { failure } = simulate({ stateMachine, operations: (_, { add }) => add(), seeds: 1 });
      console.log(await cluster.client(stateMachine).add(), failure);
      await cluster.stop();
    }`;
  assert.equal(await program('defined.mjs', text), { stdout: '2n undefined\n3n undefined\n', stderr: '' });
});

installed('generated calls get strings for a pattern, also where only CommonJS can be loaded', async () => {
  const text = `
    const validate = (value) => (/^[A-Z]{3}$/.test(value) ? { value } : { issues: [] });
    const jsonSchema = { input: () => ({ type: 'string', pattern: '^[A-Z]{3}$' }) };
    const stateMachine = require('conclave/state-machine').defineStateMachine({
      name: 'codes',
      state: () => ({ codes: [] }),
      args: { add: { code: { '~standard': { validate, jsonSchema } } } },
      commands: { add: ({ codes }, code) => codes.push(code) },
    });
    const invariants = { few: ({ codes }) => codes.length < 2 };
    console.log(require('conclave/testing').simulate({ stateMachine, invariants }).failure.check);`;
  const output = await runProgram(here().folder, process.execPath, ['--no-experimental-require-module', '-e', text]);
  assert.equal(output, { stdout: 'invariant: few\n', stderr: '' });
});

installed('the command prints its version, and passes its own failover check', async () => {
  const { version } = JSON.parse(must(readProjectFile('package.json'), 'it is there')) as { version: string };
  assert.equal(await command('--version'), { stdout: `${version}\n`, stderr: '' });
  const { stdout } = await command('up', '--check', '--brokers', '1', '-o', 'json');
  assert.type((JSON.parse(stdout) as { failoverMs: unknown }).failoverMs, 'number');
});

installed('the engine etcd needs no other package, and a missing etcd causes a single line', async () => {
  const [port = 0] = await findFreePorts(1);
  const words = [
    'up',
    '--listen=127.0.0.1:0',
    '--engine',
    'etcd',
    '--endpoints',
    `http://127.0.0.1:${port}`,
    '--timeout',
    '10s',
  ];
  const error = await command(...words).catch((failed: unknown) => failed);
  assert.instance(error, Error);
  assert.match(
    (error as Error).message.trim().split('\n').at(-1) ?? '',
    /^conclave: NoLeader: .*nothing listens on that port/,
  );
});

installed.run();
