/** The differences between systems stay in one place, and a clone has the same bytes on each. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  listProjectFiles,
  listTrackedFiles,
  readProjectFile,
  repositoryRoot,
} from '../../support/project/repository.ts';

const test = suite('differences between systems');

test('only src/base/platform and the build ask which system this is', () => {
  const others = listProjectFiles().filter((path) =>
    /^(?:actors|src(?!\/base\/platform\/|\/build\/))\/.*\.ts$/.test(path),
  );
  const asking = /process\.platform|\bplatform\(\)/;
  assert.equal(
    others.filter((path) => asking.test(readProjectFile(path) ?? '')),
    [],
  );
});

test('Git checks out a shell script with LF, even where it is set to write CRLF', () => {
  if (listTrackedFiles() === undefined) {
    console.log('skipped: the line ends of a clone: there is no repository');
    return;
  }
  const words = ['-c', 'core.autocrlf=true', 'cat-file', '--filters', 'HEAD:.ci/run'];
  assert.match(spawnSync('git', words, { cwd: repositoryRoot, encoding: 'utf8' }).stdout, /^#![^\r]+$/);
});

test.run();
