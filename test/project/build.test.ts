/**
 * The build in a small project of the same structure: it rebuilds changed parts, and ignores unfinished output.
 * @long It builds a small project many times.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { listFiles, runProgram } from '../support/project/installed-package.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const root = fileURLToPath(repositoryRoot);
const folder = mkdtempSync(join(tmpdir(), 'conclave-build-'));

const inFolder = (path: string): string => join(folder, path);
const isThere = (path: string): boolean => existsSync(inFolder(path));
const read = (path: string): string => readFileSync(inFolder(path), 'utf8');
function write(path: string, text: string): void {
  mkdirSync(dirname(inFolder(path)), { recursive: true });
  writeFileSync(inFolder(path), text);
}

/** Returns the build's stderr. Rejects with it where the build fails. Nothing may be on stdout. */
async function build(checkout = folder, ...flags: string[]): Promise<string> {
  const { stdout, stderr } = await runProgram(checkout, process.execPath, ['src/build/build.js', ...flags]);
  assert.is(stdout, '');
  return stderr;
}

/** Builds, and saves a file at the moment when the build writes `trigger`. */
async function buildAndSave(path: string, text: string, trigger: string): Promise<void> {
  write(
    'editor.cjs',
    `const fs = require('node:fs');
    const { writeFileSync } = fs;
    fs.writeFileSync = (written, ...rest) => {
      writeFileSync(written, ...rest);
      if (written === '${trigger}') writeFileSync('${path}', ${JSON.stringify(text)});
    };`,
  );
  await runProgram(folder, process.execPath, ['--require', './editor.cjs', 'src/build/build.js']);
}

const test = suite('build');

