/**
 * The launchers among wrappers, proxies, the settings of another Node, and caches or Nodes that cannot be used.
 * @long It packs the wheel and the jar, and each case starts a cluster.
 */
import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { unzipSync, zipSync } from 'fflate';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findProgram } from '../../bench/peers/availability.ts';
import { must } from '../../src/base/errors/assert.ts';
import { mainFile } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';
import { inRepository, prepareGo, prepareJava, preparePython, READ, sourceOf, writeSchemas } from './programs.ts';

type Variables = Readonly<Record<string, string>>;

interface Running {
  readonly child: ChildProcessWithoutNullStreams;
  said(): string;
  /** Closes stdin, and resolves to all output. */
  end(): Promise<string>;
}

const TIMEOUT_MS = 120_000;
/** Each of these alone keeps a Node from starting, or fills its output. */
const FOREIGN = {
  NODE_OPTIONS: '--require "./no agent.cjs" --no-such-flag',
  NODE_ICU_DATA: '/none',
  NODE_DEBUG: 'net',
};
const PRINT_OPTIONS = [
  'run',
  '--brokers=1',
  '--',
  '/bin/sh',
  '-c',
  'echo "<$NODE_OPTIONS|$NODE_DEBUG|$CONCLAVE_KEPT>"',
];
const NODE = `exec '${process.execPath}'`;
const NO_LOADER = '#!/lib/ld-of-another-system.so\n';

const test = suite('the surroundings of the launchers');
const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'conclave surroundings ')));
const at = (...path: string[]): string => join(folder, ...path);
const fresh = (): string => fs.mkdtempSync(at('case-'));
let proxied = 0;
const proxy = createServer((socket) => {
  proxied++;
  socket.destroy();
});

const python = (): string[] => [
  spawnSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).stdout.trim(),
];
const java = (...flags: string[]): string[] => [
  must(findProgram('java'), 'it is beside javac'),
  '-XX:TieredStopAtLevel=1',
  `-Djava.io.tmpdir=${fresh()}`,
  `-Duser.home=${at('home')}`,
  '--class-path=.:conclave.jar',
  ...flags,
  'Start',
];

