/** Long answers in pieces. Together they equal the whole answer of a query, all from one moment. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { answerInPieces, CollectedResult, type ResultPiece } from '../../../src/metadata/queries/result-pieces.ts';
import type { ClusterMetadata } from '../../../src/metadata/model.ts';
import { createTester, type MetadataTester } from '../metadata-tester.ts';

const test = suite('metadata: answers in pieces');

function filled(): MetadataTester {
  const tester = createTester(3);
  for (const name of ['large', '__proto__', 'a.b']) {
    const partitions = name === 'large' ? 3_000 : 2;
    tester.accept('create_topic', { name, partitions, replicationFactor: 2 });
  }
  const changes = [{ topic: 'large', partition: 2_999, replicas: [3, 2, 1] }];
  tester.accept('alter_reassignments', { changes });
  return tester;
}

/** Collects the pieces as the host receives them. `between` runs after each. */
function collect(tester: MetadataTester, request: object, between = (): void => undefined): [number, unknown] {
  const answer = new CollectedResult();
  const pieces = must(answerInPieces(tester.machine.image(), request), 'an answer in pieces');
  for (let count = 1; ; count += 1) {
    const next = pieces.next();
    const piece = structuredClone<ResultPiece>(next.value);
    answer.take(piece);
    if (next.done === true) return [count, answer.finish(piece)];
    between();
  }
}

test('the pieces make up the answer of the query, whatever is applied in between', () => {
  const tester = filled();
  for (const request of [
    { type: 'metadata' },
    { type: 'list_topics' },
    { type: 'list_partitions', topic: 'large' },
    { type: 'list_partitions', topic: 'unknown' },
    { type: 'list_reassignments' },
    { type: 'health' },
    { type: 'balance' },
    { type: 'browse', of: 'topics', find: 'a' },
    { type: 'browse', of: 'partitions', topic: 'large', offset: 2_990 },
    { type: 'browse', of: 'partitions', offset: -1 },
  ]) {
    const whole = structuredClone(tester.machine.query(request));
    let rack = 0;
    const [count, answer] = collect(tester, request, () => {
      tester.accept('update_broker', { id: 1, change: { rack: `${request.type} ${(rack += 1)}` } });
    });
    assert.equal(answer, whole, request.type);
    if (request.type === 'metadata') assert.ok(count > 1);
  }
});

test('an answer that looks at all partitions comes in as many pieces as the work requires', () => {
  const tester = createTester(3);
  for (let topic = 0; topic < 2; topic += 1) {
    tester.accept('create_topic', { name: `large-${topic}`, partitions: 50_000, replicationFactor: 2 });
  }
  const requests = [
    { type: 'list_reassignments' },
    { type: 'health' },
    { type: 'balance' },
    // With the same default, it would find the counts of `health` in the cache.
    { type: 'browse', of: 'partitions', onlyProblems: true, defaultMinIsr: 2 },
  ];
  for (const request of requests) assert.ok(collect(tester, request)[0] >= 4, request.type);
});

test('the caller may change the answer, and a topic may have any name', () => {
  const [, answer] = collect(filled(), { type: 'metadata' });
  const { topics, partitions } = (answer as { value: ClusterMetadata }).value;
  assert.equal(Object.keys(topics), ['__proto__', 'a.b', 'large']);
  const partition = must(partitions['large:2999'], 'the last partition');
  partition.replicas.push(9);
  partition.leader = 9;
  must(topics['large'], 'a topic').config.retentionMs = 9;
});

test('any other request is answered as a whole', () => {
  const image = createTester().machine.image();
  for (const request of [null, 7, {}, { type: 'get_broker', id: 1 }, { type: 'list_partitions', topic: 7 }]) {
    assert.is(answerInPieces(image, request), null);
  }
});

test.run();
