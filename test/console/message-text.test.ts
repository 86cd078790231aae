/** How the live page shows values that others have written, and what its forms send. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { nextBatch, NOTHING_SENT } from '../../src/console/state/load.ts';
import { hexOf, preview, showValue, defaultForm, visible } from '../../src/console/state/message-text.ts';
import { inContextOf, jsonForSchema } from '../../src/console/state/schema-text.ts';

const test = suite('messages as text');

const EVERYTHING = 1_000_000;
const textOf = (value: string, form: 'text' | 'json' | 'hex', most = EVERYTHING): string | undefined =>
  showValue({ value }, form, most)?.text;

test('characters that hide or reorder others are shown by their numbers', () => {
  assert.is(visible('a\u202eb\u0000c\u001b[31m\td\n\ufeff'), 'a\\u{202e}b\\u{0}c\\u{1b}[31m\td\n\\u{feff}');
  assert.is(preview('  two\r\n lines\u200f ', 100), ' two lines\\u{200f} ');
});

test('what is typed for a schema of strings is a string, apart from a null that the schema allows', () => {
  const sent = (schema: string): string[] => ['42', '"a"', 'null'].map((typed) => jsonForSchema(typed, schema));
  assert.equal(sent('"string"'), ['"42"', '"a"', '"null"']);
  assert.equal(sent('["null","string"]'), ['"42"', '"a"', 'null']);
});

test('JSON is indented without any other change', () => {
  const value = '{"id":12345678901234567890,"id":1.0,"a":[],"b":{},"c":[1,{"d":"x, {\\"y\\"}: z"}]}';
  const lines = [
    '{',
    '  "id": 12345678901234567890,',
    '  "id": 1.0,',
    '  "a": [],',
    '  "b": {},',
    '  "c": [',
    '    1,',
    '    {',
    '      "d": "x, {\\"y\\"}: z"',
    '    }',
    '  ]',
    '}',
  ];
  assert.is(textOf(value, 'json'), lines.join('\n'));
  assert.is(showValue({ value: '{"a":' }, 'json', EVERYTHING), null);
  const deep = '['.repeat(100_000) + ']'.repeat(100_000);
  assert.is(showValue({ value: deep }, 'json', 5_000)?.text.length, 5_000);
  const long = `["${'\\"'.repeat(500_000)}"]`;
  assert.is(textOf(long, 'json', 3_000_000), `[\n  ${long.slice(1, -1)}\n]`);
});

test('hex shows the bytes, also those that are no text', () => {
  const line = (place: string, hex: string, letters: string): string => `${place}  ${hex.padEnd(48)} ${letters}`;
  assert.is(textOf('é<b>', 'hex'), line('000000', 'c3 a9 3c 62 3e', '..<b>'));
  const base64 = btoa(String.fromCharCode(...Array.from({ length: 17 }, (_, byte) => byte + 0xef)));
  const [, second] = showValue({ value: '', base64 }, 'hex', EVERYTHING)?.text.split('\n') ?? [];
  assert.is(second, line('000010', 'ff', '.'));
  assert.equal(showValue({ value: 'x'.repeat(100) }, 'hex', 76), {
    text: line('000000', Array(16).fill('78').join(' '), 'x'.repeat(16)),
    hasMore: true,
  });
});

test('of many bytes both ends are shown, or the beginning if the end is missing', () => {
  assert.is(hexOf(btoa('\xff<\0'), 10), 'ff 3c 00');
  assert.is(hexOf(btoa('\xff'.repeat(100_000)), 2, true), 'ff ff …');
  assert.is(hexOf(btoa(`${'\xff'.repeat(100_000)}*`), 4), 'ff ff … ff 2a');
  assert.is(hexOf('', 2), '');
});

test('the usual form depends on the value', () => {
  const forms = ['{"a":1}', ' [1]', '17', '{"a"', '<b>'].map((value) => defaultForm({ value }));
  assert.equal(forms, ['json', 'json', 'text', 'text', 'text']);
  assert.is(defaultForm({ value: '\ufffd', base64: '/w==' }), 'hex');
  const controls = ['\0\0\0*', '\x7f', '\x1b', 'a\r\n\tb', '\x1b[31mred'].map((value) => defaultForm({ value }));
  assert.equal(controls, ['hex', 'hex', 'hex', 'text', 'text']);
});

test('a load has its rate and size, and no batch is larger than a request', () => {
  const first = nextBatch({ perSecond: 25, size: 30 }, NOTHING_SENT, 100);
  assert.equal(
    first.messages,
    [1, 2].map((key) => ({ key: String(key), value: `message ${key} ${'.'.repeat(20)}` })),
  );
  assert.is(nextBatch({ perSecond: 25, size: 30 }, first.next, 200).messages.length, 3);
  const most = nextBatch({ perSecond: 10_000, size: 100_000 }, NOTHING_SENT, 60_000);
  assert.ok(JSON.stringify(most).length < 1024 * 1024);
  assert.ok(
    nextBatch({ perSecond: 10_000, size: 100_000 }, most.next, 60_001).messages.length < 20,
    'nothing is made up',
  );
});

test('a reference leads to a subject in the same context, unless it names another', () => {
  const found = [inContextOf('a', 'b'), inContextOf(':.team:a', 'b'), inContextOf(':.team:a', ':.other:b')];
  assert.equal(found, ['b', ':.team:b', ':.other:b']);
});

test.run();