function writeProgram(path: string, text: string): string {
  fs.mkdirSync(dirname(path), { recursive: true });
  fs.writeFileSync(path, text.startsWith('#!') ? text : `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  return path;
}

/** The program gets no variable of this process, and so no home and no locale. */
function start([program = '', ...words]: readonly string[], variables: Variables = {}): Running {
  const env = { PATH: at('bin'), CONCLAVE_CODE_CACHE: at('code'), ...variables };
  const child = spawn(program, words, { cwd: folder, env, timeout: TIMEOUT_MS, killSignal: 'SIGKILL' });
  const closed = once(child, 'close');
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (said += String(chunk)));
  child.stdin.on('error', () => undefined);
  const end = async (): Promise<string> => {
    child.stdin.end();
    await closed;
    return said;
  };
  return { child, said: () => said, end };
}

const run = (words: readonly string[], variables?: Variables): Promise<string> => start(words, variables).end();

/** Returns the address of the cluster. */
async function hasRead(running: Running): Promise<string> {
  await eventually(() => READ.test(running.said()) || running.child.exitCode !== null, 'it has read', TIMEOUT_MS);
  return must(READ.exec(running.said())?.[1], running.said());
}

function proxyVariables(): Variables {
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  return { HTTP_PROXY: url, http_proxy: url, ALL_PROXY: url, all_proxy: url, NODE_USE_ENV_PROXY: '1' };
}

/** The program gets its cluster through `wrapper.js`, and that cluster ends when the program is killed. */
async function survives(words: readonly string[]): Promise<void> {
  const wrapped = { PATH: at('wrapped'), CONCLAVE_NODE: at('wrapped/node') };
  const running = start([...words, 'stay'], { ...FOREIGN, ...proxyVariables(), ...wrapped, LC_ALL: 'C' });
  const url = await hasRead(running).finally(() => running.child.kill('SIGKILL'));
  assert.not.match(await running.end(), /^NET \d+/m);
  const isGone = (): Promise<boolean> =>
    fetch(url, { headers: { connection: 'close' } }).then(
      () => false,
      () => true,
    );
  await eventually(isGone, 'the cluster ends with the program');
  assert.is(proxied, 0);
}

function testWith(program: string, name: string, body: () => Promise<void>): void {
  if (findProgram(program) === null) console.log(`skipped: ${name}: there is no ${program} on PATH`);
  else test(name, body);
}

test.before(async () => {
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  writeSchemas(folder);
  writeProgram(at('bin/node'), `${NODE} "$@"`);
  writeProgram(at('wrapped/node'), `${NODE} '${sourceOf('wrapper.js')}' "$@"`);
  writeProgram(at('wrapped/conclave'), `${NODE} '${sourceOf('wrapper.js')}' '${mainFile}' "$@"`);
  const preparations = isInFull ? { python3: preparePython, javac: prepareJava, go: prepareGo } : {};
  for (const [program, prepare] of Object.entries(preparations)) {
    if (findProgram(program) !== null) await prepare(folder);
  }
});
test.after(() => {
  proxy.close();
  fs.rmSync(folder, { recursive: true, force: true });
});

if (isInFull)
  testWith('python3', 'Python survives a wrapper, a proxy and foreign variables', () =>
    survives([...python(), 'start.py']),
  );

if (isInFull)
  testWith('javac', 'the JVM survives a wrapper, a proxy and foreign variables', () => {
    const { port } = proxy.address() as AddressInfo;
    const proxies = ['http.proxy', 'socksProxy'].flatMap((kind) => [
      `-D${kind}Host=127.0.0.1`,
      `-D${kind}Port=${port}`,
    ]);
    return survives(java(...proxies, '-Dhttp.nonProxyHosts=', '-DsocksNonProxyHosts='));
  });

if (isInFull) testWith('go', 'Go survives a wrapper, a proxy and foreign variables', () => survives([at('start.exe')]));

test('Node calls no proxy, neither for a loan nor for a helper', async () => {
  const tests = [process.execPath, sourceOf('with-proxy.js')];
  const words = [process.execPath, mainFile, 'run', '--brokers=1', '--', ...tests];
  assert.match(await run(words, proxyVariables()), /pass 1\n. fail 0/);
  assert.is(proxied, 0);
});

if (isInFull)
  testWith('go', 'Go refuses a command of another major version', async () => {
    const answer = `process.stdin.once('data', (line) => { const { port, secret } = JSON.parse(line); net.connect(port, '127.0.0.1').end(secret + '{"version":"0.9.0"}'); })`;
    fs.writeFileSync(at('other.cjs'), `const net = require('node:net'); ${answer}`);
    writeProgram(at('other/conclave'), `${NODE} '${at('other.cjs')}'`);
    assert.match(await run([at('start.exe')], { PATH: at('other') }), 'does not have the major version');
  });

if (isInFull)
  testWith('python3', "the wheel's command hides foreign variables from its Node, but not from a command", async () => {
    const words = [...python(), '-c', 'from conclave.runtime import main; main()', ...PRINT_OPTIONS];
    assert.match(await run(words, FOREIGN), `<${FOREIGN.NODE_OPTIONS}|net|>`);
    assert.match(await run(words, { CONCLAVE_NODE_OPTIONS: '--no-such-flag' }), '--no-such-flag is not allowed');
    assert.match(await run(words, { CONCLAVE_NODE_OPTIONS: '--no-warnings' }), '<||>');
  });

test("the archive's command does so too, and takes the Node on PATH if its own does not run", async () => {
  const script = fs.readFileSync(inRepository('src/build/package/conclave.sh'), 'utf8');
  const command = writeProgram(at('archive/bin/conclave'), script);
  fs.symlinkSync(inRepository('dist'), at('archive/dist'));
  writeProgram(at('archive/bin/node'), NO_LOADER);
  assert.match(await run([command, ...PRINT_OPTIONS], FOREIGN), `<${FOREIGN.NODE_OPTIONS}|net|>`);
  assert.match(await run([command], { PATH: fresh() }), /bin\/node does not run here .*node was not found on PATH/);
});

if (isInFull)
  testWith('python3', 'Python takes the Node on PATH if its own does not run, or names both', async () => {
    const own = writeProgram(at('conclave/runtime_files/bin/node'), NO_LOADER);
    const words = [...python(), 'start.py'];
    assert.match(await run(words), READ);
    assert.match(
      await run(words, { PATH: fresh() }),
      /bin\/node does not run here .*glibc.*node was not found on PATH/,
    );
    writeProgram(own, `${NODE} "$@"`);
    assert.match(await run(words, { ...FOREIGN, PATH: fresh() }), READ);
  });

/** Returns the flag for a class path on which the jar carries this Node. */
function carrying(node: string): string {
  const jar = unzipSync(fs.readFileSync(at('conclave.jar')));
  const runtime = unzipSync(must(jar['conclave/runtime.zip'], 'the jar has the runtime'));
  const classes = fresh();
  fs.mkdirSync(join(classes, 'conclave'));
  const zip = zipSync({ ...runtime, 'bin/node': Buffer.from(node) }, { level: 0 });
  fs.writeFileSync(join(classes, 'conclave/runtime.zip'), zip);
  return `--class-path=${classes}:.:conclave.jar`;
}

if (isInFull)
  testWith('javac', 'the JVM takes the Node on PATH if its own does not run, or names both', async () => {
    const words = java(carrying(NO_LOADER), `-Duser.home=${fresh()}`);
    assert.match(await run(words), READ);
    assert.match(
      await run(words, { PATH: fresh() }),
      /bin\/node does not run on this system.*\n.*No usable node was found on PATH/,
    );
  });

if (isInFull)
  testWith('javac', 'the JVM leaves a cache in which no program may run', async () => {
    const unshare = [findProgram('unshare') ?? 'unshare', '--map-root-user', '--mount', '/bin/sh', '-c'];
    const cache = fresh();
    const mount = `'${findProgram('mount') ?? 'mount'}' -t tmpfs -o noexec,mode=700 none '${cache}'`;
    if (spawnSync('env', [...unshare, mount]).status !== 0) {
      console.log('skipped: a noexec cache: this user cannot mount one');
      return;
    }
    const words = java(carrying(`#!/bin/sh\n${NODE} "$@"`), `-Duser.home=${fresh()}`);
    const variables = { XDG_CACHE_HOME: cache, PATH: fresh() };
    assert.match(await run([...unshare, `${mount} && exec "$@"`, 'sh', ...words], variables), READ);
  });

