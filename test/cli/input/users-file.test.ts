/** The file of `--sasl-users`, in the forms in which people write it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readUsers } from '../../../src/cli/input/users-file.ts';

const test = suite('files of users');
const folder = mkdtempSync(join(tmpdir(), 'conclave-users-'));
test.after(() => rmSync(folder, { recursive: true }));

let count = 0;

function read(ending: string, content: string | Uint8Array, warnings: string[] = []): Promise<unknown> {
  const path = join(folder, `${(count += 1)}-users${ending}`);
  writeFileSync(path, content);
  return readUsers(path, (line) => warnings.push(line)).catch(String);
}

const JAAS =
  'KafkaServer {\n a.PlainLoginModule required\n username="x" password="y"\n user_alice="a#=é" // user_old="o"\n user_bob=\'b\';\n};\nServer {\n a.DigestLoginModule required user_keeper="z";\n};';

test('every format gives the same users', async () => {
  const warnings: string[] = [];
  for (const [ending, text] of [
    ['', '# format: NAME:PASSWORD\n  alice:a#=é \t\n \nbob:b\n'],
    ['.txt', '\ufeffalice:a#=é\r\nbob:b\r'],
    ['.yaml', '---\nalice: "a#=é"\rbob: b'],
    ['.yml', 'alice: a#=é  # billing: "x"\nbob: b\t# b\n...\n'],
    ['.YAML', '--- # users\n"alice": "a#=\\u00e9" # it\'s "a"\nbob: \'b\' # b'],
    ['.json', '\ufeff{\r\n\t"alice":"a#=é",\r\n\t"bob": "b"\r\n}'],
    ['.conf', JAAS],
    ['.config', JAAS],
    ['.conf', 'a.PlainLoginModule required \\\n user_alice="a#=é" \\\r\n user_bob=b \\\n;'],
  ] as const)
    assert.equal(await read(ending, text, warnings), { alice: 'a#=é', bob: 'b' }, text);
  assert.equal(warnings, []);
});

test('every value is text', async () => {
  assert.equal(await read('.yaml', `a: 'it''s # x'\nb: 007\nc: no\n1.0: 1e3`), {
    a: "it's # x",
    b: '007',
    c: 'no',
    '1.0': '1e3',
  });
  assert.equal(await read('.json', '{ "a b": 1.10, "c": true, "d": " =:" }'), { 'a b': '1.10', c: 'true', d: ' =:' });
  assert.equal(await read('.conf', 'a.PlainLoginModule required user_jürgen="x" "user_a+b"=y;'), {
    jürgen: 'x',
    'a+b': 'y',
  });
});

test('a null in JSON is a missing password, and not the password "null"', async () => {
  assert.match(
    String(await read('.json', '{\n"a": "x",\n"b": null }')),
    /json:3: Each user must have a name and a password/,
  );
  assert.equal(await read('.json', '{ "a": "null" }'), { a: 'null' });
  assert.equal(await read('.yaml', 'a: nullify'), { a: 'nullify' });
});

test('a line that may be meant in another way keeps every character, with a warning', async () => {
  for (const password of ['"hidden"', 'hidden # billing', 'hidden\u200b']) {
    const warnings: string[] = [];
    assert.equal(await read('', `bob:b\nalice:${password}`, warnings), { bob: 'b', alice: password });
    assert.match(warnings.join('\n'), /^.*users:2: the (?!.*hidden).*$/, password);
  }
});

test('a line that cannot be understood is refused with its number, and without its password', async () => {
  const values = [
    '|\n  hidden',
    '[hidden]',
    '*hidden',
    '&hidden a',
    '!hidden a',
    '# hidden',
    '"hidden\\q"',
    '“hidden”',
    '@hidden',
  ];
  const lines = [
    'alice: hidden',
    'alice=hidden',
    'alice=hidden:1',
    '"alice":hidden',
    '{alice:hidden}',
    '- alice:hidden',
    ':hidden',
    'alice:',
  ];
  for (const [ending, text] of [
    ...values.map((value) => ['.yaml', `bob: b\nalice: ${value}`] as const),
    ...[...lines, 'password:hidden', `alice:$2y$05$${'hidden'.repeat(9)}`].map(
      (line) => ['', `bob:b\n${line}`] as const,
    ),
    ...['"hidden\n user_c="c"', '\\"hidden\\"', '“hidden”', 'my hidden', '"my" hidden'].map(
      (value) => ['.conf', `a.PlainLoginModule required\n user_a=${value};`] as const,
    ),
    ['.yaml', '\nalice:hidden'],
    ['.json', '{ "alice": "b",\n"alice": "hidden" }'],
    ['.json', '\n[{ "name": "hidden" }]'],
  ] as const)
    assert.match(String(await read(ending, text)), /users[.a-z]*:2: (?!.*hidden)/, text);
});

test('a file that cannot be understood is refused without its passwords', async () => {
  for (const [ending, text, advice] of [
    ['.json', '{ // hidden\n"alice": "hidden" }', 'valid JSON'],
    ['.json', '{ "alice": hidden }', 'in straight double quotes'],
    ['.yaml', 'alice: &hidden a', 'as an anchor'],
    ['.conf', 'a.PlainLoginModule required user_a="hidden" # billing', 'comment after it must begin with //'],
    ['.conf', 'alice:hidden', 'name the file .txt'],
    ['.txt', JAAS, 'named .conf'],
    ['', '# a:hidden', 'at least one user'],
    ['', Buffer.from('alice:hidden\n# für', 'latin1'), 'save it as UTF-8'],
    ['', Buffer.from('alice:hidden', 'utf16le'), 'save it as UTF-8'],
  ] as const)
    assert.match(String(await read(ending, text)), new RegExp(`^(?!.*hidden).*users.*${advice}`));
});

test("only the users outside comments and in Kafka's sections count", async () => {
  const old = 'KafkaServer {\n a.PlainLoginModule required user_old="o";\n};\n';
  const present =
    'KafkaServer {\n a.PlainLoginModule required\n # user_older="o"\n user_ann="/* a" user_bob="b */";\n};';
  assert.equal(await read('.conf', `/* Until March:\n${old}*/\n${present}`), { ann: '/* a', bob: 'b */' });
  assert.match(String(await read('.conf', old.replace('KafkaServer', 'Server'))), 'in the section KafkaServer');
});

test('invalid JSON is refused with its line', async () => {
  for (const line of ['"b": hidden', '"b": "hidden" "c": "c"', '}', '// hidden', '"b": "hidden\\q"'])
    assert.match(String(await read('.json', `{\n"a": "a",\n${line}\n}`)), /json:3: The file must be valid JSON/, line);
});

test.run();
