/**
 * Only a user's state machine changes a flag of V8, and the compiled code outlasts that change.
 * @long Each test starts clusters in new processes.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';

const test = suite('the flag of V8');

const OPENING = `
  import { setTimeout as delay } from 'node:timers/promises';
  import { cachedDataVersionTag } from 'node:v8';
  const tag = cachedDataVersionTag();
  const hasChanged = () => cachedDataVersionTag() !== tag;
  const { startCluster } = await import('${builtFile('library/index.js').href}');
  const PATIENT = { nodes: 1, startTimeoutMs: 120_000, proposalTimeoutMs: 120_000 };
  const startMachine = () => startCluster({ ...PATIENT, stateMachine: new URL('machine.mjs', import.meta.url) });
`;
const MACHINE = 'export default () => ({ apply() {}, snapshot: () => new Uint8Array(), restore() {} });';
/** Prints, in every thread, what became of the cached code of each bundle. */
const WATCHER = `
  const { Script } = require('node:vm');
  const { runInThisContext } = Script.prototype;
  Script.prototype.runInThisContext = function (...given) {
    const verdict = { true: 'rejected', false: 'reused', undefined: 'compiled' }[this.cachedDataRejected];
    const bundle = /(\\w[\\w-]*)\\.cjs\\.map$/.exec(this.sourceMapURL)?.[1];
    if (bundle) require('node:fs').appendFileSync('verdicts', verdict + ' ' + bundle + '\\n');
    return runInThisContext.apply(this, given);
  };
`;

async function run(folder: string, program: string, ...flags: string[]): Promise<string> {
  const files = { 'main.mjs': OPENING + program, 'machine.mjs': MACHINE, 'watcher.cjs': WATCHER, verdicts: '' };
  for (const [name, text] of Object.entries(files)) fs.writeFileSync(join(folder, name), text);
  const variables = ['NODE_V8_COVERAGE=', 'CONCLAVE_CODE_CACHE=cache', 'CONCLAVE_THREAD_PRELOADS=on'];
  return (await runProgram(folder, 'env', [...variables, process.execPath, ...flags, 'main.mjs'])).stdout;
}

test('neither an import nor brokers change it, but a state machine does', () =>
  withDataDir(async (folder) => {
    const program = `
      await (await startCluster({ ...PATIENT, brokers: 1 })).stop();
      const before = hasChanged();
      await (await startMachine()).stop();
      console.log(before, hasChanged());`;
    assert.is(await run(folder, program), 'false true\n');
  }));

test('a state machine starts where flags are frozen, also from a thread with flags of its own', () =>
  withDataDir(async (folder) => {
    const program = `
      import { isMainThread, Worker } from 'node:worker_threads';
      await (await startMachine()).stop();
      console.log(hasChanged());
      if (isMainThread) new Worker(new URL(import.meta.url), { execArgv: [] });`;
    assert.is(await run(folder, program, '--freeze_flags_after_init'), 'false\nfalse\n');
  }));

test('a second start of a state machine rejects no cached code, and reuses that from before the change', () =>
  withDataDir(async (folder) => {
    // The first cluster stays until the last code is due.
    const program =
      'const cluster = await startMachine(); await delay(Number(process.env.MS ?? 0)); await cluster.stop();';
    await run(folder, `process.env.MS = 2_500; ${program}`);
    await run(folder, program, '--require', './watcher.cjs');
    const verdicts = fs.readFileSync(join(folder, 'verdicts'), 'utf8');
    assert.not.match(verdicts, 'rejected');
    for (const bundle of ['index', 'start-cluster', 'raft-node', 'user-store'])
      assert.match(verdicts, `reused ${bundle}\n`);
  }));

test('it can be set while another cluster is busy, whose threads then spoil no cached code', () =>
  withDataDir(async (folder) => {
    const program = `
      const busy = await startCluster({ ...PATIENT, brokers: 1 });
      let [sent, isOver] = [0, false];
      const send = async () => { for (; !isOver; sent += 1) await busy.topic('orders').send('tea'); };
      const senders = Array.from({ length: 8 }, send);
      while (sent < 50) await delay(5);
      const own = await startMachine();
      await delay(2_500);
      isOver = true;
      await Promise.all(senders);
      console.log(hasChanged(), (await busy.topic('orders').messages()).length === sent);
      await Promise.all([own.stop(), busy.stop()]);`;
    assert.is(await run(folder, program), 'true true\n');
    await run(folder, 'await (await startCluster({ ...PATIENT, brokers: 1 })).stop();', '--require', './watcher.cjs');
    assert.not.match(fs.readFileSync(join(folder, 'verdicts'), 'utf8'), 'rejected');
  }));

test.run();
