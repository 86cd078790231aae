/** The size of a call's arguments is checked while they are copied. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeCall } from '../../src/definitions/format.ts';

const test = suite('large arguments');

test('an oversized argument is refused before it is read whole, and one that fits is not', () => {
  const unread = {
    get field(): never {
      throw new Error('it was read');
    },
  };
  const shared = Array.from({ length: 60 }).reduce<unknown>((inner) => [inner, inner], 1);
  const text = 'x'.repeat(2 ** 20);
  const oversized = [new Array(2 ** 31), new Uint8Array(2 ** 20), [text], { [text]: 1 }, new Set([text]), shared];
  for (const value of oversized) assert.throws(() => encodeCall('put', [value, unread]), /at most 1048576 bytes/);
  for (const value of [new Array(500_000).fill(7), new Array(1_000).fill(text.slice(100_000))])
    assert.ok(encodeCall('put', [value]).length < 2 ** 20);
});

test.run();