test.before(() => {
  for (const path of ['src/build', 'src/console/vite.config.ts', 'package-lock.json', 'tsconfig.json']) {
    cpSync(join(root, path), inFolder(path), { recursive: true, filter: (source) => !source.endsWith('package') });
  }
  symlinkSync(join(root, 'node_modules'), inFolder('node_modules'));
  write('package.json', '{ "name": "small", "type": "module" }');
  write('src/console/index.html', '<title>small</title>');
  write('src/console/trace/main.tsx', "document.title = 'small';\n");
  write('src/console/state/numbers.ts', 'export {};\n');
  write('src/runtime/thread.ts', "export { two } from './two.ts';\n");
  write('src/runtime/two.ts', 'export const two = 2;\n');
  write('src/runtime/load-library.ts', 'export {};\n');
  write('src/runtime/without-break.ts', 'export {};\n');
  write('src/cli/launch/request-thread.ts', 'export {};\n');
  write('src/index.ts', 'export {};\n');
  for (const guard of ['descendants', 'windows-descendants']) write(`src/base/platform/${guard}.ts`, 'export {};\n');
  write('src/metadata/apply.ts', 'export {};\n');
  write('src/cli/command.ts', 'export {};\n');
  for (const program of ['bench/run.ts', 'bench/index.ts', 'src/simulation/command/main.ts'])
    write(program, 'export {};\n');
  write('src/service/serve.ts', "export { two } from '../runtime/two.ts';\n");
  write('src/simulation/testing.ts', 'export {};\n');
  write('src/definitions/state-machine.ts', 'export {};\n');
  write('src/cli/main.ts', 'export {};\n');
  const forVitest = ['vitest', 'vitest-events', 'vitest-fixtures'];
  for (const launcher of ['fixture', 'jest', 'node-test', 'uvu', 'testcontainers', ...forVitest]) {
    write(`src/launchers/node/${launcher}.ts`, 'export {};\n');
  }
  for (const actor of [
    'raft-node',
    'metadata-store',
    'user-store',
    'transport-link',
    'etcd-log',
    'broker',
    'schema-registry',
  ]) {
    write(`actors/${actor}.ts`, 'export default 0;\n');
  }
});
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('an interrupted build is ignored, and the next one builds everything', async () => {
  const child = spawn(process.execPath, ['src/build/build.js'], {
    cwd: folder,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const ended = once(child, 'exit');
  await once(child.stderr, 'data');
  // Like Ctrl-C, which reaches the compiler as well.
  process.kill(-Number(child.pid), 'SIGINT');
  assert.equal(await ended, [null, 'SIGINT']);
  assert.match(await build(), /^Building what has changed \(threads, library, page\)/);
  for (const path of ['src/cli/main.js', 'threads/raft-node.cjs', 'page/index.html']) {
    assert.ok(isThere(`dist/${path}`), path);
  }
});

test('without a change it builds and prints nothing', async () => {
  assert.is(await build(), '');
});

test('a change reaches the threads, and the output of a deleted source is deleted', async () => {
  await build(folder, '--types');
  assert.ok(isThere('dist/types/src/runtime/two.d.ts'));
  write('src/runtime/three.ts', 'export const two = 3;\n');
  write('src/runtime/thread.ts', "export { two } from './three.ts';\n");
  write('src/service/serve.ts', 'export {};\n');
  rmSync(inFolder('src/runtime/two.ts'));
  assert.match(await build(), /\(threads, library\)/);
  assert.match(read('dist/threads/thread.cjs'), 'two = 3');
  await build(folder, '--types');
  assert.not(isThere('dist/types/src/runtime/two.d.ts'));
});

test('a change reaches the bundles of a copied checkout', async () => {
  const copy = `${folder}-copy`;
  cpSync(folder, copy, { recursive: true, verbatimSymlinks: true });
  try {
    assert.is(await build(copy), '');
    writeFileSync(join(copy, 'actors/broker.ts'), 'export const five = 5;\nexport default 0;\n');
    writeFileSync(join(copy, 'src/index.ts'), 'export const six = 6;\n');
    await build(copy);
    assert.match(readFileSync(join(copy, 'dist/threads/broker.cjs'), 'utf8'), 'five = 5');
    assert.match(readFileSync(join(copy, 'dist/commonjs/all-exports.cjs'), 'utf8'), 'six = 6');
  } finally {
    rmSync(copy, { recursive: true });
  }
});

test("a change of the compiler's options is a change of every part", async () => {
  write('tsconfig.json', read('tsconfig.json').replace('"strict": true', '"strict": true, "removeComments": true'));
  assert.match(await build(), /\(threads, library, page\)/);
});

test('a change reaches the page from a file outside its folder', async () => {
  write('src/base/text/title.ts', "export const title = 'before';\n");
  write('src/console/trace/main.tsx', "import { title } from '../../base/text/title.ts';\ndocument.title = title;\n");
  write('src/console/tsconfig.json', '{}');
  await build();
  write('src/base/text/title.ts', "export const title = 'after';\n");
  await build();
  assert.match(read('dist/page/trace.js'), 'after');
  write('src/console/trace/main.tsx', "document.title = 'small';\n");
});

test('a source of the page that is saved during a build reaches the next build', async () => {
  const config = read('src/console/vite.config.ts');
  const save = `writeFileSync('src/base/text/heading.ts', "export const heading = 'saved later';")`;
  const plugins = `plugins: mode === 'trace' ? [{ name: 'editor', closeBundle: () => ${save} }] : [],`;
  write(
    'src/console/vite.config.ts',
    `import { writeFileSync } from 'node:fs';\n${config.replace('base:', `${plugins} base:`)}`,
  );
  write('src/base/text/heading.ts', "export const heading = 'saved first';");
  write(
    'src/console/trace/main.tsx',
    "import { heading } from '../../base/text/heading.ts';\ndocument.title = heading;\n",
  );
  await build();
  assert.match(read('dist/page/trace.js'), 'saved first');
  await build();
  assert.match(read('dist/page/trace.js'), 'saved later');
  write('src/console/vite.config.ts', config);
});

test('a module that changes after the library has bundled it reaches the next build', async () => {
  write('src/index.ts', 'export const seven = 7;\n');
  await buildAndSave('src/index.ts', 'export const eight = 8;\n', 'dist/library/vitest.js');
  await build();
  assert.match(read('dist/commonjs/all-exports.cjs'), 'eight = 8');
});

test('an edit that the build has read is undone with its source', async () => {
  write('src/cli/main.ts', 'export const nine = 9;\n');
  await buildAndSave('src/cli/main.ts', 'export const ten = 10;\n', 'dist/commonjs/package.json');
  assert.match(read('dist/src/cli/main.js'), 'ten = 10');
  write('src/cli/main.ts', 'export const nine = 9;\n');
  await build();
  assert.match(read('dist/src/cli/main.js'), 'nine = 9');
});

test('an edit of types alone reaches the source maps of the bundles', async () => {
  const maps = ['dist/threads/thread.cjs.map', 'dist/library/load-library.cjs.map'];
  write('src/runtime/load-library.ts', "export { two } from './three.ts';\n");
  await build();
  const before = maps.map(read);
  write('src/runtime/three.ts', `export type Count = number;\n${read('src/runtime/three.ts')}`);
  await build();
  for (const [index, path] of maps.entries()) assert.is.not(read(path), before[index], path);
});

test('the licence of a bundled package lies beside its bundle, for as long as the bundle has the package', async () => {
  const licences = (): string[] => listFiles(inFolder('dist')).filter((path) => /\.licen[cs]e/i.test(path));
  const ofLibrary = [
    'commonjs/piscina.LICENSE',
    ...['ansi-regex', 'get-east-asian-width', 'string-width', 'strip-ansi'].map((name) => `library/${name}.license`),
  ];
  write('src/console/trace/main.tsx', "import { h } from 'preact';\nconsole.log(h);\n");
  write('actors/broker.ts', "export { produce } from 'immer';\nexport default 0;\n");
  await build();
  assert.equal(licences(), [...ofLibrary, 'page/preact.LICENSE', 'threads/immer.LICENSE', 'threads/jose.LICENSE.md']);
  assert.is(read('dist/page/preact.LICENSE'), read('node_modules/preact/LICENSE'));
  write('src/console/trace/main.tsx', "document.title = 'small';\n");
  write('actors/broker.ts', 'export default 0;\n');
  await build();
  assert.equal(licences(), [...ofLibrary, 'threads/jose.LICENSE.md']);
});

test('a bundled package without a licence fails the build', async () => {
  write('src/console/node_modules/@some/thing/index.js', "document.title = 'thing';\n");
  write('src/console/trace/main.tsx', "import '@some/thing';\n");
  const error = await build().catch((failure: unknown) => failure);
  assert.match(String(error), 'The bundled package @some/thing has no licence file');
  write('src/console/trace/main.tsx', "document.title = 'small';\n");
});

test('a missing output file is written again', async () => {
  rmSync(inFolder('dist/threads/broker.cjs'));
  await build();
  assert.ok(isThere('dist/threads/broker.cjs'));
});

for (const [part, flags, source, problem] of [
  ['library', [], 'export const two = ;', /main\.ts:1:20/],
  ['types', ['--types'], "export const two: number = 'two';", /main\.ts\(1,14\): error TS2322/],
] as const) {
  test(`a failed build of the ${part} names the file and the part until the error is fixed`, async () => {
    write('src/cli/main.ts', source);
    for (const _attempt of ['first', 'second']) {
      const error = await build(folder, ...flags).catch((failure: unknown) => failure);
      assert.instance(error, Error);
      assert.match((error as Error).message, problem);
      assert.match((error as Error).message, `The build of the ${part} failed`);
    }
    write('src/cli/main.ts', 'export const two = 2;\n');
    await build(folder, ...flags);
    assert.is(await build(folder, ...flags), '');
  });
}

test('a type error does not keep the bundles from being built', async () => {
  write('src/cli/main.ts', "export const four: number = 'four';\n");
  assert.match(await build(), '(library)');
  assert.match(read('dist/src/cli/main.js'), 'four = "four"');
});

test('builds that start together leave the bundles complete', async () => {
  write('src/runtime/three.ts', 'export const two = 11;\n');
  await Promise.all([build(), build(), build()]);
  assert.match(read('dist/threads/thread.cjs'), 'two = 11');
  assert.is(await build(), '');
});

test('the lock of a killed build does not hold up the next one', async () => {
  write('dist/build.lock', String(spawnSync('true').pid));
  write('src/runtime/three.ts', 'export const two = 12;\n');
  await build();
  assert.match(read('dist/threads/thread.cjs'), 'two = 12');
});

test.run();
