/**
 * The package: its files, and its types as TypeScript and two linters read them after npm has installed it.
 * @proof It installs the package, and checks its types with several tools.
 * @quick
 */
import { accessSync, constants, readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { installWithNpm } from '../support/project/downloads.ts';
import { must } from '../../src/base/errors/assert.ts';
import {
  installPackage,
  runProgram,
  type InstalledPackage,
  type Output,
} from '../support/project/installed-package.ts';
import { readLinks } from '../support/project/pages.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const documents = ['CHANGELOG.md', 'LICENSE', 'README.md', 'package.json'];
/** Sources that the built files read. */
const readSources = [
  'src/cli/sample-topics.yaml',
  'bench/kafka/Loads.java',
  'bench/kafka/Cycle.java',
  'bench/kafka/Suite.java',
];

/** The pages of the manual beside the code, with their pictures, the recipes, and the sources of the Go module. */
const isManual = (path: string): boolean =>
  /^(src|actors|bench|test)\/.*\.(md|svg|png)$|^src\/launchers\/go\/|^bench\/examples\/|^test\/recipes\/([\w.-]+\.js$|[\w-]+\/)/.test(
    path,
  );

/** Files that are neither documents nor programs, nor types of a program. */
function surplusIn(files: readonly string[]): string[] {
  const isBuilt = (path: string): boolean =>
    /^dist\/(?!test\/|actors\/|packages\/|declarations\/|src\/(?!cli\/main\.js))/.test(path);
  const isKept = (path: string): boolean => !/\.(map|tsbuildinfo)$|(^|\/)\./.test(path);
  const isTyped = (path: string): boolean =>
    !/\.[cm]?ts$/.test(path) || /^dist\/(types|commonjs)\/.*\.d\.ts$/.test(path);
  return files.filter(
    (path) =>
      !documents.includes(path) &&
      !isManual(path) &&
      !readSources.includes(path) &&
      !path.startsWith('bench/peers/go/') &&
      !(isBuilt(path) && isKept(path) && isTyped(path)),
  );
}

/** Relative paths that a module loads, by an import or by URL. In a bundle, a URL may name the place of its module. */
function loadedBy(text: string): string[] {
  const quoted =
    /(?:\bfrom|\bimport\(?|\brequire\(|\bURL\()\s*['"](\.{1,2}\/[^'"]+\.c?js)['"](?:, urlFromBundle\("([^"]+)")?/g;
  return [...text.matchAll(quoted)].map(([, target = '', module = '']) => posix.join(posix.dirname(module), target));
}

/** Files that modules of the package load, but that the package lacks. */
function missingFrom(files: readonly string[], read: (path: string) => string): string[] {
  const there = new Set(files);
  return files
    .filter((path) => /\.c?js$/.test(path))
    .flatMap((path) => loadedBy(read(path)).map((target) => posix.join(posix.dirname(path), target)))
    .filter((target) => !there.has(target));
}

/** Files that pages of the package link to, but that the package lacks. */
function brokenLinksIn(files: readonly string[], read: (path: string) => string): string[] {
  return files
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) =>
      readLinks(read(path))
        .map((link) => link.replace(/#.*/, ''))
        .filter((link) => link !== '' && !files.includes(posix.join(posix.dirname(path), link)))
        .map((link) => `${path}: ${link}`),
    );
}

const files = suite('package files');

files('the command is built as a program: npx makes its link once, and whatever is built later must run by it', () => {
  accessSync(builtFile('src/cli/main.js'), constants.X_OK);
});

files('tests, maps, sources and what the compiler notes are surplus', () => {
  const surplus = [
    'dist/test/run.js',
    'dist/actors/raft-node.js',
    'dist/src/index.js.map',
    'dist/tsconfig.tsbuildinfo',
    'dist/threads/broker.d.ts',
    'dist/src/index.ts',
    'dist/src/index.d.ts',
    'src/index.ts',
    'test/run.ts',
    '.npmrc',
  ];
  const kept = [
    'package.json',
    'dist/src/cli/main.js',
    'dist/types/src/index.d.ts',
    'dist/threads/a.cjs',
    'dist/page/a.css',
  ];
  assert.equal(surplusIn([...kept, ...surplus]), surplus);
});

files('a file that another one loads and the package lacks is missing', () => {
  const texts: Record<string, string> = {
    'dist/a.js': "import x from './b.js';\nconst y = await import('./c.js');\nexport { z } from '../d.js';",
    'dist/f.js': `new URL('./g.js', urlFromBundle("../src/h/i.js"))`,
    'dist/b.js': "new Worker(new URL('./worker.js', import.meta.url));\nrequire('./e.cjs');",
  };
  const missing = missingFrom(Object.keys(texts), (path) => texts[path] ?? '');
  assert.equal(missing, ['dist/c.js', 'd.js', 'src/h/g.js', 'dist/worker.js', 'dist/e.cjs']);
});

files('a link from a page to a file that the package lacks is found', () => {
  const texts: Record<string, string> = {
    'README.md': '[a](src/README.md#b) [c](test/c.ts)',
    'src/README.md': '[d](#e)',
  };
  assert.equal(
    brokenLinksIn(Object.keys(texts), (path) => texts[path] ?? ''),
    ['README.md: test/c.ts'],
  );
});

files.run();

const root = fileURLToPath(repositoryRoot);
const installed = suite('types and files of the installed package');
let place: InstalledPackage | undefined;

const here = (): InstalledPackage => must(place, 'it is installed before the first test');
const readInstalled = (path: string): string =>
  readFileSync(join(here().folder, 'node_modules/conclave', path), 'utf8');
const tool = (path: string, ...words: string[]): Promise<Output> =>
  runProgram(here().folder, process.execPath, [join(root, 'node_modules', path), ...words]);

installed.before(async () => {
  place = await installPackage();
});
installed.after(() => place?.remove());

installed('contains the programs, their types and four documents', () => {
  assert.equal(surplusIn(here().files), []);
  assert.equal(
    [...documents, ...readSources].filter((path) => !here().files.includes(path)),
    [],
  );
});

installed('has fewer than 1,400 files', () => {
  assert.ok(here().files.length < 1_400, `${here().files.length} files`);
});

installed('has no scripts, so an install runs nothing', () => {
  assert.not.ok('scripts' in (JSON.parse(readInstalled('package.json')) as object));
});

installed('lacks nothing that its files load', () => {
  assert.equal(missingFrom(here().files, readInstalled), []);
});

installed('imports no package that is installed only for development', () => {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    devDependencies: object;
  };
  const imported = here()
    .files.filter((path) => /^dist\/.*\.(c?js|d\.ts)$/.test(path))
    .flatMap((path) => [...readInstalled(path).matchAll(/(?:from ['"]|require\(")([\w@/-]+)['"]/g)])
    .map(([, name]) => name);
  // Only the entry point for Vitest imports it. The benchmark loads its optional peers with `import()`.
  assert.equal([...new Set(imported).intersection(new Set(Object.keys(devDependencies)))], ['vitest']);
});

installed('has every file that its pages link to', () => {
  assert.equal(brokenLinksIn(here().files, readInstalled), []);
});

installed('publint finds nothing', async () => {
  await tool('publint/src/cli.js', here().tarball, '--strict');
});

installed('its types are found as its modules are, from either kind of module and by bundlers', async () => {
  // Vitest itself can only be imported, and so can the benchmark.
  const rules = ['--profile', 'node16', '--exclude-entrypoints', 'vitest', 'bench'];
  await tool('@arethetypeswrong/cli/dist/index.js', here().tarball, ...rules);
});

const consumer = `
import { ClusterError, startCluster, type Cluster, type TopicInfo } from 'conclave';
import { testCluster, testStore } from 'conclave/jest';
import { defineStateMachine, type StateMachineClient } from 'conclave/state-machine';
import { KafkaContainer, type StartedKafkaContainer } from 'conclave/testcontainers';
import { simulate, type SimulateReport } from 'conclave/testing';

const cluster: Cluster = await startCluster({ nodes: 3 });
const topic: TopicInfo = await cluster.store().createTopic('orders', { partitions: 2, replicationFactor: 1 });
export const name: string = topic.name;
// @ts-expect-error -- a number
await startCluster({ nodes: 'three' });
// @ts-expect-error -- no such property
export const nothing = topic.nothing;
export const report: SimulateReport = simulate({
  stateMachine: () => ({ apply: (entry: Uint8Array) => entry.length, snapshot: () => new Uint8Array(), restore() {} }),
  operations: (random) => new Uint8Array([random.integer(0, 3)]),
});
export const tally = defineStateMachine({
  name: 'tally',
  state: () => ({ counts: new Map<string, number>() }),
  commands: {
    add({ counts }, word: string, step = 1) {
      return counts.set(word, this.index + step).size;
    },
  },
});
const client: StateMachineClient<typeof tally> = testCluster({ stateMachine: new URL('file:///a') }).client(tally);
export const sizes: Promise<number>[] = [client.add('tea'), client.add('tea', 2)];
// @ts-expect-error -- a string
void client.add(1);
// @ts-expect-error -- no such command
void client.remove;
simulate({ stateMachine: tally, operations: (_, { add }) => add('tea'), invariants: { few: ({ counts }) => counts.size < 2 } });
simulate({ stateMachine: tally, invariants: { few: ({ counts }) => counts.size < 2 } });
export const container: Promise<StartedKafkaContainer> = new KafkaContainer('kafka').withKraft().start();
export const servers: string[] = testCluster({ topics: ['orders'], betweenTests: 'keep' }).bootstrapServers;
export const topics: Promise<TopicInfo[]> = testStore({ nodes: 1 }).store().listTopics();
export const isRefusal = (error: unknown): boolean => error instanceof ClusterError && error.code === 'TopicExists';
`;
const kinds = [
  { module: 'nodenext', moduleResolution: 'nodenext' },
  { module: 'esnext', moduleResolution: 'bundler' },
];

for (const kind of kinds) {
  installed(`TypeScript reads its types by the rules of ${kind.moduleResolution}`, async () => {
    writeFileSync(join(here().folder, 'consumer.mts'), consumer);
    const compilerOptions = { ...kind, target: 'es2022', strict: true, noEmit: true, skipDefaultLibCheck: true };
    const configuration = { compilerOptions, files: ['consumer.mts'] };
    const file = `${kind.moduleResolution}.json`;
    writeFileSync(join(here().folder, file), JSON.stringify(configuration));
    await tool('typescript/bin/tsc', '-p', file);
  });
}

for (const module of ['node16', 'commonjs']) {
  installed(`TypeScript 6 reads its types in a CommonJS project with the module setting ${module}`, async () => {
    const text = consumer.replace(
      /^const cluster[^]*(?=^export const report)/m,
      'export const start = startCluster;\n',
    );
    writeFileSync(join(here().folder, 'consumer.cts'), text);
    // These were the rules of "commonjs" before TypeScript 6.
    const rules = module === 'commonjs' ? { moduleResolution: 'node10', ignoreDeprecations: '6.0' } : {};
    const compilerOptions = { module, ...rules, target: 'es2022', strict: true, noEmit: true, skipLibCheck: true };
    writeFileSync(join(here().folder, `${module}.json`), JSON.stringify({ compilerOptions, files: ['consumer.cts'] }));
    // Jest's users need version 6 for ts-jest, and version 7 lacks those rules.
    const compiler = join(await installWithNpm('typescript@6.0.3'), 'node_modules/typescript/bin/tsc');
    await runProgram(here().folder, process.execPath, [compiler, '-p', `${module}.json`]);
  });
}

installed.run();
