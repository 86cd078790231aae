/** A state that a check once mistook for a violation. It is built directly, since very few seeds reach it. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { hasSynced } from '../../src/simulation/checks/state-checks.ts';
import { EntryKind, packPayloads } from '../../src/consensus/raft/entries.ts';
import { createDisk, sync, write, type Disk } from '../../src/simulation/disk/disk.ts';
import { emptySnapshot } from '../../src/simulation/machine.ts';

const test = suite('state checks');

function writeFirstEntry(disk: Disk, term: number, truncateFrom: number | null): void {
  const entries = [{ firstIndex: 1, term, ...packPayloads([Uint8Array.of(EntryKind.noOp)]) }];
  write(disk, { sequence: 1, term, vote: null, truncateFrom, entries, snapshot: null });
}

function syncedDisk(): Disk {
  const disk = createDisk(emptySnapshot({ voters: [], learners: [] }));
  writeFirstEntry(disk, 1, null);
  sync(disk);
  return disk;
}

/** Whether the leader of term 1 may believe in entry 1, while the follower replaces it in this term. */
function isTrueDuringTruncation(term: number): boolean {
  const follower = syncedDisk();
  writeFirstEntry(follower, term, 1);
  return hasSynced(follower, syncedDisk(), 1, 1);
}

test('a late acknowledgement stays true while the follower truncates its log for a newer term', () => {
  assert.is(isTrueDuringTruncation(2), true);
  assert.is(isTrueDuringTruncation(1), false);
});

test.run();
