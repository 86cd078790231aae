/**
 * Builds what has changed since the last build: the program, and with `--tests` the tests as well. Each part leaves a
 * record of the files that it was made from and of the files that it wrote, and is made again when either differs. The
 * record is removed first and written last, so that an interrupted build counts for nothing.
 * Everything is printed to stderr, because `npm start` may print JSON to stdout afterwards.
 */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { constants } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { bundleLibrary, bundleThreads, withSlashes } from './bundles.js';

/** A change of these changes every part. */
const commonSources = () => [
  ...filesBelow('src/build').filter((path) => /\.js(on)?$/.test(path)),
  'tsconfig.json',
  'package.json',
  'package-lock.json',
];

const isPage = (path) => /^(dist\/)?src\/page\//.test(path);

function filesBelow(...folders) {
  return folders
    .filter((folder) => fs.existsSync(folder))
    .flatMap((folder) => fs.readdirSync(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => withSlashes(join(parentPath, name)));
}

/** `make` resolves to the sources where only the tool knows them, and otherwise to nothing. */
const program = {
  name: 'program',
  sources: () => filesBelow('src', 'actors', 'bench').filter((path) => path.endsWith('.ts') && !isPage(path)),
  written: () => filesBelow('dist/src', 'dist/actors', 'dist/bench').filter((path) => !isPage(path)),
  async make(isIntact) {
    await compile(program, isIntact);
    fs.chmodSync('dist/src/cli/main.js', 0o755);
  },
};
const threads = {
  name: 'threads',
  sources: () => readRecord(threads).sources ?? [],
  written: () => filesBelow('dist/threads'),
  make: bundleThreads,
};
const library = {
  name: 'library',
  sources: () => readRecord(library).sources ?? [],
  written: () => filesBelow('dist/library', 'dist/commonjs'),
  async make() {
    const launcher = (name) => `dist/src/launchers/node/${name}.js`;
    const launchers = ['jest', 'node-test', 'testcontainers'].map(launcher);
    const entries = ['dist/src/index.js', 'dist/src/simulation/testing.js', ...launchers];
    const bundled = await bundleLibrary(
      [...entries, launcher('fixture'), launcher('vitest-fixtures')],
      'dist/src/cli/command.js',
    );
    // Only an ES module can import Vitest. In its new place, this one finds the bundles that it imports.
    const vitest = fs.readFileSync(launcher('vitest'), 'utf8').replace(/^\/\/# sourceMappingURL=.*/m, '');
    fs.writeFileSync('dist/library/vitest.js', vitest);
    return [...bundled, launcher('vitest'), ...copyTypes(entries, 'dist/commonjs')];
  },
};
const page = {
  name: 'page',
  // It may import the small files at the top of `src`.
  sources: () => filesBelow('src').filter((path) => isPage(path) || dirname(path) === 'src'),
  written: () => filesBelow('dist/page'),
  async make() {
    const { build } = await import('vite');
    for (const mode of ['production', 'trace'])
      await build({ configFile: 'src/page/vite.config.ts', mode, logLevel: 'warn' });
  },
};
const tests = {
  name: 'tests',
  // A change of the program's types may break a test.
  sources: () => [...filesBelow('test', 'src/page/state'), ...program.sources()].filter((path) => path.endsWith('.ts')),
  written: () => filesBelow('dist/test', 'dist/src/page'),
  make: (isIntact) => compile(tests, isIntact),
};

/** The compiler writes only what has changed since its own notes, which are of use while its output is complete. */
async function compile({ name, written }, isIntact) {
  if (!isIntact) fs.rmSync(`dist/${name}.tsbuildinfo`, { force: true });
  await run('node_modules/typescript-native/bin/tsc', '-p', `src/build/tsconfig.${name}.json`);
  for (const path of written()) {
    const source = path.replace(/^dist\//, '').replace(/(\.d\.ts|\.js|\.js\.map)$/, '.ts');
    if (!fs.existsSync(source)) fs.rmSync(path);
  }
}

/** Rejects unless the program ends with 0. */
function run(...words) {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, words, { stdio: ['ignore', process.stderr, process.stderr] });
    child.on('error', reject);
    child.on('exit', (exitCode, signal) => {
      if (signal !== null) process.exit(128 + constants.signals[signal]);
      if (exitCode === 0) resolve();
      else reject(new Error('it does not compile, for the reasons above'));
    });
  });
}

