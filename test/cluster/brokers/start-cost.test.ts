/** What a test file loads before its first message. Each byte costs every start time and memory. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import * as compiled from '../../../src/index.js';
import { randomUuid } from '../../../src/random/random-uuid.js';
import { withDataDir } from '../../support/data-dirs.js';
import { runProgram } from '../../support/installed-package.js';

const test = suite('cost of a start');
const built = fileURLToPath(new URL('../../../', import.meta.url));
const MAX_LOADED_BYTES = 2_700_000;

test('the bundles that a start loads stay within their size, and have nothing that a start does not use', () =>
  withDataDir(async (folder) => {
    const program = [join(built, 'bench/kafka/fresh-process.js'), join(built, 'library/index.js'), '1', '500'];
    await runProgram(built, 'env', [
      '-u',
      'NODE_V8_COVERAGE',
      `CONCLAVE_CODE_CACHE=${folder}`,
      process.execPath,
      ...program,
    ]);
    // The code cache has a file for each bundle that was loaded.
    const loaded = readdirSync(join(folder, readdirSync(folder)[0] ?? '')).map((name) => name.replace('-', '/'));
    const bytes = loaded.reduce((sum, name) => sum + statSync(join(built, `${name}.cjs`)).size, 0);
    assert.ok(loaded.includes('threads/broker') && bytes < MAX_LOADED_BYTES, `${bytes} bytes in ${loaded.join()}`);
    assert.not.match(loaded.join(), /schema|drill|service|known-faults|all-exports|apply/);
  }));

test('the exports that are loaded at their first call are functions, and give the same results', async () => {
  const bundled = (await import(pathToFileURL(join(built, 'library/index.js')).href)) as typeof compiled;
  const kinds = (library: object): string[] =>
    Object.entries(library).map(([name, value]) => `${name}: ${typeof value}, ${/^class/.test(String(value))}`);
  assert.equal(kinds(bundled), kinds(compiled));
  assert.equal(bundled.defaultTopicConfig(), compiled.defaultTopicConfig());
  assert.instance(await bundled.readMetadata('').catch((error: unknown) => error), bundled.ClusterError);
});

test('random UUIDs have version 4, and differ', () => {
  const uuids = new Set(Array.from({ length: 100 }, randomUuid));
  assert.is(uuids.size, 100);
  for (const uuid of uuids) assert.match(uuid, /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
});

test.run();
