/** The space of a disk, as unusual file systems report it. */
import fs from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { spaceOfDisk } from '../../../src/consensus/storage/node-disk.ts';

const test = suite('the space of a disk');

function spaceWith(reported: object): unknown {
  const { statfsSync } = fs;
  Object.assign(fs, { statfsSync: () => reported });
  try {
    return spaceOfDisk('.');
  } finally {
    Object.assign(fs, { statfsSync });
  }
}

test('a file system without a size is not a full one', () => {
  assert.is(spaceWith({ bsize: 4_096, blocks: 0, bavail: 0 }), null);
  assert.equal(spaceWith({ bsize: 4_096, blocks: 1, bavail: 0 }), { totalBytes: 4_096, usableBytes: 0 });
});

test('blocks have the fragment size, if Node reports it', () => {
  assert.equal(spaceWith({ bsize: 1 << 20, frsize: 512, blocks: 2, bavail: 1 }), {
    totalBytes: 1_024,
    usableBytes: 512,
  });
});

test.run();