/**
 * TypeScript takes the kind of a module from the nearest package.json, so CommonJS needs its own copy of the types
 * that the entries reach. Returns the originals.
 */
function copyTypes(entries, folder) {
  const typesOf = (path) => path.replace(/\.js$/, '.d.ts');
  const reached = new Set(entries.map(typesOf));
  for (const path of reached) {
    const text = fs.readFileSync(path, 'utf8');
    for (const [, target] of text.matchAll(/(?:from |import\(|import )['"](\.[^'"]+\.js)['"]/g)) {
      reached.add(typesOf(withSlashes(join(dirname(path), target))));
    }
    fs.cpSync(path, join(folder, relative('dist', path)));
  }
  return [...reached];
}

const recordOf = ({ name }) => `dist/${name}.built`;

/** Empty where the last build was interrupted. */
function readRecord(part) {
  try {
    return JSON.parse(fs.readFileSync(recordOf(part), 'utf8'));
  } catch {
    return {};
  }
}

function digestOf(sources) {
  const hash = createHash('sha256');
  for (const path of [...commonSources(), ...sources].sort()) {
    hash.update(`\n${path}\n`).update(fs.existsSync(path) ? fs.readFileSync(path) : '');
  }
  return hash.digest('hex');
}

const listWritten = (part) => part.written().sort().join('\n');

function isBuilt(part) {
  const { digest, written } = readRecord(part);
  return digest === digestOf(part.sources()) && written === listWritten(part);
}

async function build(part) {
  if (isBuilt(part)) return;
  const isIntact = readRecord(part).written === listWritten(part);
  let digest = digestOf(part.sources());
  let sources;
  fs.mkdirSync('dist', { recursive: true });
  fs.rmSync(recordOf(part), { force: true });
  try {
    // An absolute path would still name the original in a copy of the checkout.
    sources = (await part.make(isIntact))?.map((path) => withSlashes(relative('.', path)));
    if (sources !== undefined) digest = digestOf(sources);
  } catch (error) {
    digest = 'failed';
    throw new Error(`The build of the ${part.name} failed: ${error.message}`, { cause: error });
  } finally {
    fs.writeFileSync(recordOf(part), JSON.stringify({ digest, written: listWritten(part), sources }));
  }
}

async function buildAll(parts) {
  const built = build(program);
  const others = parts.filter((part) => part !== program && part !== page).map((part) => built.then(() => build(part)));
  const results = await Promise.allSettled([built, build(page), ...others]);
  return [...new Set(results.filter(({ reason }) => reason).map(({ reason }) => reason.message))];
}

if (import.meta.dirname === undefined) {
  process.stderr.write(`The build needs Node 20.19, or 22.12 and later, but this is Node ${process.versions.node}.\n`);
  process.exit(1);
}
process.chdir(join(import.meta.dirname, '../..'));
const parts = [program, threads, library, page, ...(process.argv.includes('--tests') ? [tests] : [])];
const changed = parts.filter((part) => !isBuilt(part)).map(({ name }) => name);
if (changed.length > 0) {
  if (!fs.existsSync('node_modules/typescript-native')) {
    process.stderr.write('The build needs the development packages: run npm ci first.\n');
    process.exit(1);
  }
  const isFirst = !fs.existsSync('dist');
  process.stderr.write(`Building what has changed (${changed.join(', ')}): this can take a minute.\n`);
  if (isFirst) process.stderr.write('To read meanwhile: README.md on what a cluster can do, src/README.md on how.\n');
  for (const problem of await buildAll(parts)) {
    process.stderr.write(`${problem}\n`);
    process.exitCode = 1;
  }
}
