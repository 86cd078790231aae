/** What a test file loads before its first message. Each byte costs every start time and memory. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withDataDir } from '../../support/data-dirs.js';
import { runProgram } from '../../support/installed-package.js';

const test = suite('cost of a start');
const built = fileURLToPath(new URL('../../../', import.meta.url));
const MAX_LOADED_BYTES = 2_900_000;

test('the bundles that a start loads stay within their size, and have nothing of the registry or of drills', () =>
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
    assert.not.match(loaded.join(), /schema|drill|service|known-faults/);
  }));

test.run();
