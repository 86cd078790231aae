/** The hash by which the results of replicas are compared. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { hashResult } from '../../../src/consensus/state-machine/result-hash.ts';

const test = suite('the hash of a result');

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

test.run();
