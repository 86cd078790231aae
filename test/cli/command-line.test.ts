/** The command line: arguments in, and options or one line of error out. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine, type Request } from '../../src/cli/command-line.ts';
import { CommandError } from '../../src/cli/errors.ts';
import type { UpRequest } from '../../src/cli/up/up-command.ts';
import { readProjectFile } from '../support/project/repository.ts';
import { helpOf } from '../support/cli/command-tree.ts';

const test = suite('command line');

function parse(words: string): { request: Request | undefined; printed: string } {
  let printed = '';
  const request = parseCommandLine(words === '' ? [] : words.split(' '), {
    stdout: (text) => (printed += text),
    columns: 100,
  });
  return { request, printed };
}

function up(words: string): UpRequest {
  const { request } = parse(words);
  if (request?.command === 'up') return request;
  throw new Error(`${words} is no up`);
}

function complaint(words: string): string {
  try {
    parse(words);
  } catch (error) {
    assert.instance(error, CommandError);
    const { exitCode, message } = error as CommandError;
    assert.is(exitCode, 2);
    assert.not.match(message, /\n/);
    return message;
  }
  return 'accepted';
}

test('up alone has the documented defaults', () => {
  const expected: UpRequest = {
    command: 'up',
    nodes: null,
    brokers: null,
    topics: null,
    brokerOffset: 0,
    data: null,
    durability: 'fsync',
    wipe: [],
    check: false,
    strict: true,
    advice: false,
    schemaRegistry: false,
    security: null,
    kafka: {},
    listen: null,
    token: null,
    readOnly: false,
    output: 'table',
    logLevel: null,
    timeoutMs: 60_000,
  };
  assert.equal(up('up'), expected);
});

test('every option, with = and without', () => {
  const expected: UpRequest = {
    command: 'up',
    nodes: 5,
    brokers: 9,
    topics: 'f.yaml',
    brokerOffset: 1,
    data: 'd',
    durability: 'os',
    wipe: [2, 3],
    check: true,
    strict: true,
    advice: false,
    schemaRegistry: false,
    security: null,
    kafka: {},
    listen: null,
    token: 'secret',
    readOnly: false,
    output: 'json',
    logLevel: 'warn',
    timeoutMs: 500,
  };
  const all = 'up --nodes 5 --brokers=9 --topics f.yaml --broker-offset 1 --data d --durability os --wipe 2,3';
  assert.equal(up(`${all} --log-level warn --check --token secret -o json --timeout 500ms`), expected);
  assert.equal(up('up --output json').output, 'json');
});

test('the address of the service, and when it requires a token', () => {
  const listen = (address: string): unknown => up(`up --token t --listen ${address}`).listen;
  assert.equal(listen('localhost:0'), { host: 'localhost', port: 0 });
  assert.equal(listen('[::1]:7400'), { host: '::1', port: 7400 });
  assert.equal(listen('0.0.0.0:80'), { host: '0.0.0.0', port: 80 });
  for (const port of ['80', ':80', 'http://127.0.0.1:80']) assert.equal(listen(port), { host: '127.0.0.1', port: 80 });
  for (const address of ['localhost', 'a b:1', 'localhost:65536', '[local]:1', '::1:7400', '7400:7400']) {
    assert.match(complaint(`up --listen=${address.replace(' ', '_')}`), /^Option '--listen <address>'/);
  }
  for (const address of ['127.0.0.1:1', '127.9.9.9:1', 'localhost:1', '[::1]:1']) {
    assert.is(complaint(`up --listen ${address}`), 'accepted');
  }
  for (const address of ['0.0.0.0:1', '[::]:1', '10.0.0.1:1', 'my-machine:1', '127.example.org:1']) {
    assert.match(complaint(`up --listen ${address}`), /so --token is required\.$/);
  }
  assert.is(up('up --read-only').readOnly, true);
  assert.is(complaint('up --token='), 'The token is empty.');
  assert.match(complaint('up --check --listen localhost:0'), /^--check does not serve HTTP/);
  assert.match(complaint('up --check --read-only'), /^--check does not serve HTTP/);
});

test('the files that protect the brokers', () => {
  const tls = { cert: 'c', key: 'k' };
  assert.equal(up('up --tls-cert c --tls-key k --sasl-users u').security, { tls, saslUsers: 'u', superUsers: null });
  assert.equal(up('up --sasl-users u --super-users a,b').security, {
    tls: null,
    saslUsers: 'u',
    superUsers: ['a', 'b'],
  });
  assert.match(complaint('up --super-users a'), /^--super-users requires --sasl-users/);
  assert.is(
    complaint('up --sasl-users u --super-users a,,b'),
    '--super-users must be a comma-separated list of names.',
  );
  for (const words of ['--tls-cert c', '--tls-key k']) {
    assert.is(complaint(`up ${words}`), '--tls-cert and --tls-key must be used together.');
  }
  assert.match(complaint('up --check --sasl-users u'), /^--check writes without TLS and passwords/);
  assert.match(complaint('up --engine etcd --sasl-users u'), /none runs with --engine etcd\.$/);
});

const onEtcd = (words: string): unknown => {
  const { request } = parse(`up --engine etcd ${words}`.trim());
  return request?.command === 'up etcd' ? request.etcd : request;
};

test('the endpoints and the user of etcd', () => {
  const alone = { endpoints: ['http://127.0.0.1:2379'], prefix: '/conclave' };
  assert.equal(onEtcd(''), { location: alone, passwordFile: null });
  const all = '--endpoints https://a:1,https://b:2 --prefix /x --user u --password-file p --cacert c --cert d --key k';
  const files = { caFile: 'c', certFile: 'd', keyFile: 'k' };
  const place = { endpoints: ['https://a:1', 'https://b:2'], prefix: '/x', username: 'u', ...files };
  assert.equal(onEtcd(all), { location: place, passwordFile: 'p' });
  assert.equal(onEtcd('--endpoints 1,[::1]:2'), {
    location: { ...alone, endpoints: ['http://127.0.0.1:1', 'http://[::1]:2'] },
    passwordFile: null,
  });
  for (const endpoints of [
    '',
    'http://',
    'http://2379',
    '237900',
    'ftp://a:1',
    'http://a:1/path',
    'http://u@a:1',
    'http://a:1,https://b:2',
  ]) {
    assert.match(complaint(`up --engine etcd --endpoints=${endpoints}`), /^Option '--endpoints <urls>'/, endpoints);
  }
  assert.match(complaint('up --engine etcd --prefix='), /^Option '--prefix <prefix>'/);
  for (const one of ['--user u', '--password-file p']) {
    assert.is(complaint(`up --engine etcd ${one}`), '--user and --password-file must be used together.');
  }
  const secure = 'up --engine etcd --endpoints https://a:1';
  assert.is(complaint(`${secure} --cert d --cacert c`), '--cert and --key must be used together.');
  assert.is(complaint(`${secure} --cert d --key k`), '--cert and --key require --cacert.');
  assert.is(complaint('up --engine etcd --cacert c'), '--cacert requires https:// in --endpoints.');
});

test('options of one engine are refused with the other', () => {
  for (const words of ['--nodes 3', '--data d', '--durability os', '--wipe 1', '--check']) {
    const [flag = ''] = words.split(' ');
    const message = `${flag} applies to Raft nodes in this process. Remove either it or --engine etcd.`;
    assert.is(complaint(`up --engine etcd ${words}`), message);
  }
  const flags = ['--endpoints a:1', '--prefix p', '--user u', '--password-file p', '--cacert c', '--cert d', '--key k'];
  for (const words of flags) {
    const [flag = ''] = words.split(' ');
    assert.is(complaint(`up ${words}`), `${flag} requires --engine etcd.`);
    assert.is(complaint(`up --engine embedded ${words}`), `${flag} requires --engine etcd.`);
  }
  assert.match(complaint('up --engine kafka'), /^Option '--engine <engine>'/);
});

test('migrate needs exactly one direction', () => {
  for (const words of ['', '--to etcd --from etcd']) {
    const message = 'Specify the direction: --to kafka, --to etcd or --from etcd.';
    assert.is(complaint(`migrate --data d ${words}`.trim()), message);
  }
  assert.is(complaint('migrate --data d --to etcd --nodes 3'), '--nodes requires --from.');
  assert.match(complaint('migrate --to etcd'), /'--data <folder>'/);
  assert.is(complaint('migrate --data d --from etcd --nodes 3'), 'accepted');
});

test('migrate to Kafka needs its address, and takes no option of etcd', () => {
  const toKafka = 'migrate --to kafka --bootstrap kafka:9092';
  assert.is(complaint('migrate --to kafka'), '--to kafka requires --bootstrap HOST:PORT, a broker of that cluster.');
  assert.is(complaint(`${toKafka} --prefix /p`), '--prefix applies to etcd, not to --to kafka.');
  assert.is(complaint(`${toKafka} --data d --source-config f`), '--source-config applies only to a running cluster.');
  assert.match(complaint(`${toKafka} --data d --url a:1`), /^Use either a folder or --url/);
  for (const words of ['--bootstrap kafka:9092', '--topic t', '--dry-run', '--command-config f', '--url a:1']) {
    const [flag = ''] = words.split(' ');
    assert.is(complaint(`migrate --data d --to etcd ${words}`), `${flag} requires --to kafka.`);
  }
  for (const address of ['kafka', 'kafka:0', 'kafka:99999', 'http://kafka:9092', 'kafka:9092,']) {
    assert.match(complaint(`migrate --to kafka --bootstrap ${address}`), /It must be HOST:PORT/);
  }
  for (const address of ['kafka:9092', '[::1]:9092', 'one:1,two:2']) {
    assert.is(complaint(`migrate --to kafka --bootstrap ${address}`), 'accepted');
  }
});

test('durations: seconds, or with a unit', () => {
  const timeoutMs = (text: string): number => up(`up --timeout ${text}`).timeoutMs;
  assert.equal(['30', '0.5', '250ms', '30s', '2m', '1h', '999h'].map(timeoutMs), [
    30_000,
    500,
    250,
    30_000,
    120_000,
    3_600_000,
    2 ** 31 - 1,
  ]);
  for (const text of ['0', '-1', '1d', 'soon', '1e9', '0.0001']) {
    assert.match(complaint(`up --timeout=${text}`), /It must be a time such as 30, 500ms, 30s or 2m/);
  }
});

test('counts outside their range name the option and the range', () => {
  for (const text of ['0', '10', '1.5', 'three', '0x3', '-1', 'NaN']) {
    assert.match(complaint(`up --nodes=${text}`), /--nodes <count>.*'.*It must be an integer from 1 to 9\.$/);
  }
  assert.match(complaint('up --brokers 1001'), /from 0 to 1000/);
});

test('an unknown option or command proposes the nearest', () => {
  assert.is(complaint('up --nodez 3'), "Unknown option '--nodez' (Did you mean --nodes?)");
  assert.is(complaint('upp'), "Unknown command 'upp' (Did you mean up?)");
  assert.match(complaint('up -o yaml'), /'yaml' is invalid\. Allowed choices are table, json\.$/);
  assert.match(complaint('up --log-level loud'), /'loud' is invalid\. Allowed choices are trace, debug,/);
  assert.match(complaint('up extra'), /Too many arguments/);
  assert.match(complaint('up --topics'), /argument missing/);
  assert.is(complaint(''), 'A command is missing. Try: conclave up');
  assert.is(
    complaint('--url http://127.0.0.1:7400 status'),
    "Unknown option '--url'. It must follow the command: conclave COMMAND --url …",
  );
});

test('--check needs a majority without the leader', () => {
  assert.match(complaint('up --check --nodes 1'), /^--check needs at least 3 nodes/);
  assert.match(complaint('up --check --nodes 2'), /^--check needs at least 3 nodes/);
  assert.is(complaint('up --check --nodes 4'), 'accepted');
});

test('options for a stored cluster need --data', () => {
  assert.is(complaint('up --durability os'), '--durability requires --data.');
  assert.is(complaint('up --wipe 2'), '--wipe requires --data.');
  assert.match(complaint('up --data d --durability memory'), /Allowed choices are fsync, os/);
  assert.match(complaint('up --data d --wipe 0'), /a list of ids/);
});

test('the commands for the folder of a stopped cluster, and for files of other tools', () => {
  const importDefaults = { output: 'table', timeoutMs: 60_000 } as const;
  const running = { url: 'http://127.0.0.1:7400', token: null };
  const elsewhere = { url: 'http://other:1', token: 't' };
  const requests: [words: string, request: Request][] = [
    ['log dump d', { command: 'log dump', folder: 'd', node: null }],
    ['log dump d --node 2', { command: 'log dump', folder: 'd', node: 2 }],
    ['snapshot inspect f', { command: 'snapshot inspect', file: 'f', output: 'table' }],
    ['snapshot inspect f -o json', { command: 'snapshot inspect', file: 'f', output: 'json' }],
    ['snapshot save f --data d', { command: 'snapshot save', file: 'f', data: 'd', output: 'table' }],
    ['snapshot restore f --data d', { command: 'snapshot restore', file: 'f', data: 'd', nodes: null }],
    ['snapshot restore f --data d --nodes 5', { command: 'snapshot restore', file: 'f', data: 'd', nodes: 5 }],
    ['recover --data d --from-node 2 --accept-data-loss', { command: 'recover', data: 'd', fromNode: 2 }],
    ['repair d', { command: 'repair', data: 'd' }],
    ['repair --data d', { command: 'repair', data: 'd' }],
    [
      'import d f',
      { command: 'import', location: { data: 'd' }, file: 'f', brokerOffset: 0, dryRun: false, ...importDefaults },
    ],
    [
      'import f',
      { command: 'import', location: running, file: 'f', brokerOffset: 0, dryRun: false, ...importDefaults },
    ],
    [
      'import f --url other:1 --token t',
      { command: 'import', location: elsewhere, file: 'f', brokerOffset: 0, dryRun: false, ...importDefaults },
    ],
    [
      'import d f --dry-run --broker-offset=-1 -o json --timeout 5',
      {
        command: 'import',
        location: { data: 'd' },
        file: 'f',
        brokerOffset: -1,
        dryRun: true,
        output: 'json',
        timeoutMs: 5_000,
      },
    ],
    [
      'export d --format kcat --broker-offset -2',
      { command: 'export', location: { data: 'd' }, format: 'kcat', brokerOffset: -2, resources: { apiVersion: 'v1' } },
    ],
    [
      'export --format kcat',
      { command: 'export', location: running, format: 'kcat', brokerOffset: 0, resources: { apiVersion: 'v1' } },
    ],
    [
      'export d --format strimzi --strimzi-cluster main --api-version v1beta2',
      {
        command: 'export',
        location: { data: 'd' },
        format: 'strimzi',
        brokerOffset: 0,
        resources: { apiVersion: 'v1beta2', cluster: 'main' },
      },
    ],
  ];
  for (const [words, request] of requests) assert.equal(parse(words).request, request, words);
});

test('everything after bench is passed to the benchmark in its order', () => {
  const flags = '--only clients --quick --json f --help --nodes 3 x --threshold=5';
  assert.equal(parse(`bench ${flags}`).request, { command: 'bench', flags: flags.split(' ') });
  assert.equal(parse('bench').request, { command: 'bench', flags: [] });
  assert.match(complaint('benhc'), /Did you mean bench/);
});

test('a command for a folder names the argument that is missing', () => {
  assert.match(complaint('snapshot'), /needs a subcommand/);
  assert.match(complaint('log dmp d'), /Unknown command 'dmp'.*dump/);
  assert.match(complaint('snapshot restore f'), /Required option '--data <folder>' not specified/);
  assert.match(complaint('recover --data d'), /Required option '--from-node <id>' not specified/);
  assert.match(complaint('recover --data d --from-node 2'), /loses all entries that node 2 lacks.*--accept-data-loss/);
  assert.match(complaint('repair'), /Missing required argument 'folder'/);
  assert.match(complaint('repair d --data e'), /either as an argument or with --data/);
  assert.match(complaint('import'), /Missing required argument 'file'/);
  assert.match(complaint('import d f g'), /Too many arguments: import takes a file/);
  assert.match(complaint('export d --format kcat --url other:1'), /Use either a folder or --url/);
  assert.match(complaint('import d f --broker-offset one'), /It must be an integer\.$/);
  assert.match(complaint('export d'), /Required option '--format <format>' not specified/);
  assert.match(complaint('export d --format csv'), /Allowed choices are kcat, strimzi, reassignment/);
});

test('--help and --version print and start nothing', () => {
  const help = parse('up --help');
  assert.is(help.request, undefined);
  for (const word of ['--nodes', '--brokers', '--topics', '--check', '--timeout', 'Examples:', 'Exit codes:']) {
    assert.ok(help.printed.includes(word), word);
  }
  assert.match(parse('--help').printed, /up \[options\]/);
  assert.equal(parse('help up'), help);
  const { version } = JSON.parse(readProjectFile('package.json') ?? '') as { version: string };
  assert.is(parse('--version').printed, `${version}\n`);
});

test("the flags of up are in groups, which begin with the Raft nodes and end with Kafka's", () => {
  const groups = parse('up --help').printed.split('\n\n');
  const flags = [
    '--nodes',
    '--state-machine',
    '--listen',
    '--engine',
    '--brokers',
    '--schemas',
    '--tls-cert',
    '--help',
  ];
  const places = flags.map((flag) => groups.findIndex((group) => new RegExp(`\\n  (-h, )?${flag} `).test(group)));
  assert.equal(places, [2, 3, 4, 5, 6, 8, 9, 10]);
  assert.equal(groups[10]?.match(/(?<=\n  (-\w, )?)--[\w-]+/g), [
    '--log-level',
    '--timeout',
    '--output',
    '--detach',
    '--help',
  ]);
});

test('the help describes the product, and says how clients connect', () => {
  assert.match(parse('--help').printed, /^Conclave is a Raft cluster/);
  assert.match(parse('up --help').printed, 'bootstrap.servers');
});

test("the help begins with the three uses, and has Kafka's commands in groups of their own", () => {
  const help = helpOf([]);
  assert.match(help, /three uses:\s+Run .*\s+Benchmark .*\s+Embed .*\s+Usage:/);
  const isForKafka = (name: string) =>
    /^.*Kafka/.test(help.split('\n\n').find((part) => part.includes(`\n  ${name} `)) ?? '');
  assert.equal(['status', 'node', 'topic', 'verify', 'drill', 'clear'].filter(isForKafka), ['topic', 'drill', 'clear']);
});

test.run();
