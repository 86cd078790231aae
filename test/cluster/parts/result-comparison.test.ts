/** The comparison of replicas without threads: hashes, the ring buffer, and the first difference. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ResultComparison } from '../../../src/consensus/state-machine/result-comparison.js';
import { MachineRecord, RECORDED_RESULTS } from '../../../src/consensus/state-machine/machine-record.js';
import { hashResult } from '../../../src/consensus/state-machine/result-hash.js';

const test = suite('replicas: comparison');

test('different results have different hashes, also if only one byte of many differs', () => {
  const scalars = [undefined, null, 'null', true, false, 0, 1, 1n, '1', '', 1.5, 2 ** 32 + 1, NaN, 'ab', 'ba'];
  const lists = [[], [[]], [1, 2], [2, 1], [[1], 2], Uint8Array.of(), Uint8Array.of(1, 2), Uint8Array.of(2, 1)];
  const objects = [{}, { a: 1 }, { b: 1 }, { a: 1, b: 2 }, { a: 2, b: 1 }, { a: { b: 1 } }, { b: { a: 1 } }];
  const large = [0, 54_321, 54_322, 99_999].map((at) => Buffer.alloc(100_000).fill(1, at, at + 1));
  const results = [...scalars, ...lists, ...objects, ...large, ...large.map(String)];
  assert.is(new Set(results.map(hashResult)).size, results.length);
});

test('key order, undefined fields and the sign of zero are no difference', () => {
  assert.is(hashResult([{ a: -0, b: { c: 1, d: 2 }, e: undefined }]), hashResult([{ b: { d: 2, c: 1 }, a: 0 }]));
});

test('a reader that has fallen behind gets only intact results, in order and once', () => {
  const reader = new MachineRecord();
  const writer = new MachineRecord(reader.memory);
  for (let index = 1; index <= RECORDED_RESULTS + 10; index += 1) writer.addResult(index, -index);
  let expected = 12;
  const visit = (index: number, hash: number): void => {
    assert.ok(index === expected && hash === -index);
    expected += 1;
  };
  reader.readNewResults(visit);
  reader.readNewResults(visit);
  assert.is(expected, RECORDED_RESULTS + 11);
});

test('the lowest differing index is kept, whatever the order of the reports', () => {
  const comparison = new ResultComparison();
  for (const index of [5, 6, 7]) comparison.add(3, index, 1);
  comparison.add(2, 6, 2);
  comparison.add(1, 5, 2);
  comparison.add(2, 5, 1);
  comparison.add(1, 7, 2);
  assert.equal(comparison.divergence, { index: 5, groups: [[1], [2, 3]] });
});

test('a result that is too old is not compared with a newer one', () => {
  const comparison = new ResultComparison();
  comparison.add(1, 5 + RECORDED_RESULTS, 1);
  comparison.add(2, 5, 2);
  assert.is(comparison.divergence, null);
});

test.run();