if (isInFull)
  testWith('javac', 'the JVM needs no home, and mends its cache between two starts', async () => {
    const temporary = fresh();
    const running = start([...java('-Duser.home=?', `-Djava.io.tmpdir=${temporary}`), 'stay']);
    try {
      await hasRead(running);
      const files = fs.readdirSync(temporary, { recursive: true, encoding: 'utf8' });
      const pathOf = (end: string): string =>
        join(
          temporary,
          must(
            files.find((file) => file.endsWith(end)),
            end,
          ),
        );
      fs.rmSync(pathOf('dist/library/load-library.cjs'));
      fs.truncateSync(pathOf('dist/src/cli/main.js'));
      running.child.stdin.write('x');
    } finally {
      await running.end();
    }
    assert.match(running.said(), /read tea.*read tea/s);
    assert.not(fs.existsSync(at('?')));
  });

if (isInFull)
  testWith(
    'javac',
    'the JVM runs nothing from a cache that others can change, and names all that it tried',
    async () => {
      const home = fresh();
      const temporary = fresh();
      for (const shared of [home, temporary]) fs.chmodSync(shared, 0o777);
      const codeIn = (place: string): string[] =>
        fs.readdirSync(place, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.js'));
      assert.match(await run(java(`-Duser.home=${home}`, `-Djava.io.tmpdir=${temporary}`)), READ);
      assert.equal([codeIn(home), codeIn(temporary)], [[], []]);
      const said = await run(java(`-Duser.home=${home}`, '-Djava.io.tmpdir=conclave.jar/none'));
      assert.match(said, `another user can change ${home}`);
      assert.match(said, /below conclave.jar\/none: .*\nSet XDG_CACHE_HOME/);
    },
  );

test.run();
