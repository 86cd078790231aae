/**
 * Every verb of the command with bad arguments, bad files or a bad server: it prints one line, and ends with the exit
 * code that `src/docs/reference/command.md` lists. The verbs are taken from the program's own help.
 * @long It parses thousands of command lines.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packageVersion } from '../../src/base/versions/package-version.ts';
import { allVerbs } from '../support/cli/command-tree.ts';
import { cannedAnswers } from '../support/cli/canned-cluster.ts';
import { runCommand, type CommandResult } from '../support/cli/command.ts';
import { runInProcess } from '../support/cli/in-process.ts';
import { fakeService } from '../support/cli/fake-service.ts';

const test = suite('bad input');

const folder = mkdtempSync(join(tmpdir(), 'conclave-bad-'));
test.after(() => rmSync(folder, { recursive: true }));
const absent = join(folder, 'absent');
const schemaFile = join(folder, 'order.avsc');
writeFileSync(schemaFile, '"string"');

/** Enough arguments for each verb. */
const REMOTE: Readonly<Record<string, string>> = {
  status: '',
  health: '',
  watch: '',
  actors: '',
  call: 'deposit ann 5',
  chaos: '',
  'disturb-calls': 'deposit',
  'topic list': '',
  'topic describe': 'orders',
  'topic create': 'orders',
  'topic delete': 'orders',
  'topic alter': 'audit --partitions 3',
  'topic produce': 'orders',
  'topic consume': 'orders',
  'topic offsets': 'orders',
  'partition list': '',
  'partition reassign': 'orders:0 4,1,2',
  'partition elect': '',
  'partition move-leader': 'orders:0 2',
  'partition create': 'orders:0 1,2',
  'partition update': 'orders:0 --leader 2',
  'partition set-replicas': 'orders:0 1,2',
  'partition set-isr': 'orders:0 1,2',
  'broker heartbeat': '1',
  'broker update': '1 --rack west',
  'broker list': '',
  'broker describe': '1',
  'broker register': '7 127.0.0.1:9098',
  'broker unregister': '7',
  'broker drain': '2',
  'broker kill': '2',
  'broker stop': '2',
  'broker restart': '2',
  'broker pause': '2',
  'broker resume': '2',
  'broker links': '',
  'broker cut': '1 2',
  'broker delay': '1 2 20ms',
  'broker heal': '1 2',
  'broker add': '',
  'broker coordinate': '1 --group billing',
  'group wait': 'billing',
  'group wait-for-consumers': 'billing',
  'group reset-offsets': 'billing --to start',
  'group evict': 'billing',
  'group rebalance': 'billing',
  'transaction expire': 'billing-1',
  'topic empty': 'orders',
  'topic compact': 'orders',
  'group list': '',
  'group describe': 'billing',
  'group delete': 'billing',
  'schema list': '',
  'schema show': 'orders-value',
  'schema register': `orders-value ${schemaFile}`,
  'schema check': `orders-value ${schemaFile}`,
  'schema delete': 'orders-value',
  'schema disturb': '--status 503',
  'schema heal': '1',
  'node list': '',
  'snapshot force': '--accept-data-loss',
  'node add': '',
  'node remove': '3',
  'node restart': '2',
  'node snapshot': '2',
  'node kill': 'leader',
  'node stop': '2',
  'node pause': '2',
  'node resume': '2',
  'node transfer': '2',
  'link list': '',
  'link cut': '1 2',
  'link delay': '1 2 20ms',
  'link drop': '1 2 10%',
  'link partition': '1 2,3',
  'link heal': '',
  'request record': '',
  'request list': '',
  'request stop': '',
  'request disturb': '--delay 1s',
  'request disturbances': '',
  'request wait': '1',
  'request heal': '1',
  clients: '',
  findings: '',
  reset: '',
  baseline: '',
  clear: '',
  'wait-for-idle': '',
  age: '8d',
};

/** Arguments that name a folder or file that does not exist. */
const OFFLINE: Readonly<Record<string, string>> = {
  up: `--topics ${absent}`,
  'log dump': absent,
  'snapshot inspect': absent,
  'snapshot save': `${join(folder, 'saved')} --data ${absent}`,
  'snapshot restore': `${absent} --data ${join(folder, 'restored')}`,
  recover: `--data ${absent} --from-node 1 --accept-data-loss`,
  repair: absent,
  verify: `--data ${absent}`,
  import: `${join(folder, 'imported')} ${absent}`,
  export: `${absent} --format kcat`,
  migrate: `--data ${absent} --to etcd`,
  upgrade: `--user u --password-file ${absent}`,
};

