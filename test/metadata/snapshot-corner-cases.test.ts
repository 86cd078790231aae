/** Unusual states that operations can produce. The snapshot of each must be read back unchanged. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Image } from '../../src/metadata/image.js';
import { readSnapshot, writeSnapshot } from '../../src/metadata/snapshot.js';
import { createTester, TIME, type MetadataTester } from './metadata-tester.js';

const test = suite('snapshots of unusual states');

/** The rules of the release 64cab531. Later rules may prevent a state, but its snapshots remain on disk. */
const RELEASED_RULES = 15;

function snapshotOf(image: Image): Buffer {
  return Buffer.concat([...writeSnapshot(image)]);
}

function assertReadBack({ machine }: MetadataTester): void {
  const written = snapshotOf(machine.image());
  assert.is(snapshotOf(readSnapshot(written)).toString(), written.toString());
}

test('a topic that a clear modified before its creation', () => {
  const tester = createTester(1, RELEASED_RULES);
  const topic = { name: 'orders', partitions: 1, replicationFactor: 1 };
  tester.accept('create_topic', topic);
  const baseline = { topics: [{ ...topic, config: { retentionMs: 5 } }], settings: [] };
  const kept = { topics: [], groups: [], transactionalIds: [], renewedTopics: [] };
  tester.accept('clear_metadata', { ...kept, baseline }, TIME - 1);
  assert.is(tester.ask('get_topic', { name: 'orders' })?.modifiedAt, TIME - 1);
  assertReadBack(tester);
});

test.run();
