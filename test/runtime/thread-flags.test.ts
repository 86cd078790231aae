/**
 * Threads skip the user's preloaded modules and the flags of a debugger, and keep the other flags.
 * @long It starts several processes.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { threadOptions } from '../../src/runtime/thread-flags.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { runProgram } from '../support/project/installed-package.ts';

const test = suite('flags of threads');

const PERMISSION = process.allowedNodeEnvironmentFlags.has('--permission')
  ? '--permission'
  : '--experimental-permission';
const optionsFor = (execArgv: string[], env: NodeJS.ProcessEnv = {}, runsUserModule = false) =>
  threadOptions({ execArgv, env }, { runsUserModule, withoutBreak: 'unbroken' });

test('a thread inherits all flags unless one must go', () => {
  assert.equal(optionsFor(['--expose-gc'], { NODE_OPTIONS: '-r /app/.pnp.cjs' }), {});
  assert.equal(optionsFor(['--import', 'tsx'], { NODE_OPTIONS: '-r ./no--inspect.js' }, true), {});
});

test("preloads go, but Yarn's, source maps and permissions stay", () => {
  const NODE_OPTIONS = String.raw`--require "C:\\my app\\.pnp.cjs"  --import="./a -r b.js" --use-openssl-ca`;
  const kept = ['--enable_source_maps', '--no-warnings', PERMISSION, '--allow-fs-read', '/app'];
  assert.equal(optionsFor(['-r', 'agent', '--title', 'x', ...kept], { NODE_OPTIONS, NODE_V8_COVERAGE: 'kept' }), {
    execArgv: kept,
    env: { NODE_OPTIONS: String.raw`--require "C:\\my app\\.pnp.cjs"`, NODE_V8_COVERAGE: 'kept' },
  });
});

test("under a debugger, the thread of a user's module keeps the flags that load code", () => {
  const flags = ['--inspect-wait=0', '--expose-gc', '--import', 'tsx'];
  const { execArgv, env } = optionsFor(flags, { NODE_OPTIONS: '--inspect-brk=9230 -r "a b.js"', OTHER: 'kept' }, true);
  assert.equal(execArgv, ['--import', 'tsx', '--require', 'unbroken']);
  assert.equal(env, { NODE_OPTIONS: '-r "a b.js"', OTHER: 'kept' });
});

test("under an editor's debugger, a thread keeps every flag that Node accepts for it", () => {
  const NODE_OPTIONS = '--experimental-import-meta-resolve --inspect-publish-uid=http';
  assert.equal(optionsFor(['--frozen-intrinsics', '--input-type=module', '-e', '1'], { NODE_OPTIONS }), {
    execArgv: ['--frozen-intrinsics', '--require', 'unbroken'],
    env: { NODE_OPTIONS },
  });
});

test("the defaults that Node's test runner passes on are no debugger", () => {
  assert.equal(optionsFor(['--inspect-publish-uid=stderr,http', '--inspect-port=127.0.0.1:9229']), {});
});

const LIBRARY = builtFile('library/index.js').href;
const MACHINE = `stateMachine: new URL('${new URL('../support/machines/counter-machine.ts', import.meta.url).href}')`;
const PERMITTED = [PERMISSION, '--allow-worker', '--allow-fs-read=*', '--allow-fs-write=*'];

const CASES: [name: string, runs: number, variables: string[], flags: string[], options?: string][] = [
  ['--import', 1, [], ['--import', './preload.cjs', '--expose-gc', '--title=test']],
  ['NODE_OPTIONS', 1, ['NODE_OPTIONS=-r "./preload.cjs" --use-openssl-ca --max-old-space-size=999'], []],
  ['the test runner', 1, [], ['--import', './preload.cjs', '--test']],
  ['the permission model', 1, [], [...PERMITTED, '-r', './preload.cjs']],
  ["a user's state machine", 2, ['NODE_OPTIONS=--import=./preload.cjs'], [], MACHINE],
  ['CONCLAVE_THREAD_PRELOADS=on', 3, ['CONCLAVE_THREAD_PRELOADS=on'], ['-r', './preload.cjs']],
];
for (const [name, runs, variables, flags, options = ''] of CASES)
  test(`with ${name}, a preloaded module runs in ${runs} of three threads`, () =>
    withDataDir(async (folder) => {
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'preload.cjs'), "require('node:fs').appendFileSync('runs', 'x');");
      const main = `import { startCluster } from '${LIBRARY}'; await (await startCluster({ nodes: 1, ${options} })).stop();`;
      writeFileSync(join(folder, 'main.mjs'), main);
      await runProgram(folder, 'env', [...variables, process.execPath, ...flags, 'main.mjs']);
      assert.is(readFileSync(join(folder, 'runs')).length, runs);
    }));

test.run();
