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

function read(content: string | Uint8Array): Promise<unknown> {
  writeFileSync(join(folder, 'users'), content);
  return readUsers(join(folder, 'users')).catch(String);
}

test('every form gives the same users', async () => {
  const forms = [
    '# format: NAME:PASSWORD\n  alice:a#=é \t\n \nbob:b\n',
    'alice:a#=é\rbob : b\r',
    '---\nalice: "a#=é"\nbob: b',
    "alice = 'a#=é'\nbob=b",
    '{\n  "alice": "a#=é",\n  "bob": "b"\n}',
    'KafkaServer {\n a.PlainLoginModule required\n username="x" password="y"\n user_alice="a#=é" // user_old="o"\n user_bob=\'b\';\n};\nServer {\n a.DigestLoginModule required user_keeper="z";\n};',
    Buffer.from('alice:a#=é\r\nbob:b', 'latin1'),
    Buffer.from('\ufeffalice:a#=é\r\nbob:b', 'utf16le'),
  ];
  for (const form of forms) assert.equal(await read(form), { alice: 'a#=é', bob: 'b' }, String(form));
  assert.equal(await read('alice:"a"'), { alice: '"a"' });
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
