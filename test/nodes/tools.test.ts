/**
 * The README's test and its state machine run from the installed package under Node's own tools. Unless the file runs
 * in full, only the two tools of `SHORT` are tried.
 * @long Each cell starts several processes with clusters.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';
import { must } from '../../src/base/errors/assert.ts';
import { inRepository } from '../launchers/programs.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';
import { installPackage, runProgram, type InstalledPackage } from '../support/project/installed-package.ts';
import { readCodeBlocks } from '../support/project/pages.ts';
import { readProjectFile } from '../support/project/repository.ts';

interface Program {
  readonly file: string;
  /** What a successful run prints. */
  readonly success: RegExp;
  /** The file that a developer edits. */
  readonly edited: string;
}

interface Cell extends Program {
  readonly folder: string;
}

const blocks = readCodeBlocks(must(readProjectFile('README.md'), 'the README'));
const blockWith = (text: string): string =>
  must(
    blocks.find(({ code }) => code.includes(text)),
    text,
  ).code;
const STORE_TEST = blockWith('testStore(test)');
const FILES = {
  'package.json': '{ "type": "module" }',
  'store.test.mjs': STORE_TEST,
  'counter.ts': blockWith('// counter.ts'),
  'main.ts': blockWith("from './counter.ts'"),
  'stack.mjs': `import { startCluster } from 'conclave';
    const cluster = await startCluster({ nodes: 1, proposalTimeoutMs: 60_000 });
    try { await cluster.store().deleteTopic('absent'); } catch (error) { console.log(error.stack); }
    await cluster.stop();`,
};
const FOR_VITEST: Readonly<Record<string, string>> = {
  'store.test.mjs': STORE_TEST.replaceAll("uvu';", "vitest';").replace('(test)', '()').replace('test.run();', ''),
  'main.ts': FILES['main.ts'].replace(
    /^await using [^]*/m,
    "import { test } from 'vitest';\ntest('main', async () => {\n$&});",
  ),
};
const PROGRAMS: readonly Program[] = [
  { file: 'store.test.mjs', success: /Passed: +1\b/, edited: 'store.test.mjs' },
  { file: 'main.ts', success: /^6$/m, edited: 'counter.ts' },
];
const TEST_RUNNER = ['--test', '--test-reporter=spec'];
/** Threads report their imports to the watcher, and compiled code may keep its path. */
const SHORT = ['--watch', 'a moved project'];
const EDIT = 'the edit has run';

async function run({ folder, file, success }: Cell, ...flags: string[]): Promise<string> {
  const { stdout, stderr } = await runProgram(folder, process.execPath, [...flags, file]);
  const output = stripVTControlCharacters(stdout + stderr);
  assert.match(output, success, output);
  assert.not.match(output, /Warning/, output);
  return output;
}

/** Sees one run, edits a file, and sees a second run with that edit. `end`: what the watcher prints after a run. */
async function watch({ folder, file, success, edited }: Cell, flags: string[], end: RegExp): Promise<void> {
  const child = spawn(process.execPath, [...flags, file], { cwd: folder, detached: true });
  const exited = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (bytes: Buffer) => (output += stripVTControlCharacters(String(bytes))));
  const expectRunAfter = async (mark: string): Promise<void> => {
    const rest = (): string => (output.includes(mark) ? output.slice(output.indexOf(mark)) : '');
    await eventually(() => end.test(rest()) || child.exitCode !== null, 'a run ends').catch(() =>
      assert.unreachable(output),
    );
    assert.match(rest(), success, output);
    assert.not.match(output, /Failed running|✖|Error|Warning/, output);
  };
  try {
    await expectRunAfter('');
    appendFileSync(join(folder, edited), `console.log('${EDIT}');\n`);
    await expectRunAfter(EDIT);
  } finally {
    if (child.exitCode === null) process.kill(-must(child.pid, 'the watcher has started'), 'SIGKILL');
    await exited;
  }
}

let installed: InstalledPackage;

const TOOLS: Readonly<Record<string, (cell: Cell) => Promise<unknown>>> = {
  '--watch': (cell) => watch(cell, ['--watch'], /(Completed|Failed) running/),
  '--test --watch': (cell) => watch(cell, [...TEST_RUNNER, '--watch'], /[✔✖] .*\.(mjs|ts)/),
  async 'test coverage'(cell) {
    const output = await run(cell, ...TEST_RUNNER, '--experimental-test-coverage');
    // The functions of the definition run only in threads.
    assert.match(output, cell.file === 'main.ts' ? /counter\.ts( +\| +100\.00){3}/ : /end of coverage report/, output);
  },
  '--inspect': async (cell) => assert.match(await run(cell, '--inspect=127.0.0.1:0'), 'Debugger listening'),
  async '--cpu-prof'(cell) {
    await run(cell, '--cpu-prof');
    assert.ok(
      readdirSync(cell.folder).filter((name) => name.endsWith('.cpuprofile')).length > 1,
      'threads have profiles',
    );
  },
  '--enable-source-maps': (cell) => run(cell, '--enable-source-maps'),
  'vitest --watch'(cell) {
    const file = 'store.test.mjs';
    writeFileSync(join(cell.folder, file), must(FOR_VITEST[cell.file], 'a form for Vitest'));
    const flags = [
      inRepository('node_modules/vitest/vitest.mjs'),
      '--watch',
      '--reporter=default',
      '--testTimeout=120000',
    ];
    return watch({ ...cell, file, success: /Tests +1 passed/ }, flags, /for file changes/);
  },
  async 'a moved project'(cell) {
    await run(cell);
    const moved = installed.folder.replace('conclave-package-', 'conclave-moved-');
    const folder = cell.folder.replace(installed.folder, moved);
    renameSync(installed.folder, moved);
    try {
      const stack = await run({ ...cell, folder, file: 'stack.mjs', success: /^.*\n +at .*stack\.mjs/ });
      assert.not.match(stack, installed.folder);
      await run({ ...cell, folder });
    } finally {
      renameSync(moved, installed.folder);
    }
  },
};

const test = suite("Node's own tools");

test.before(async () => {
  installed = await installPackage();
  for (const name of ['uvu', 'vitest'])
    symlinkSync(inRepository(`node_modules/${name}`), join(installed.folder, 'node_modules', name));
});
test.after(() => installed.remove());

for (const [tool, check] of Object.entries(TOOLS)) {
  if (!isInFull && !SHORT.includes(tool)) continue;
  test(tool, async () => {
    for (const program of PROGRAMS) {
      const folder = mkdtempSync(join(installed.folder, 'project-'));
      for (const [name, code] of Object.entries(FILES)) writeFileSync(join(folder, name), code);
      await check({ ...program, folder });
    }
  });
}

test.run();
