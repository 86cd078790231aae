/**
 * A start whose threads cannot start fails at once, with the reason. Each case is a process whose threads are kept from
 * working.
 * @long It starts many clusters.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../../src/base/platform/built-files.ts';
import { runProgram } from '../../support/project/installed-package.ts';

const test = suite('failed starts');
const folder = mkdtempSync(join(tmpdir(), 'conclave-starts-'));
test.after(() => rmSync(folder, { recursive: true }));

const inThreads = (text: string): string => `if (!require('node:worker_threads').isMainThread) { ${text} }`;
/** Behaves like a system that allows a process no more threads. */
const onlyThreads = (count: number): string => `
  const threads = require('node:worker_threads');
  const { Worker } = threads;
  let started = 0;
  if (threads.isMainThread) threads.Worker = class extends Worker {
    constructor(...words) {
      started += 1;
      if (started > ${count}) throw Object.assign(new Error('EAGAIN'), { code: 'ERR_WORKER_INIT_FAILED' });
      super(...words);
    }
  };
  require('node:module').syncBuiltinESMExports();`;
/** The thread of link 2-3 never gets its task. */
const withoutLink = `
  const { postMessage } = MessagePort.prototype;
  MessagePort.prototype.postMessage = function (message, ...rest) {
    if (message?.task?.config?.ends?.join() !== '2,3') postMessage.call(this, message, ...rest);
  };`;

const start = 'await startCluster()';
const restart = `
  const cluster = await startCluster({ nodes: 1 });
  await cluster.node(1).kill();
  await cluster.node(1).restart().finally(() => cluster.stop())`;
const connect = "await connectStore({ engine: 'etcd', endpoints: ['http://127.0.0.1:1'], prefix: '/test' })";
const machine = (text: string): string => {
  const address = `data:text/javascript,${encodeURIComponent(text)}`;
  return `await startCluster({ nodes: 1, stateMachine: new URL(${JSON.stringify(address)}) })`;
};

/** The code that keeps threads from working, the call, and its expected error. */
const cases: readonly (readonly [string, string, string, RegExp])[] = [
  ['a hook that throws', inThreads("throw new Error('no threads here')"), start, /^Stopped: .*no threads here/],
  ['a hook that exits', inThreads('process.exit(7)'), start, /^Stopped: .*exited with code 7/],
  ['no thread at all', onlyThreads(0), start, /^Overloaded: .*EAGAIN.*ulimit/],
  ['fewer threads than are needed', onlyThreads(5), start, /^Overloaded: Node \d.*EAGAIN.*ulimit/],
  ['no thread for a node that starts again', onlyThreads(2), restart, /^Overloaded: Node 1.*EAGAIN.*ulimit/],
  ['no thread for a store in etcd', onlyThreads(1), connect, /^Overloaded: The store.*EAGAIN.*ulimit/],
  [
    'a link that never starts',
    withoutLink,
    start,
    /^Timeout: .*more time\. The thread of link 2-3 does not respond\.$/m,
  ],
  ['a module that throws', '', machine("throw new Error('not today')"), /^InvalidArgument: stateMachine.*not today/],
  [
    'a module without a default export',
    '',
    machine('export const a = 1'),
    /^InvalidArgument: .*must be a function.*defineStateMachine/,
  ],
  [
    'a module that never loads',
    '',
    machine('await new Promise(() => {})'),
    /^Timeout: Timed out after 10 s without progress waiting for the state machine to load/,
  ],
  ['half a state machine', '', machine('export default () => ({ apply() {} })'), /^InvalidArgument: .*snapshot/],
];

const PRELOADING = ['CONCLAVE_THREAD_PRELOADS=on', process.execPath, '--require'];
const entry = new URL('../../../src/index.ts', import.meta.url).href;
for (const [name, hook, call, expected] of cases) {
  test(name, async () => {
    const hookFile = join(folder, 'hook.cjs');
    const program = join(folder, 'start.mjs');
    writeFileSync(hookFile, hook);
    writeFileSync(
      program,
      `import { connectStore, startCluster } from '${entry}';
       try { ${call}; } catch (error) { console.log(\`\${error.code}: \${error.message}\`); }`,
    );
    const { stdout } = await runProgram(folder, 'env', [...PRELOADING, hookFile, program]);
    assert.match(stdout, expected);
  });
}

test('the command shows the reason', async () => {
  const hook = join(folder, 'hook.cjs');
  writeFileSync(hook, inThreads("throw new Error('no threads here')"));
  const command = builtFile('src/cli/main.js').pathname;
  const up = runProgram(folder, 'env', [...PRELOADING, hook, command, 'up', '--check']);
  const message = await up.then(() => 'it is up', String);
  assert.match(message, /no threads here/);
});

test.run();
