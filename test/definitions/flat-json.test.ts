/** A call keeps the bytes that devalue gives it, since a request id is bound to them. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeCall, encodeValue } from '../../src/definitions/format.ts';
import { flatJson } from '../../src/definitions/values/flat-json.ts';
import { copyValue, rootPath } from '../../src/definitions/values/values.ts';
import { runsOf } from '../support/in-full.ts';

const test = suite('flat JSON');

const character = fc.constantFrom('a', '1', '<', '"', '\\', '\n', '\0', '\u2028', '\u2029', '\uD800', '\uDC00', 'é');
const text = fc.oneof(fc.string({ unit: character, maxLength: 3 }), fc.constantFrom('toJSON', 'null', 'constructor'));
const number = fc.oneof(fc.integer({ min: -2, max: 2 }), fc.double({ noNaN: true, noDefaultInfinity: true }));
const plain = [text, number.map((each) => each + 0), fc.constantFrom(true, false, null, undefined)];
const others = fc.constantFrom(-0, Number.NaN, Infinity, 1n, new Date(0), new Map(), Buffer.of(1), Object.create(null));

function callsOf(values: fc.Arbitrary<unknown>[]) {
  const trees = fc.array(fc.anything({ key: text, values, maxDepth: 3 }));
  return trees.map((call) => copyValue(call, rootPath('arguments')) as object);
}

test('plain values get the text of devalue', async () => {
  const property = fc.property(callsOf(plain), (call) => assert.is(flatJson(call), encodeValue(call)));
  await fc.assert(property, { seed: 1, numRuns: runsOf(2_000) });
});

test('other values are left to devalue', async () => {
  const property = fc.property(callsOf(plain), others, (call, other) => {
    assert.is(flatJson([call, { nested: [other] }]), null);
  });
  await fc.assert(property, { seed: 1, numRuns: runsOf(200) });
});

test("a toJSON() that a library has added to all arrays leaves a call's text as it is", () => {
  const expected = encodeCall('add', [[1]]);
  Reflect.set(Array.prototype, 'toJSON', () => 'changed');
  try {
    assert.equal(encodeCall('add', [[1]]), expected);
  } finally {
    Reflect.deleteProperty(Array.prototype, 'toJSON');
  }
});

test.run();