/** These verbs pass their arguments to other programs, or need none. */
const OTHER = ['launch', 'run', 'drill', 'down', 'bench', 'simulate', 'completion'];

const verbs = allVerbs();

const run = (line: string): Promise<CommandResult> => runInProcess(line.split(' ').filter((word) => word !== ''));

/** Expects one line on stderr, and nothing on stdout. */
function assertTold(what: string, outcome: CommandResult, exitCode: number, line: RegExp): void {
  assert.equal([outcome.exitCode, outcome.stdout], [exitCode, ''], `${what}: ${outcome.stderr}`);
  assert.match(outcome.stderr, line, what);
  assert.match(outcome.stderr, /^conclave: [^\n]+\n$/, `${what}: one line`);
  assert.not.match(
    outcome.stderr,
    / at \S+:\d+:\d+|undefined|\[object|Error: Error/,
    `${what}: no inside of the program`,
  );
}

test('each verb of the help is in a table here', () => {
  const known = [...Object.keys(REMOTE), ...Object.keys(OFFLINE), ...OTHER];
  assert.equal(verbs.map(({ name }) => name).sort(), known.sort());
});

for (const { name, required, flags } of verbs.filter((verb) => !OTHER.includes(verb.name))) {
  test(`${name}: an unknown flag, a misspelt one, too many arguments, too few arguments`, async () => {
    const words = `${name} ${REMOTE[name] ?? OFFLINE[name] ?? ''}`;
    assertTold('unknown', await run(`${words} --zzz`), 2, /Unknown option '--zzz'/);
    for (const flag of flags) {
      const nearly = `${flag}x`;
      const told = new RegExp(`Unknown option '${nearly}' \\(Did you mean (one of .*)?${flag}[,?]`);
      assertTold(nearly, await run(`${words} ${nearly}`), 2, told);
    }
    if (!/\.\.\.>/.test(required.join(' ')) && !['partition elect', 'call', 'disturb-calls'].includes(name)) {
      assertTold('too many', await run(`${words} more and more and more`), 2, /Too many arguments/);
    }
    if (required.length > 0) assertTold('too few', await run(name), 2, /Missing required argument|Required option/);
  });
}

test('an unknown noun or verb is answered with the nearest one, and a noun alone asks for a verb', async () => {
  const nouns = new Map<string, string[]>();
  for (const { name } of verbs) {
    const [noun = '', verb] = name.split(' ');
    nouns.getOrInsert(noun, []).push(...(verb === undefined ? [] : [verb]));
  }
  for (const [noun, inner] of nouns) {
    assertTold(
      noun,
      await run(`${noun}x`),
      2,
      new RegExp(`Unknown command '${noun}x' \\(Did you mean .*\\b${noun}\\b`),
    );
    if (inner.length === 0) continue;
    assertTold(
      noun,
      await run(noun),
      2,
      new RegExp(`^conclave: "${noun}" needs a subcommand\\. Use --help to list them\\.$`, 'm'),
    );
    for (const verb of inner) {
      const told = new RegExp(`Unknown command '${verb}x' \\(Did you mean .*\\b${verb}\\b`);
      assertTold(verb, await run(`${noun} ${verb}x`), 2, told);
    }
  }
});

for (const [name, enough] of Object.entries(REMOTE)) {
  test(`${name}: no server, another program, another version, no answer, Ctrl-C`, async () => {
    const words = `${name} ${enough}`;
    assertTold(
      'nobody',
      await run(`${words} --url 127.0.0.1:0`),
      1,
      /^conclave: No cluster is running at http:\/\/127\.0\.0\.1:0\. Start one with: conclave up$/m,
    );
    for (const url of ['ftp://x', 'http://', 'http://a b', '::', 'http://u@h']) {
      assertTold(url, await run(`${words} --url ${url.replace(' ', '%%')}`), 2, /--url/);
    }
    for (const time of ['0', '-1', 'soon', '99h99']) {
      assertTold(time, await run(`${words} --timeout ${time}`), 2, /--timeout/);
    }
    await using page = await fakeService({}, (_call, response) => {
      response.writeHead(404, { 'content-type': 'text/html' }).end('<html>');
      return true;
    });
    const strange = /^conclave: \S+ responds, but it is not a Conclave cluster\. It returned status 404\.$/m;
    assertTold('a page', await run(`${words} --url ${page.url}`), 1, strange);
    await using newer = await fakeService(cannedAnswers, (_call, response) => {
      response.setHeader('Conclave-Version', nextMajor());
      return false;
    });
    const told =
      /^conclave: \S+ is conclave \d+\.\d+\.7, but this command is [\d.]+\. Use a command of the cluster's version\.$/m;
    assertTold('newer', await run(`${words} --url ${newer.url}`), 1, told);
    assert.equal(
      newer.asked.filter((call) => !call.startsWith('GET ')),
      [],
      'no change was sent',
    );
    await using silent = await fakeService({}, () => true);
    const late = await run(`${words} --url ${silent.url} --timeout 50ms`);
    assertTold(
      'silent',
      late,
      124,
      /^conclave: Timed out after 50ms waiting for a response to (GET|POST|DELETE|PATCH) \//m,
    );
  });
}

function nextMajor(): string {
  return `${Number.parseInt(packageVersion(), 10) + 1}.0.7`;
}

for (const version of ['0.999', '12.0'].map((rest) => `${Number.parseInt(packageVersion(), 10)}.${rest}`))
  test(`the command accepts a cluster of version ${version}`, async () => {
    await using other = await fakeService(cannedAnswers, (_call, response) => {
      response.setHeader('Conclave-Version', version);
      return false;
    });
    const { exitCode, stderr } = await run(`topic list --url ${other.url}`);
    assert.equal([exitCode, stderr], [0, '']);
  });

test('a server that does not speak HTTP is reported as such', async () => {
  const server = createServer((socket) => socket.end('SSH-2.0-OpenSSH_9.2\r\n')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as { port: number };
  const told =
    /^conclave: http:\S+ responds, but it is not a Conclave cluster\. It does not speak HTTP\. --url takes .* Kafka broker\.$/m;
  assertTold('SSH', await run(`status --url 127.0.0.1:${port}`), 1, told);
  server.close();
});

for (const [name, words] of Object.entries(OFFLINE)) {
  test(`${name}: a missing file or folder is named`, async () => {
    const outcome = await run(`${name} ${words}`);
    assert.ok(outcome.exitCode === 1 || outcome.exitCode === 2, String(outcome.exitCode));
    assertTold(name, outcome, outcome.exitCode, new RegExp(`${absent}|${folder}`));
  });
}

test('a folder in place of a file, and a file in place of a folder', async () => {
  const file = join(folder, 'a-file');
  writeFileSync(file, 'no cluster');
  for (const words of [
    `up --topics ${folder}`,
    `snapshot inspect ${folder}`,
    `snapshot restore ${file} --data ${join(folder, 'new')}`,
    `snapshot inspect ${file}`,
    `log dump ${file}`,
    `export ${file} --format kcat`,
    `repair ${file}`,
    `recover --data ${file} --from-node 1 --accept-data-loss`,
    `up --data ${file}`,
    `import ${join(folder, 'other')} ${folder}`,
  ]) {
    const outcome = await run(words);
    assert.ok(outcome.exitCode === 1 || outcome.exitCode === 2, words);
    assertTold(words, outcome, outcome.exitCode, new RegExp(folder));
  }
});

test('programs that the command runs refuse unknown flags themselves, in one line, with exit code 2', async () => {
  for (const program of ['bench', 'simulate']) {
    const { exitCode, stderr, stdout } = await runCommand([program, '--zzz']);
    assert.equal([exitCode, stdout], [2, ''], stderr);
    assert.match(stderr, /--zzz/);
    assert.not.match(stderr, /\n +at /);
  }
  const { exitCode, stderr } = await runCommand(['completion', 'csh']);
  assert.is(exitCode, 2);
  assert.match(stderr, /^conclave: .*'csh'.*bash, zsh, fish\.?\n$/);
});

test.run();
