/** The one list of files, `files` in package.json, from which npm's tarball and the runtime are both made. */
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';
import { readRuntime } from '../../src/build/package/runtime.ts';
import { listFiles } from '../support/project/installed-package.ts';
import { repositoryRoot } from '../support/project/repository.ts';

const test = suite('files of the packages');
const root = fileURLToPath(repositoryRoot);
const before = process.cwd();

test.before(() => process.chdir(root));
test.after(() => process.chdir(before));

test('the runtime has the sources that the program reads and the licences of the bundles, but no manual', () => {
  const paths = Object.keys(readRuntime()).filter((path) => !path.startsWith('node_modules/'));
  const needed = [
    ...listFiles('bench/peers/go').map((name) => `bench/peers/go/${name}`),
    'bench/kafka/Loads.java',
    'src/cli/sample-topics.yaml',
    'src/launchers/go/go.mod',
    'LICENSE',
    'dist/page/preact.LICENSE',
    'dist/page/diff.LICENSE',
    'dist/commonjs/piscina.LICENSE',
    'dist/threads/comlink.LICENSE',
  ];
  assert.equal(
    needed.filter((path) => !paths.includes(path)),
    [],
  );
  assert.equal(
    paths.filter((path) => /\.(md|png|ts|map)$|^test\/|^dist\/(test|src\/(build|launchers|console))\//.test(path)),
    [],
  );
});

test.run();
