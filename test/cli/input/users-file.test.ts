/** The file of `--sasl-users`, in the forms in which people write it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readUsers } from '../../../src/cli/input/users-file.js';

const test = suite('files of users');
const folder = mkdtempSync(join(tmpdir(), 'conclave-users-'));
test.after(() => rmSync(folder, { recursive: true }));

let count = 0;

function read(content: string | Uint8Array, warnings: string[] = []): Promise<unknown> {
  const path = join(folder, `${(count += 1)}.users`);
  writeFileSync(path, content);
  return readUsers(path, (line) => warnings.push(line)).catch(String);
}

test('every form gives the same users', async () => {
  const forms = [
    '# format: NAME:PASSWORD\n  alice:a#=é \t\n \nbob:b\n',
    'alice:a#=é\rbob : b\r',
    '---\nalice: "a#=é"\nbob: b',
    'alice: a#=é  # billing: "x"\nbob: b\t# b\n...\n',
    '--- # users\n"alice": "a#=\\u00e9" # it\'s "a"\nbob: \'b\' # b',
    'alice="a#=é" # billing\nbob=b',
    "alice = 'a#=é'\nbob=b",
    '{\n  "alice": "a#=é",\n  "bob": "b"\n}',
    'KafkaServer {\n a.PlainLoginModule required\n username="x" password="y"\n user_alice="a#=é" // user_old="o"\n user_bob=\'b\';\n};\nServer {\n a.DigestLoginModule required user_keeper="z";\n};',
    Buffer.from('alice:a#=é\r\nbob:b', 'latin1'),
    Buffer.from('\ufeffalice:a#=é\r\nbob:b', 'utf16le'),
  ];
  const warnings: string[] = [];
  for (const form of forms) assert.equal(await read(form, warnings), { alice: 'a#=é', bob: 'b' }, String(form));
  assert.equal(warnings, []);
});

test('passwords and names follow the rules of their form', async () => {
  assert.equal(await read(`a: 'it''s # x'\nb: "\\"\\\\"\nc: @x: y\nd: 007`), {
    a: "it's # x",
    b: '"\\',
    c: '@x: y',
    d: '007',
  });
  assert.equal(await read('a = x:y\nb = c:\\dir'), { a: 'x:y', b: 'c:\\dir' });
  assert.equal(await read('a.PlainLoginModule required user_jürgen="x" "user_a+b"=y;'), { jürgen: 'x', 'a+b': 'y' });
});

test('a line that may be meant in another way keeps every character, with a warning', async () => {
  for (const [line, name, password] of [
    ['alice:"hidden"', 'alice', '"hidden"'],
    ['alice: hidden', 'alice', ' hidden'],
    ['alice:hidden # billing', 'alice', 'hidden # billing'],
    ['alice=hidden # billing', 'alice', 'hidden # billing'],
    ['alice:hidden\u200b', 'alice', 'hidden\u200b'],
    ['alice=hidden:x', 'alice=hidden', 'x'],
  ] as const) {
    const warnings: string[] = [];
    assert.equal(await read(`bob:b\n${line}`, warnings), { bob: 'b', [name]: password });
    assert.match(warnings.join('\n'), /^.*users:2: the (?!.*hidden).*$/, line);
  }
});

test('a line that cannot be understood is refused with its number', async () => {
  const yaml = [
    '|',
    '>-',
    '[hidden]',
    '&a hidden',
    '!!str hidden',
    '# hidden',
    '~',
    '"hidden',
    '"hidden\\q"',
    '“hidden”',
  ];
  for (const form of [
    ...yaml.map((value) => `bob: b\nalice: ${value}`),
    ...['- alice: hidden', '// alice:hidden', 'export alice=hidden', '[users]', 'alice,hidden'].map(
      (line) => `bob:b\n${line}`,
    ),
    ...['hidden\\:1', 'hidden\\', '"hidden";'].map((value) => `bob=b\nalice=${value}`),
    ...['"hidden\n user_c="c"', '\\"hidden\\"', '“hidden”'].map(
      (value) => `a.PlainLoginModule required\n user_a=${value};`,
    ),
    'username: alice\npassword: hidden',
    '\nalice=hidden:1',
    `bob:b\nalice:$2y$05$${'hidden'.repeat(9)}`,
    '{ "bob": "b",\n"alice": 1 }',
    '{ "alice": "b",\n"alice": "hidden" }',
    '\n[{ "name": "alice" }]',
  ]) {
    assert.match(String(await read(form)), /users:2: (?!.*hidden)/, form);
  }
});

test('a file that cannot be understood is refused without its passwords', async () => {
  for (const form of [
    '{ "alice": hidden }',
    'a.PlainLoginModule required password="hidden";',
    ':hidden',
    '# a:hidden',
  ]) {
    const message = String(await read(form));
    assert.equal([/users.* must /.test(message), message.includes('hidden')], [true, false], form);
  }
});

test.run();
