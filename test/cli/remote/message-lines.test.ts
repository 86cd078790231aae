/** The lines of `topic produce`, as editors on any system save them. */
import { Readable } from 'node:stream';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messagesIn, type LineForm } from '../../../src/cli/remote/message-lines.ts';

const test = suite('lines of messages');
const KEYED = { keyDelimiter: Buffer.from(':'), tombstone: true } as const;

/** Returns the key and the value of each message, and the warnings. */
async function read(input: string | Buffer, form: Partial<LineForm>): Promise<[unknown[], string[]]> {
  const messages: unknown[] = [];
  const warnings: string[] = [];
  const bytes = Buffer.from(input);
  const chunks = Readable.from([bytes.subarray(0, 5), bytes.subarray(5)]);
  const textOf = (base64: unknown): string | null =>
    typeof base64 === 'string' ? Buffer.from(base64, 'base64').toString() : null;
  for await (const some of messagesIn(chunks, { readsJson: false, header: [], ...form }, (text) =>
    warnings.push(text),
  )) {
    messages.push(
      ...some.map((each) => [each['key'] ?? textOf(each['keyBase64']), each['value'] ?? textOf(each['base64'])]),
    );
  }
  return [messages, warnings];
}

function savedForms(...lines: string[]): (string | Buffer)[] {
  const windows = `\ufeff${lines.join('\r\n')}\r\n\r\n`;
  return [`${lines.join('\n')}\n\n`, windows];
}

test('JSON in another encoding is refused', async () => {
  for (const form of [{ readsJson: true }, { subject: 's' }])
    assert.match(
      (await read(Buffer.from('\ufeff{"value":1}', 'utf16le'), form).catch(String)) as string,
      'Save the input as UTF-8',
    );
});

test('JSON is the same with a mark, CRLF and an empty last line', async () => {
  for (const [form, lines, messages] of [
    [{ readsJson: true }, ['{"key":"a","value":"é"}'], [['a', 'é']]],
    [
      { subject: 's' },
      ['"é"', '2'],
      [
        [null, '"é"'],
        [null, '2'],
      ],
    ],
    [
      { subject: 's', ...KEYED },
      ['a:1', 'a:'],
      [
        ['a', '1'],
        ['a', null],
      ],
    ],
    [{ subject: 's', keySubject: 'k', ...KEYED }, ['1:2'], [['1', '2']]],
  ] as const) {
    for (const saved of savedForms(...lines)) assert.equal(await read(saved, form), [messages, []]);
  }
});

test('an empty line still deletes the key of -k in a topic with a schema', async () => {
  assert.equal(await read('\r\n', { subject: 's', key: 'a', tombstone: true }), [[['a', null]], []]);
});

test('plain lines keep their bytes, and each harm to a key or a tombstone gets one warning', async () => {
  assert.equal(await read('\ufeffa\r\n\n', {}), [
    [
      [null, '\ufeffa\r'],
      [null, ''],
    ],
    [],
  ]);
  const [messages, warnings] = await read('\ufeffa:1\r\na:\r\nb:\r\n\n', KEYED);
  assert.equal(messages, [
    ['\ufeffa', '1\r'],
    ['a', '\r'],
    ['b', '\r'],
    [null, null],
  ]);
  assert.match(warnings.join('\n'), /^line 1 .*byte-order mark.*\nline 2 .*CRLF.*\nline 4 .*without a key$/);
  assert.match(
    (await read('a:1;\nb:2', { ...KEYED, delimiter: Buffer.from(';') }))[1].join(),
    /^line 2 has a line end/,
  );
  assert.match((await read('\ufeff\n', { key: 'a', tombstone: true }))[1].join(), /^line 1 .*not a tombstone/);
  assert.match((await read('a: \n', KEYED))[1].join(), /^line 1 has only spaces/);
  assert.match((await read('a:1\rb:2\r', KEYED))[1].join(), /^line 1 contains more lines/);
  assert.equal(await read('a:\r\n', { ...KEYED, delimiter: Buffer.from('\r\n') }), [[['a', null]], []]);
});

test.run();
