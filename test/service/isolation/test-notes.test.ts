/** The notes that a launcher prints between two tests. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { TestNotes } from '../../../src/service/isolation/test-notes.ts';

const test = suite('the notes between tests');

test('control characters from clients are shown by their numbers', async () => {
  const clientId = 'a\u009b2J\u202eb';
  const cluster = { clients: async () => [{ clientId, roles: ['transactional'] }] } as unknown as Cluster;
  const notes = new TestNotes();
  const all = [...(await notes.afterReset(cluster, 'clear')), ...notes.afterClear([clientId], 1, 'clear')];
  assert.equal(
    all.map((note) => note.includes('a\\u{9b}2J\\u{202e}b')),
    [true, true],
  );
});

test.run();
