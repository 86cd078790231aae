/** Where the copy of a compacted topic ended, after either cluster has removed outdated messages. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ReadMessage } from '../../../src/kafka/client/reading.ts';
import { findLastCopied } from '../../../src/kafka/migration/compacted.ts';

const test = suite('the end of the copy of a compacted topic');

/** `a1`: a message with the key a and the value 1. `a`: it has no value. `.`: this offset has no message. */
async function* log(text: string): AsyncGenerator<ReadMessage, void, void> {
  for (const [offset, word] of text.split(' ').entries()) {
    const [key = '', value] = word;
    if (key === '.') continue;
    const bytes = value === undefined ? null : Buffer.from(value);
    yield { topic: 't', partition: 0, offset, timestamp: 0, key: Buffer.from(key), value: bytes, headers: [] };
  }
}

const cases: readonly [why: string, source: string, target: string, end: number | null][] = [
  ['nothing was removed', 'a1 b1 a2 b2 c1', 'a1 b1 a2', 3],
  ['the source has removed copied messages', '. b1 a2 . b3 c1', 'a1 b1 a2 b2', 3],
  ['the target has removed messages too', '. b1 a2 b2 c1', '. . a2 b2', 4],
  ['the source has removed all copied messages', '. . a3 b2', 'a1 a2', 0],
  ['a key was deleted in both', '. . b1 c1', 'a1 a b1', 3],
  ['another program has written a new key', 'a1 b1 c1', 'a1 b1 x1', null],
  ['another program has written a newer value', 'a1 b1 c1', 'a1 b1 a9', null],
  ['the rest replaces what another program has written', 'a1 b1 a2', 'a1 b1 a9', 2],
  ['the source has forgotten that it deleted a key', '. b1 c1', 'a1 b1', null],
];

for (const [why, source, target, end] of cases) {
  test(why, async () => {
    assert.is(await findLastCopied(log(source), log(target), { from: 0, hasExpired: false }), end);
  });
}

test('expired messages may be missing in the source', async () => {
  assert.is(await findLastCopied(log('. b1 c1'), log('a1 b1'), { from: 1, hasExpired: true }), 2);
});

test.run();
