/** A definition in TypeScript runs where Node differs as Deno and Bun do. `deno-and-bun.test.ts` runs those two. */
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('other runtimes');

const FILES = {
  'package.json': '{ "type": "module" }',
  'counter.ts': `
    import { defineStateMachine } from '${builtFile('library/state-machine.js').href}';
    const commands = { add: (state: { total: number }, amount: number) => (state.total += amount) };
    export default defineStateMachine({ name: 'counter', state: () => ({ total: 0 }), commands });`,
  'main.js': `
    import { startCluster } from '${builtFile('library/index.js').href}';
    import counter from './counter.ts';
    const stateMachine = new URL('counter.ts', import.meta.url);
    await using cluster = await startCluster({ nodes: 1, stateMachine, startTimeoutMs: 60_000, proposalTimeoutMs: 60_000 });
    console.log(await cluster.client(counter).add(5));`,
  'like-deno.cjs': "Object.defineProperty(Object.prototype, '__proto__', { get() {}, set() {} });",
  'like-bun.cjs': "require('node:module').findPackageJSON = undefined;",
};

for (const flag of [
  '--require=./like-deno.cjs',
  '--require=./like-bun.cjs',
  '--disable-proto=throw',
  '--disable-proto=delete',
]) {
  test(`a command runs with ${flag}`, () =>
    withDataDir(async (folder) => {
      for (const [name, text] of Object.entries(FILES)) fs.writeFileSync(join(folder, name), text);
      assert.is((await runProgram(folder, process.execPath, [flag, 'main.js'])).stdout, '5\n');
    }));
}

test.run();
