/** A thread's checks of its lock while the process has no free file descriptor. */
import fs from 'node:fs';
import { mock } from 'node:test';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { lockKeeper, writeLockFile } from '../../../src/consensus/storage/lock-file.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import { eventually } from '../../support/deadline.ts';

const test = suite('lock keeper');

test('without descriptors it accepts its own lock, and still notices a takeover', () =>
  withDataDir(async (folder) => {
    const path = `${folder}/lock`;
    writeLockFile(path, 'ours');
    writeLockFile(`${path}.next`, 'theirs');
    const keep = lockKeeper({ path, token: 'ours' });
    keep();
    const { mock: opening } = mock.method(fs, 'openSync', () => {
      throw Object.assign(new Error('too many open files'), { code: 'EMFILE' });
    });
    const hasChecked = (times: number): boolean => {
      keep();
      return opening.callCount() >= times;
    };
    try {
      await eventually(() => hasChecked(1), 'a check');
      fs.renameSync(`${path}.next`, path);
      assert.match(await eventually(() => hasChecked(2), 'another check').then(String, String), 'Could not renew');
    } finally {
      opening.restore();
    }
  }));

test.run();
