/** Bundles are loaded with the code that an earlier run has compiled, and never with code that does not fit. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Script } from 'node:vm';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { createBundleLoader, findCodeCacheFolder, saveCompiledCode } from '../../src/runtime/code-cache.ts';
import { eventually } from '../support/deadline.ts';

const folder = fs.mkdtempSync(join(tmpdir(), 'conclave-code-cache-'));
const root = join(folder, 'cache');
/** Another test of this process may change a flag of V8. */
const cache = (): string => findCodeCacheFolder(root);

function writeBundle(name: string, source: string): string {
  const path = join(folder, 'bundles', `${name}.cjs`);
  fs.mkdirSync(join(folder, 'bundles'), { recursive: true });
  fs.writeFileSync(path, source);
  return path;
}

/** Loads a bundle as a new run does. `isReused`: V8 was given compiled code, and has accepted it. */
function load(path: string): { readonly exported: unknown; readonly isReused: boolean } {
  const original = Object.getOwnPropertyDescriptors(Script.prototype).runInThisContext;
  let isReused = false;
  Script.prototype.runInThisContext = function (this: Script): unknown {
    isReused = this.cachedDataRejected === false;
    return original.value?.call(this);
  };
  try {
    return { exported: createBundleLoader(root)(path), isReused };
  } finally {
    Object.defineProperty(Script.prototype, 'runInThisContext', original);
  }
}

async function loadUntilReused(path: string): Promise<void> {
  await eventually(() => load(path).isReused, 'a run that reuses the code');
}

const test = suite('code cache');

test.after(() => {
  // Bundles go on saving their code for a while.
  process.once('exit', () => fs.rmSync(folder, { recursive: true, force: true }));
});

test('a later run reuses the code, unless the source has changed, even at the same length', async () => {
  const path = writeBundle('changed', "module.exports = 'old';");
  assert.equal(load(path), { exported: 'old', isReused: false });
  await loadUntilReused(path);
  writeBundle('changed', "module.exports = 'new';");
  assert.equal(load(path), { exported: 'new', isReused: false });
});

test('the code can be saved at once, as before a change of the flags', () => {
  const path = writeBundle('early', "module.exports = 'whole';");
  load(path);
  saveCompiledCode();
  assert.ok(load(path).isReused);
});

test('damaged code is not used, and is replaced', async () => {
  const path = writeBundle('damaged', "module.exports = 'whole';");
  await loadUntilReused(path);
  const file = join(cache(), 'bundles-damaged');
  const saved = fs.readFileSync(file);
  for (const damaged of [Buffer.from(saved).fill(7, saved.length - 40), saved.subarray(0, -1), Buffer.alloc(0)]) {
    fs.writeFileSync(file, damaged);
    assert.equal(load(path), { exported: 'whole', isReused: false });
  }
  await loadUntilReused(path);
});

test('new code goes into a new file, and not into one that another process may hold', async () => {
  const path = writeBundle('held', "module.exports = 'whole';");
  const held = join(folder, 'held');
  fs.mkdirSync(cache(), { recursive: true });
  fs.writeFileSync(held, 'older code');
  fs.linkSync(held, join(cache(), 'bundles-held'));
  await loadUntilReused(path);
  assert.ok(fs.readFileSync(held).equals(Buffer.from('older code')));
});

test('a bundle shares other bundles, and reaches modules of Node in both ways', async () => {
  writeBundle('part', 'exports.word = "größer";');
  const source = "module.exports = [require('./part.cjs'), require('node:fs'), module.import('node:fs')];";
  const loadBundle = createBundleLoader(root);
  const [part, required, imported] = loadBundle(writeBundle('whole', source)) as [object, object, Promise<object>];
  assert.equal(part, { word: 'größer' });
  assert.is(loadBundle(join(folder, 'bundles/part.cjs')), part);
  assert.is(required, fs);
  assert.is(await imported, await import('node:fs'));
});

test('a missing bundle causes the usual error of Node', () => {
  const isUsual = ({ code }: NodeJS.ErrnoException): boolean => code === 'MODULE_NOT_FOUND';
  assert.throws(() => load(join(folder, 'bundles/missing.cjs')), isUsual);
});

/** Sends a message in a new process, which stays until the first code is due. Returns the offset. */
async function send(named: string, afterImport = ''): Promise<string> {
  const program = `const { startCluster } = await import('${builtFile('library/index.js').href}');
    ${afterImport}
    const cluster = await startCluster({ nodes: 1, brokers: 1 });
    await new Promise((resolve) => setTimeout(resolve, 50));
    console.log((await cluster.topic('a').send({ value: 'b' }))[0].offset);
    await cluster.stop();`;
  fs.writeFileSync(join(folder, 'send.mjs'), program);
  // Node would pass its variable on, and no code is kept under coverage.
  const env = { CONCLAVE_CODE_CACHE: named, NODE_V8_COVERAGE: '' };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ['send.mjs'], { cwd: folder, env });
  return stdout + stderr;
}

test('CONCLAVE_CODE_CACHE names the folder or switches it off, and one that cannot be made does no harm', async () => {
  for (const named of ['named', 'named', 'off', 'send.mjs/below']) assert.is(await send(named), '0\n');
  const [version = ''] = fs.readdirSync(join(folder, 'named'));
  assert.ok(fs.existsSync(join(folder, 'named', version, 'threads-broker')));
  assert.not(fs.existsSync(join(folder, 'off')));
});

test('threads that start after a change of the flags of V8 do not replace the code of other processes', async () => {
  await send('flags');
  await send('flags', "(await import('node:v8')).setFlagsFromString('--expose-gc');");
  const files = fs.readdirSync(join(folder, 'flags'), { recursive: true, encoding: 'utf8' });
  assert.is(files.filter((path) => path.endsWith('threads-broker')).length, 2);
});

test.run();
