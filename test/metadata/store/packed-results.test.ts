/** Every answer is the same after it was packed for another thread. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { toResultRuns } from '../../../src/consensus/state-machine/result-runs.ts';
import { rejected, type OperationResult } from '../../../src/metadata/operation-result.ts';
import type { ListedResults } from '../../../src/consensus/ports/messages.ts';
import { packedIfMany, unpackResults, type PackedRecordResults } from '../../../src/metadata/store/packed-results.ts';
import { createTester } from '../metadata-tester.ts';

/** Returns the number of answers that were cloned as objects. */
function assertReceived(message: ListedResults): number {
  const posted = structuredClone(packedIfMany(message));
  if (!('records' in posted)) throw new Error('the answers were not packed');
  const packed = posted as PackedRecordResults;
  assert.equal(unpackResults(packed), message);
  return packed.records.objects.length;
}

const toReads = (values: readonly unknown[]): ListedResults => {
  return { kind: 'readAnswers', batch: 1, index: 9, values, errors: [], parked: [] };
};

test('packed answers are received as they were', () => {
  const tester = createTester(3);
  const assignment = [
    [1, 2],
    [2, 3],
  ];
  const answers: OperationResult[] = [
    { value: tester.accept('create_topic', { name: 'orders', partitions: 2, replicationFactor: 2, assignment }) },
    { value: tester.accept('update_leader', { topic: 'orders', partition: 1, leader: 3, leaderEpoch: 7 }, 5_000) },
    { value: tester.accept('update_isr', { topic: 'orders', partition: 1, isr: [3] }, 6_000) },
    { value: tester.ask('list_partitions', { topic: 'orders' }) },
    { value: tester.accept('alter_reassignments', { changes: [{ topic: 'orders', partition: 0, replicas: [3] }] }) },
    { value: tester.ask('get_partition', { topic: 'orders', partition: 0 }) },
    { value: tester.accept('delete_topic', { name: 'orders' }) },
    rejected('TopicNotFound', 'topic orders does not exist'),
    { value: [] },
    { value: undefined },
    { value: null },
  ];
  assert.is(assertReceived(toReads([...answers, undefined])), 7, 'partitions and null go as numbers');
  const written = answers.map((result, sequence) => ({ session: 'a', sequence, index: 4 + sequence, result }));
  const opened = { session: 'b', sequence: 0, index: 40 };
  const refused = { session: 'b', sequence: 1, index: 41, refusal: 'forgotten' } as const;
  assertReceived({ kind: 'answers', runs: toResultRuns([opened, ...written, refused]) });
});

test('a single answer is not packed', () => {
  const message = toReads([{ value: null }]);
  assert.is(packedIfMany(message), message);
});

test.run();
