/**
 * `topic produce` and `topic consume` as processes, with real brokers.
 * @long Each command starts a process.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { formatMessage, parseOutputFormat, type OutputFormat } from '../../../src/cli/remote/message-formats.ts';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import type { Cluster } from '../../../src/index.ts';
import { startTestCluster } from '../../support/clusters.ts';
import { startService, type Service } from '../../../src/service/service.ts';
import { complaintOf } from '../../support/cli/canned-remote.ts';
import { mainFile, runCommand, startCommand } from '../../support/cli/command.ts';
import { openTransaction } from '../../support/kafka/open-transaction.ts';

const test = suite('messages on the command line');

let cluster: Cluster;
let service: Service;
test.before(async () => {
  cluster = await startTestCluster({
    nodes: 1,
    proposalTimeoutMs: 60_000,
    brokers: { count: 1, defaultPartitions: 3 },
  });
  const options = { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: packageVersion() };
  service = await startService({ engine: 'embedded', handle: cluster }, options);
});
test.after(async () => {
  await service.close();
  await cluster.stop();
});

/** Each character of the input and the output is one byte. */
async function topic(words: readonly string[], input = ''): Promise<string> {
  const options = { encoding: 'latin1', maxBuffer: 2 ** 24 } as const;
  const running = promisify(execFile)(process.execPath, [mainFile, 'topic', ...words, '--url', service.url], options);
  running.child.stdin?.end(Buffer.from(input, 'latin1'));
  return (await running).stdout;
}

test('lines come back as they were, in their order, however long they are', async () => {
  const long = ['a', 'b', 'c'].map((letter) => letter.repeat(700_000));
  const lines = ['first', '', '\xff\x00\r', ...long, ...Array.from({ length: 2_500 }, (_, number) => number), 'last'];
  assert.is(await topic(['produce', 'lines'], lines.join('\n')), '2507 messages written to topic lines\n');
  assert.ok((await topic(['consume', 'lines'])) === `${lines.join('\n')}\n`);
  assert.is(await topic(['consume', 'lines', '--offset', '-2', '-n', '1']), '2499\n');
});

test('keys, headers and missing values, also through JSON', async () => {
  const options = ['-K', '\\t', '-Z', '-p', '1', '-H', 'a=1', '-H', 'a:2', '-H', 'none'];
  await topic(['produce', 'keyed', ...options], 'k\tv\tw\nno key\n\xfe\t\n');
  const json = await topic(['consume', 'keyed', '-o', 'json']);
  await topic(['produce', 'copy', '-f', 'json'], `${json}{"value":{"id":1234567890123456789},"partition":2}\n`);
  const headers = 'a=1,a=2,none=NULL';
  assert.equal((await topic(['consume', 'copy', '-Z', '-f', '%p %o %k %v %h\\n'])).split('\n'), [
    `1 0 k v\tw ${headers}`,
    `1 1 NULL no key ${headers}`,
    `1 2 \xfe NULL ${headers}`,
    '2 0 NULL {"id":1234567890123456789} ',
    '',
  ]);
});

test('--follow waits for the topic, goes on after a reset, and ends with Ctrl-C', async () => {
  const following = startCommand(['topic', 'consume', 'late', '--follow', '-K', ':', '--url', service.url]);
  await following.waitForOutput('it waits', (_, stderr) => stderr.includes('Topic "late" does not exist. Waiting.'));
  await cluster.topic('late').send([1, 2].map((value) => ({ key: 'a', value })));
  await following.waitForOutput('two messages', (stdout) => stdout === 'a:1\na:2\n');
  await cluster.reset();
  await cluster.topic('late').send({ key: 'a', value: 3 });
  await following.waitForOutput('a message of the new topic', (stdout) => stdout.endsWith('a:3\n'));
  // While the command is held up, a longer topic takes the name, so no end offset goes back.
  following.child.kill('SIGSTOP');
  await cluster.store().deleteTopic('late');
  await cluster.store().createTopic('late', { partitions: 3, replicationFactor: 1 });
  await cluster.topic('late').send([4, 5].map((value) => ({ key: 'a', value })));
  following.child.kill('SIGCONT');
  await following.waitForOutput('the last message', (stdout) => stdout.endsWith('a:5\n'));
  following.child.kill('SIGINT');
  assert.is((await following.ended).stdout, 'a:1\na:2\na:3\na:4\na:5\n');
  assert.is((await following.ended).exitCode, 130);
});

test('a terminal gets no control characters from a message', () => {
  const message = { topic: 't', partition: 0, offset: 0, timestamp: 0, headers: {}, valueBytes: 4 };
  const parts = { key: '\ufffd', keyBase64: '/w==', value: '\u001b[2J' };
  const format = parseOutputFormat('%k %v') as OutputFormat;
  const shown = formatMessage({ ...message, ...parts }, format, { nullText: '', isTerminal: true });
  assert.is(Buffer.concat(shown).toString(), '\\xff \\u{1b}[2J');
});

test('a terminal gets binary keys, values and headers as hex, and a pipe their bytes', () => {
  const parts = { key: '\0\0\0*', value: 'user-17\0\n', headers: { try: '\0A', by: 'é' } };
  const message = { topic: 't', partition: 0, offset: 0, timestamp: 0, valueBytes: 9, ...parts };
  const format = parseOutputFormat('%k %v %h') as OutputFormat;
  const shown = (isTerminal: boolean): string =>
    Buffer.concat(formatMessage(message, format, { nullText: '', isTerminal })).toString();
  assert.is(shown(true), String.raw`\x00\x00\x00\x2a user-17\x00\x0a try=\x00\x41,by=é`);
  assert.is(shown(false), '\0\0\0* user-17\0\n try=\0A,by=é');
});

test('options that cannot take effect are refused', () => {
  assert.match(complaintOf('topic consume a -f %v{hex}'), /without modifiers/);
  assert.match(complaintOf('topic consume a -J -K :'), /JSON output includes every part/);
  assert.match(complaintOf('topic consume a --offset @soon'), /A time must be/);
  assert.match(complaintOf('topic produce a -f %p%v'), /must be json, or like/);
  assert.match(complaintOf('group reset-offsets a'), /Specify --to or --shift-by/);
  assert.match(complaintOf('group reset-offsets a --to -3'), /use --shift-by/);
});

test('offsets and consume say from which offset an open transaction holds messages back', async () => {
  await topic(['produce', 'held'], 'first');
  const transaction = await openTransaction(cluster, 'held');
  try {
    await topic(['produce', 'held'], 'third');
    assert.match(await topic(['offsets', 'held']), /END +OPEN TRANSACTION FROM\n +0 +0 +3 +1\n +1 +0 +0 +-\n/);
    const { stdout, stderr } = await runCommand(['topic', 'consume', 'held', '--url', service.url]);
    assert.is(stdout, 'first\n');
    assert.is(stderr, 'conclave: an open transaction holds back the messages of partition 0 from offset 1\n');
  } finally {
    await transaction.commit();
  }
});

test('--follow prints the messages that a transaction has held back, once it commits', async () => {
  await topic(['produce', 'released'], 'first');
  const transaction = await openTransaction(cluster, 'released');
  const following = startCommand(['topic', 'consume', 'released', '--follow', '--url', service.url]);
  await following.waitForOutput('the note', (_, stderr) => stderr.includes('holds back'));
  await transaction.commit();
  await cluster.topic('released').send({ partition: 0, value: 'last' });
  await following.waitForOutput('the last message', (stdout) => stdout.endsWith('last\n'));
  following.child.kill('SIGINT');
  assert.is((await following.ended).stdout, 'first\nin a transaction\nlast\n');
});

test.run();
