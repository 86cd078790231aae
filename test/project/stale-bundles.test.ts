/** No test runs a stale bundle: each one that names a bundle also imports the module that builds it. */
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findTestFiles, modulesOf, needBundles } from '../test-files.ts';

const test = suite('stale bundles');
const placeOf = (path: string): string => join(import.meta.dirname, '..', path);
/** A path in `dist`, or an entry point of the package by its name. */
const BUNDLE =
  /\bdist\/(library|commonjs|threads|programs|page|src)\b|(from |import\(|require\(|resolve\()'conclave(\/[\w-]+)?'/;

test('a test that names a bundle builds it', () => {
  const careless = findTestFiles()
    .map(({ path }) => placeOf(path))
    .filter((file) => !needBundles([file]))
    .flatMap((file) => {
      const naming = modulesOf([file]).find(({ path, text }) => path.startsWith(placeOf('')) && BUNDLE.test(text));
      return naming === undefined ? [] : `${file}, in ${naming.path}`;
    });
  assert.equal(careless, [], 'Import builtFile(), or src/base/platform/build-if-stale.ts.');
});

test('a test of pure code needs no bundle, and one of a cluster does', () => {
  assert.not(needBundles(['consensus/raft/log.test.ts', 'metadata/partitions/elections.test.ts'].map(placeOf)));
  assert.ok(needBundles([placeOf('cluster/first-example.test.ts')]));
});

test.run();
