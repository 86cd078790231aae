/** Properties files, and the settings of a client in them, in the forms that people and their editors write. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readClientSecurity } from '../../../src/cli/input/client-properties.ts';
import { readProperties } from '../../../src/cli/input/properties-file.ts';
import { keptFiles } from '../../../src/base/input/kept-files.ts';

const test = suite('properties files');
const folder = mkdtempSync(join(tmpdir(), 'conclave-properties-'));
test.after(() => rmSync(folder, { recursive: true }));

function file(name: string, content: string | Uint8Array): string {
  keptFiles.clear();
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

test('lines are read as java.util.Properties reads them, and values are trimmed', async () => {
  const forms: [text: string, expected: Record<string, string>][] = [
    ['a=1\rb : 2\r\n\t c 3 \nd\ne==5', { a: '1', b: '2', c: '3', d: '', e: '=5' }],
    ['# C:\\kafka\\\na=1\n ! b=2\\\nc=3 # stays', { a: '1', c: '3 # stays' }],
    ['a=1,\\\n   2,\\\n #3\nb=4\\', { a: '1,2,#3', b: '4' }],
    ['a=C:\\\\\nb=2\\\\\\\n3', { a: 'C:\\', b: '2\\3' }],
    ['a=1\\\n\nb=2', { a: '1', b: '2' }],
    // Pasted from a web page, with no-break spaces.
    ['\u00a0a=1\nb\u00a0=\u00a02', { a: '1', b: '2' }],
    ['a\\ b\\:c=\\u00e9\\tx\\=\na=1\na=2', { 'a b:c': 'é\tx=', a: '2' }],
  ];
  for (const [text, expected] of forms)
    assert.equal(Object.fromEntries(await readProperties(file('forms', text))), expected, text);
});

test('a file must be UTF-8, and have no broken escape', async () => {
  const marked = '\ufeffname=café\r\n';
  assert.equal([...(await readProperties(file('encoded', marked)))], [['name', 'café']]);
  for (const bytes of [Buffer.from(marked, 'utf16le'), Buffer.from('name=café', 'latin1')])
    assert.match(await readProperties(file('encoded', bytes)).then(() => '', String), /encoded: .*save it as UTF-8/);
  assert.match(await readProperties(file('path', 'a=C:\\users')).then(() => '', String), /path has \\u without/);
});

test('a login is found in every form of JAAS, and under the names of librdkafka', async () => {
  const module =
    'sasl.mechanism=PLAIN\nsasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required';
  const forms: [text: string, password: string][] = [
    [`${module} username='alice' password='a"b;c';`, 'a"b;c'],
    [`${module} \\\n  password = "x username='bob' //" \\\n  username = alice;`, "x username='bob' //"],
    [`${module} /* password="old" */ username="alice" password="a\\\\"b"; // password="older"`, 'a"b'],
    ['sasl.mechanisms=plain\nsasl.username=alice\nsasl.password=a+b/c=', 'a+b/c='],
  ];
  for (const [text, password] of forms) {
    const { credentials } = await readClientSecurity(file('client', `security.protocol=sasl_plaintext\n${text}`));
    assert.equal(credentials, { mechanism: 'PLAIN', username: 'alice', password }, text);
  }
});

test('a certificate is found on one line, on continued lines and in files', async () => {
  const pem = `-----BEGIN CERTIFICATE-----\n${'A'.repeat(64)}\nnQ==\n-----END CERTIFICATE-----\n`;
  const read = (text: string) => readClientSecurity(file('client', `security.protocol=SSL\n${text}`));
  const forms = [
    ...[' \\\n  ', '\\\n', '\\n', '\\\\n', ' '].map(
      (end) => `ssl.truststore.certificates=${pem.trim().replaceAll('\n', end)}`,
    ),
    `ssl.truststore.location=${file('marked.pem', `\ufeff${pem.replaceAll('\n', '\r\n')}`)}`,
    `ssl.keystore.location=\nssl.ca.location=${file('told.pem', `subject=x\n${pem}`)}`,
  ];
  for (const text of forms) assert.equal((await read(text)).tls, { ca: pem }, text);
  assert.match(await read(`ssl.truststore.certificates=${pem}`).then(() => '', String), 'a backslash after each line');
});

test('a protocol under a name in other letters is refused, so that nothing is sent unprotected', async () => {
  const refusal = await readClientSecurity(file('upper', 'SECURITY_PROTOCOL=SSL')).then(() => '', String);
  assert.match(refusal, 'SECURITY_PROTOCOL must be spelled security.protocol');
});

test.run();
