/** Buffers are freed at once, but only those that nothing else can share. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freeMemory } from '../../src/runtime/free-memory.ts';

const LARGE = 1024 * 1024;

const test = suite('free memory');

test('a large buffer is emptied, also if it is named twice', () => {
  const bytes = new Uint8Array(LARGE);
  freeMemory([bytes, bytes]);
  assert.is(bytes.buffer.byteLength, 0);
});

test('its memory is given back without a collection', () => {
  const before = process.memoryUsage().arrayBuffers;
  const arrays = Array.from({ length: 16 }, () => new Uint8Array(LARGE));
  freeMemory(arrays);
  assert.ok(process.memoryUsage().arrayBuffers - before < LARGE);
});

test('a part of a buffer, and a small or pooled one, stay as they are', () => {
  const arrays = [new Uint8Array(LARGE).subarray(1), new Uint8Array(100), Buffer.allocUnsafe(100)];
  freeMemory(arrays);
  assert.equal(
    arrays.map(({ length }) => length),
    [LARGE - 1, 100, 100],
  );
});

test.run();
