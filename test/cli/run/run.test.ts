/**
 * `conclave run`: what the command gets, what its caller sees, and what remains afterwards.
 * @long Each test starts a cluster in a process of its own.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findProgram } from '../../../bench/peers/availability.ts';
import { fillVariables } from '../../../src/cli/run/address-templates.ts';
import { startChild } from '../../../src/cli/run/child.ts';
import { parseCommandLine } from '../../../src/cli/command-line.ts';
import { describeError, exitCodeOf } from '../../../src/cli/errors.ts';
import type { RunRequest } from '../../../src/cli/run/run-command.ts';
import { mainFile, runCommand, startCommand } from '../../support/cli/command.ts';
import { eventually } from '../../support/deadline.ts';
import { isInFull } from '../../support/in-full.ts';
import { isRunning } from '../../support/runtime/processes.ts';

const test = suite('conclave run');

const SMALL = ['run', '--nodes', '1', '--brokers', '1', '--'];
const node = (code: string): string[] => [process.execPath, '-e', code];
const parse = (line: string): RunRequest =>
  parseCommandLine(line.split(' '), { stdout: () => undefined, columns: 80 }) as RunRequest;

test('the words after the program are its own, and mistakes are refused', () => {
  for (const line of [
    'run --env A,b.c --env D -- go --no-strict -V -- x',
    'run --env A,b.c --env D go --no-strict -V -- x',
  ]) {
    const { words, variables, cluster } = parse(line);
    assert.equal([words, variables, cluster.strict], [['go', '--no-strict', '-V', '--', 'x'], ['A', 'b.c', 'D'], true]);
  }
  assert.throws(() => parse('run --strict --'), /run needs a command/);
  assert.throws(() => parse('run --env =1 -- go'), /must be NAME or NAME=TEMPLATE/);
  assert.throws(() => parse('run --env CONCLAVE_URL={host} -- go'), /URL of the HTTP service/);
  assert.throws(() => parse('run --env A={hots} -- go'), /\{hots\} is not one of \{servers\}, \{address\}, \{host\}/);
  assert.throws(() => parse('run --env A={registry} -- go'), /requires --schema-registry/);
  assert.throws(() => parse('run --strcit -- go'), /Did you mean --strict/);
});

if (isInFull)
  test('the timers of a preloaded agent do not keep it alive', async () => {
    const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent('setInterval(() => undefined, 1000)')}`;
    assert.is((await runCommand([...SMALL, 'false'], { NODE_OPTIONS })).exitCode, 1);
  });

test('only a drill has eager brokers by default, and its replays keep the choice', () => {
  const lines = ['run -- go', 'drill -- go', 'drill --eager -- go', 'drill --no-eager -- go'];
  assert.equal(
    lines.map((line) => parse(line).cluster.eager),
    [undefined, true, true, undefined],
  );
  assert.equal(Reflect.get(parse('drill --no-eager -- go'), 'kept'), ['--no-eager']);
});

test('a template gets all addresses, or the address, host or port of the first broker', () => {
  const templates = [
    'A,B=kafka://{address}',
    'C={host},{port}=$&',
    'D={"servers":"{servers}"}',
    'E={registry}',
    'F=',
    'G',
  ];
  const { variables } = parse(`run --schema-registry --env ${templates.join(' --env ')} -- go`);
  assert.equal(fillVariables(variables, { bootstrapServers: ['[::1]:1', '[::1]:2'], schemaRegistryUrl: 'http://r' }), {
    A: 'kafka://[::1]:1',
    B: 'kafka://[::1]:1',
    C: '::1,1=$&',
    D: '{"servers":"[::1]:1,[::1]:2"}',
    E: 'http://r',
    F: '',
    G: '[::1]:1,[::1]:2',
  });
});

test('two runs side by side get empty clusters of three brokers, and end with the code of the command', async () => {
  const code = `
    const { KAFKA_BOOTSTRAP_SERVERS: servers, BROKERS: also, CONCLAVE_URL: url, CONCLAVE_TOKEN: token } = process.env;
    fetch(url + '/v1/topics', { headers: { authorization: 'Bearer ' + token } }).then(async (response) => {
      console.log(JSON.stringify({ servers, also, topics: await response.json() }));
      process.exit(7);
    });`;
  const words = ['run', '--env', 'BROKERS', '--token', 'secret', '--', ...node(code)];
  const ports = new Set<string>();
  for (const { exitCode, stdout, stderr } of await Promise.all([runCommand(words), runCommand(words)])) {
    const { servers, also, topics } = JSON.parse(stdout) as { servers: string; also: string; topics: unknown };
    assert.equal([exitCode, also, topics], [7, servers, []]);
    assert.match(stderr, /^conclave: no Kafka client connected; .*--env.*--port; .*commas.*--brokers 1\n$/);
    for (const address of servers.split(',')) ports.add(address);
  }
  assert.is(ports.size, 6);
});

if (isInFull)
  test('at the end, it prints the findings, each kind once', async () => {
    const code = `
    const { Kafka } = require(${JSON.stringify(createRequire(import.meta.url).resolve('kafkajs'))});
    const brokers = process.env.KAFKA_BOOTSTRAP_SERVERS.split(',');
    const send = async (clientId) => {
      const producer = new Kafka({ clientId, brokers, logLevel: 0 }).producer();
      await producer.connect();
      await producer.send({ topic: clientId, acks: 1, messages: [{ value: 'first' }] });
    };
    send('shop').then(() => send('stock')).then(() => process.exit());`;
    const { exitCode, stderr } = await runCommand(['run', '--nodes', '1', '--', ...node(code)]);
    assert.is(exitCode, 0, stderr);
    assert.match(stderr, /^conclave: .*shop.*acks=1.*and 1 more finding of this kind/m);
    assert.not.match(stderr, 'stock');
    assert.not.match(stderr, 'no Kafka client');
  });

test('the command has stdin, and what it leaves running is ended', async () => {
  const script = 'cat; (trap "" TERM; exec sleep 600) >/dev/null 2>&1 & echo $!';
  const { stdout, status } = spawnSync(process.execPath, [mainFile, ...SMALL, 'sh', '-c', script], {
    input: 'typed ',
    encoding: 'utf8',
  });
  const [typed, pid = ''] = stdout.trim().split(' ');
  assert.equal([status, typed], [0, 'typed']);
  await eventually(() => !isRunning(pid), 'the end of the background process');
});

if (isInFull)
  test('processes in groups and sessions of their own end with the command, but not a detached cluster', async () => {
    const escapes = ['timeout 600', 'setsid', 'env -i timeout 600', 'setsid sh -c \'trap "" TERM; exec "$@"\' -'];
    const started = escapes.map((way) => `(${way} sh -c 'echo $$; exec sleep 600 >/dev/null' 2>/dev/null &) | head -1`);
    const detach = `"${process.execPath}" "${mainFile}" up -d --nodes 1 --brokers 1 --empty --port 0 --listen 0 -o json`;
    const { stdout, exitCode } = await runCommand([...SMALL, 'sh', '-c', [...started, detach].join('\n')]);
    const pids = stdout.trim().split('\n');
    const { url } = JSON.parse(pids.pop() ?? '') as { url: string };
    const { status } = await fetch(`${url}/readyz`);
    await runCommand(['down', '--url', url]);
    assert.equal([exitCode, status, pids.map(isRunning)], [0, 200, escapes.map(() => false)]);
  });

test('it ends the command and fails when its cluster dies, but not when the command kills it', async () => {
  const killing = `fetch(process.env.CONCLAVE_URL + '/v1/nodes/1/kill', { method: 'POST' }).then(({ ok }) => console.log(ok))`;
  const killed = await runCommand([...SMALL, ...node(killing)]);
  assert.equal([killed.exitCode, killed.stdout], [0, 'true\n']);
  const data = mkdtempSync(join(tmpdir(), 'conclave-run-'));
  const words = ['run', '--nodes', '1', '--brokers', '1', '--data', data, '--', 'sh', '-c'];
  const died = await runCommand([...words, `trap 'exit 0' TERM; rm -r "${data}"; sleep 600 & wait`]);
  assert.is(died.exitCode, 1);
  assert.match(died.stderr, /^conclave: the cluster died while the command ran: .*lock file is gone/m);
});

test('the command gets signals, and the cluster serves until it has cleaned up', async () => {
  const code = `
    process.on('SIGINT', () => fetch(process.env.CONCLAVE_URL + '/readyz').then(({ status }) => console.log(status)));
    setInterval(() => {}, 1000);
    console.log('ready');`;
  const command = startCommand([...SMALL, ...node(code)]);
  await command.waitForOutput('its start', (stdout) => stdout === 'ready\n');
  command.child.kill('SIGINT');
  await command.waitForOutput('its clean-up', (stdout) => stdout === 'ready\n200\n');
  command.child.kill('SIGTERM');
  assert.equal(await command.ended, { exitCode: 143, signal: null, stdout: 'ready\n200\n', stderr: '' });
});

if (isInFull)
  test('the command does not outlive a kill -9 of conclave', async () => {
    const code = `
    const { pid } = require('node:child_process').spawn('sleep', ['150'], { detached: true, stdio: 'ignore' });
    fetch(process.env.CONCLAVE_URL + '/livez').then(() => console.log(process.pid + ' ' + pid));
    setTimeout(() => {}, 150_000);`;
    const command = startCommand([...SMALL, ...node(code)]);
    await command.waitForOutput('its start', (stdout) => stdout.endsWith('\n'));
    command.child.kill('SIGKILL');
    const { stdout } = await command.ended;
    await eventually(() => !stdout.trim().split(' ').some(isRunning), 'the end of the command and its child');
  });

test('on a terminal, the command can open it, and gets Ctrl-C and kill once each', async () => {
  if (findProgram('python3') === null) {
    console.log('skipped: run on a terminal: there is no python3 on PATH');
    return;
  }
  const code = `
    require('node:fs').openSync('/dev/tty');
    let presses = 0;
    process.on('SIGINT', () => (presses += 1) === 1 && process.kill(process.ppid, 'SIGUSR2'));
    process.on('SIGUSR2', () => (console.log('presses', presses), process.exit(3)));
    setInterval(() => {}, 1000);
    console.log('ready');`;
  const onTerminal = 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))';
  const python = spawn('python3', ['-c', onTerminal, process.execPath, mainFile, ...SMALL, ...node(code)]);
  let output = '';
  python.stdout.on('data', (bytes: Buffer) => (output += String(bytes)));
  const closed = once(python, 'close');
  await eventually(() => output.includes('ready') || python.exitCode !== null, 'its start');
  python.stdin.write('\x03');
  assert.equal(await closed, [3, null], output);
  assert.match(output, /presses \S*1\b/);
});

test('a command that cannot be started has the exit code of a shell', async () => {
  const failure = async (program: string): Promise<string> => {
    try {
      return String(
        (await startChild([program], { environment: {}, stdio: 'ignore', hasOwnGroup: true }).ended).exitCode,
      );
    } catch (error) {
      return `${exitCodeOf(error)} ${describeError(error)}`;
    }
  };
  assert.match(await failure('npm test'), /^127 Command not found: npm test\. .* sh -c/);
  assert.match(await failure(`${mainFile}/below`), /^127 Command not found/);
  assert.match(await failure('/'), /^126 Cannot run \/: it is not executable/);
  assert.match(await failure('a\0b'), /^126 Cannot run .* without null bytes/);
});

test.run();
