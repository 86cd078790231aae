/** Which processes count as those of a command on Windows, where ids are soon used again. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { followFamily, parseListing, type Relative } from '../../../src/base/platform/windows-descendants.ts';

const test = suite('descendants on Windows');

const command: Relative = { pid: 10, created: [990, 1_010], goneAt: null };
const listed = (...rows: [pid: number, parent: number, createdAt: number][]) =>
  rows.map(([pid, parent, createdAt]) => ({ pid, parent, createdAt }));
const living = (family: Relative[]) => family.filter(({ goneAt }) => goneAt === null).map(({ pid }) => pid);

test('children and their children belong to it, but not those of an earlier owner of its id', () => {
  const all = listed([30, 20, 1_200], [10, 1, 1_000], [20, 10, 1_100], [40, 10, 500], [50, 40, 1_300]);
  assert.equal(living(followFamily([command], all, 2_000)), [10, 20, 30]);
});

test('an orphan is found through a parent that an earlier listing has seen', () => {
  const first = followFamily([command], listed([10, 1, 1_000], [20, 10, 1_100]), 1_500);
  assert.equal(living(followFamily(first, listed([30, 20, 1_700]), 2_000)), [30]);
});

test('a stranger that gets the id of a member stays one, and so do its children', () => {
  const first = followFamily([command], listed([10, 1, 1_000], [20, 10, 1_100]), 1_500);
  const all = listed([10, 1, 1_000], [20, 1, 1_800], [30, 20, 1_700], [40, 20, 1_900]);
  const second = followFamily(first, all, 2_000);
  assert.equal(living(second), [10, 30]);
  assert.equal(living(followFamily(second, listed([40, 20, 1_900], [50, 20, 2_100]), 3_000)), []);
});

test('listings are read with and without times, also in UTF-16', () => {
  const timed =
    'CreationDate  ParentProcessId  ProcessId  \r\r\n20261229034711.123456+060  4                88     \r\r\n';
  assert.equal(parseListing(timed), [{ pid: 88, parent: 4, createdAt: Date.parse('2026-12-29T02:47:11.123Z') }]);
  const plain = Buffer.from('\ufeffParentProcessID  ProcessID\r\n32   56  \r\n8  9\r\n', 'utf16le').toString('latin1');
  assert.equal(parseListing(plain), [
    { pid: 56, parent: 32, createdAt: null },
    { pid: 9, parent: 8, createdAt: null },
  ]);
});

test.run();
