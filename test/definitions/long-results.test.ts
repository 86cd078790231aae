/**
 * The result of a query that is too long as JSON.
 * @long It encodes half a gigabyte.
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeValue, encodeQueryResult } from '../../src/definitions/format.ts';
import { rootPath } from '../../src/definitions/values/values.ts';

test('a result with a date is returned if it fits once its repeated strings are written only once', () => {
  const page = 'x'.repeat(2 ** 20);
  const text = encodeQueryResult({ at: new Date(5), pages: Array<string>(520).fill(page) }, rootPath('the result'));
  const { at, pages } = decodeValue(text) as { at: Date; pages: string[] };
  assert.equal([at.getTime(), pages.length, pages.at(-1) === page], [5, 520, true]);
});

test.run();
