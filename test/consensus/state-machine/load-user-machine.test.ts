/** A user's state machine loads from every kind of module. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadUserMachine } from '../../../src/consensus/state-machine/load-user-machine.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite("loading a user's state machine");

const FACTORY = '(...given) => ({ apply: () => given, snapshot: () => [], restore() {} })';
const MODULES = {
  'es.mjs': `export default ${FACTORY};`,
  'function.cjs': `module.exports = ${FACTORY};`,
  'compiled.cjs': `Object.defineProperty(exports, '__esModule', { value: true }); exports.default = ${FACTORY};`,
  'object.cjs': `module.exports = { name: 'empty', default: ${FACTORY} };`,
};

for (const [name, source] of Object.entries(MODULES))
  test(`the factory of ${name} is called without arguments`, () =>
    withDataDir(async (folder) => {
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, name), source);
      const { href } = pathToFileURL(join(folder, name));
      const machine = await loadUserMachine(href, import(href));
      assert.equal(machine.apply(new Uint8Array(), { index: 1, term: 1 }), []);
    }));

test.run();
