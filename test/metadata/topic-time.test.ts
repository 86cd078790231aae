/** A topic's `modifiedAt` is the version of its record. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createTester, TIME } from './metadata-tester.ts';

const test = suite('metadata: the modification time of a topic');

/** The time after each kind of change, all of which have the same timestamp. */
function timesAt(timestamp: number, rules?: number): unknown[] {
  const tester = createTester(3, rules);
  tester.accept('create_topic', { name: 't', partitions: 1, replicationFactor: 1, assignment: [[1]] });
  const changes = [
    () => tester.accept('update_topic', { name: 't', config: { retentionMs: 5 } }, timestamp),
    () => tester.accept('update_topic', { name: 't', config: { retentionMs: 5 } }, timestamp),
    () => tester.accept('add_partitions', { topic: 't', total: 2 }, timestamp),
    () => tester.accept('update_replica_list', { topic: 't', partition: 0, replicas: [1, 2] }, timestamp),
  ];
  return changes.map((change) => {
    change();
    return tester.ask('get_topic', { name: 't' })?.modifiedAt;
  });
}

test('it grows with each change, within one millisecond and when the clock goes back', () => {
  for (const timestamp of [TIME, TIME - 500]) assert.equal(timesAt(timestamp), [1_001, 1_001, 1_002, 1_003]);
  assert.equal(timesAt(5_000), [5_000, 5_000, 5_001, 5_002]);
});

test('it stays a safe integer', () => {
  assert.is(timesAt(Number.MAX_SAFE_INTEGER).at(-1), Number.MAX_SAFE_INTEGER);
});

test('under rules 17 it repeats', () => {
  assert.equal(timesAt(TIME, 17), [TIME, TIME, TIME, TIME]);
});

test.run();
