/**
 * The test runner on files that pass, fail, forget `run()`, crash and hang: no failure may count as passed.
 */
import { spawn } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { builtFile } from '../../src/base/platform/built-files.ts';
import { eventually } from '../support/deadline.ts';
import { runProgram } from '../support/project/installed-package.ts';
import { runSideBySide } from '../support/runner/side-by-side.ts';
import { runTestFiles, summarizeFailure } from '../support/runner/test-process.ts';
import type { TestReport } from '../support/runner/test-process.ts';
import { watchSilence } from '../support/runner/silence.ts';
import { findTestFiles, groupByProcess, type TestFile } from '../test-files.ts';
import { isRunning } from '../support/runtime/processes.ts';

const folder = mkdtempSync(join(tmpdir(), 'conclave-runner-'));
const opening = `import { suite } from '${import.meta.resolve('uvu')}';\nconst sample = suite('sample');\n`;

function runSample(codes: string | string[], watchdog?: AbortSignal): Promise<TestReport> {
  const files = [codes].flat().map((code, place) => {
    const file = join(folder, `sample-${place}.mjs`);
    writeFileSync(file, opening + code);
    return file;
  });
  return runTestFiles(files, 120_000, watchdog);
}

const runner = suite('test runner');

runner.after(() => rmSync(folder, { recursive: true }));

runner('counts what passed and what was skipped', async () => {
  const report = await runSample(
    `sample('a', () => {}); sample('b', () => {}); sample.skip('c', () => {}); sample.run();`,
  );
  assert.equal([report.passed, report.failed, report.skipped, report.problem], [2, 0, 1, undefined]);
});

runner('adds up several suites of a file', async () => {
  const report = await runSample(
    `const other = suite('other');
     sample('a', () => {}); sample.run();
     other('b', () => { throw new Error('no'); }); other.run();`,
  );
  assert.equal([report.passed, report.failed], [1, 1]);
});

runner('counts a failing test once, and keeps its output', async () => {
  const report = await runSample(
    `sample('a', () => {}); sample('b', () => { throw new Error('as it should'); }); sample.run();`,
  );
  assert.equal([report.passed, report.failed, report.problem], [1, 1, undefined]);
  assert.match(report.output, 'as it should');
});

runner('the summary of a failure names each failing test with its error, and nothing that passed', async () => {
  const report = await runSample(
    `sample('fine', () => console.log('chatter'));
     for (const name of ['a', 'b']) sample(name, () => { throw new Error('no ' + name); }); sample.run();`,
  );
  const summary = summarizeFailure(report);
  assert.match(summary, /FAIL {2}sample {2}"a"\n +no a[^]*FAIL {2}sample {2}"b"\n +no b/);
  assert.not.match(summary, 'chatter');
});

runner('the stack trace of a failure in a bundle names the line of the TypeScript', async () => {
  const { output } = await runSample(
    `import { defineStateMachine } from '${builtFile('library/state-machine.js').href}';
     sample('a', () => defineStateMachine()); sample.run();`,
  );
  assert.match(output, /\/src\/definitions\/\S+\.ts:\d+:\d+/);
  assert.not.match(output, '.cjs:');
});

runner('the CPU time of a file includes that of its child processes', async () => {
  const { cpuMs } = await runSample(
    `import { execFileSync } from 'node:child_process';
     sample('a', () => execFileSync(process.execPath, ['-e', 'while (process.cpuUsage().user < 400_000);']));
     sample.run();`,
  );
  assert.ok(cpuMs >= (process.platform === 'linux' ? 400 : 1), `${cpuMs} ms`);
});

runner('files that wait get company, up to three for each core, but not on a busy machine', async () => {
  for (const [busy, expected] of [
    [1, 1],
    [0, 3],
  ] as const) {
    let started = 0;
    let samples = 0;
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    const job = (): Promise<void> => (started++, released);
    const all = runSideBySide([job, job, job, job], { cores: 1, busyCores: () => (samples++, busy) });
    await eventually(() => samples > 6, 'three samples');
    assert.is(started, expected);
    release();
    await all;
    assert.is(started, 4);
  }
});

runner('a file that runs nothing is a failure', async () => {
  const report = await runSample(`sample('a', () => {});`);
  assert.equal([report.passed, report.failed], [0, 1]);
  assert.match(report.output, 'sample-0.mjs has no test: does it call run()?');
});

runner('among files that share a process, none hides the failure of another', async () => {
  const passing = `sample('a', () => {}); sample.run();`;
  const early = 'it ended before its last test';
  for (const [code, passed, problem] of [
    [`sample('a', () => { throw new Error('no'); }); sample.run();`, 2, undefined],
    [`sample('a', () => {});`, 1, early],
    [`sample('a', () => new Promise(() => {})); sample.run();`, 1, early],
    [`process.exit(0);`, 1, early],
  ] as const) {
    const report = await runSample([passing, code, passing]);
    assert.equal([report.passed, report.failed, report.problem?.split(',')[0]], [passed, 1, problem], code);
  }
});

runner('an error that uvu cannot print is a failure, and named', async () => {
  const report = await runSample(
    `sample('a', () => { throw Object.assign(new Error('no'), { details: {} }); });
     sample('b', () => {}); sample.run();`,
  );
  assert.equal([report.passed, report.failed], [0, 2]);
  assert.match(report.problem ?? '', 'cannot print');
});

runner('a hook that throws is a failure, though uvu exits 0', async () => {
  const report = await runSample(
    `sample.before(() => { throw new Error('hook'); }); sample('a', () => {}); sample.run();`,
  );
  assert.equal([report.passed, report.failed], [0, 1]);
});

runner('a crash after the tests passed is a failure', async () => {
  const report = await runSample(`sample('a', () => { setTimeout(() => process.exit(3), 50); }); sample.run();`);
  assert.equal([report.passed, report.failed, report.problem], [1, 1, 'exit code 3']);
});

runner('a test that never settles is a failure', async () => {
  const report = await runSample(`sample('a', () => new Promise(() => {})); sample.run();`);
  assert.is(report.failed, 1);
});

runner('a file that does not end is killed with all that it started, and named as a leak', async () => {
  const done = join(folder, 'done');
  const watchdog = new AbortController();
  const running = runSample(
    `import { spawn } from 'node:child_process';
     import { writeFileSync } from 'node:fs';
     const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
     console.log('child', child.pid);
     sample('a', () => { setImmediate(() => writeFileSync(${JSON.stringify(done)}, '')); }); sample.run();`,
    watchdog.signal,
  );
  await eventually(() => existsSync(done), 'the end of its tests');
  watchdog.abort();
  const report = await running;
  assert.equal([report.passed, report.failed], [1, 1]);
  assert.match(report.problem ?? '', 'is left');
  const child = Number(/^child (\d+)$/m.exec(report.output)?.[1]);
  assert.ok(child > 0);
  await eventually(() => !isRunning(child), 'the child process has ended');
});

/** The output of a program of this build, which must fail. */
async function failureOf(program: string, ...words: string[]): Promise<string> {
  const path = fileURLToPath(new URL(`../${program}`, import.meta.url));
  const failed = await runProgram(folder, process.execPath, [path, ...words]).catch((error: unknown) => error);
  assert.instance(failed, Error);
  return (failed as Error).message.trimEnd();
}

/** Copies the runner into `folder`, with `test/once.test.ts` as the only test file. Returns the runner's path. */
function copyRunner(code: string): string {
  const tests = join(folder, 'test');
  rmSync(tests, { recursive: true, force: true });
  for (const path of ['test', 'src/build', 'actors', 'bench']) mkdirSync(join(folder, path), { recursive: true });
  const originals = new URL('../', import.meta.url);
  for (const name of ['run.ts', 'options.ts', 'test-files.ts', 'watch.ts'])
    copyFileSync(new URL(name, originals), join(tests, name));
  symlinkSync(fileURLToPath(new URL('support', originals)), join(tests, 'support'));
  if (!existsSync(join(folder, 'node_modules')))
    symlinkSync(fileURLToPath(new URL('../node_modules', originals)), join(folder, 'node_modules'));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(tests, 'once.test.ts'), code);
  return join(tests, 'run.ts');
}

runner('a test file is named by a relative or an absolute path, from any folder', async () => {
  const program = copyRunner(`${opening}sample('a', () => {}); sample.run();`);
  for (const [cwd, path] of [
    ['.', './test/once.test.ts'],
    ['.', join(folder, 'test/once.test.ts')],
    ['test', '.'],
  ] as const) {
    const { stdout } = await runProgram(join(folder, cwd), process.execPath, [program, path]);
    assert.match(stdout, /\n1 passed, 0 failed\n$/, path);
  }
});

runner('--name runs only the matching tests, and no hook of another suite', async () => {
  const program = copyRunner(
    `import { suite, test } from 'uvu';
     test('Tea', () => console.log('brewed')); test('coffee', () => { throw new Error('no'); }); test.run();
     const other = suite('other'); other.before(() => { throw new Error('no'); }); other('a', () => {}); other.run();`,
  );
  const { stdout } = await runProgram(folder, process.execPath, [program, '--name', 'tea', '--verbose']);
  assert.match(stdout, /brewed[^]*\n1 passed, 0 failed\n$/);
  const unmatched = await runProgram(folder, process.execPath, [program, '-t', 'milk']).then(() => '', String);
  assert.match(unmatched, /no test name contains "milk"\n[^]*\n0 passed, 1 failed\n$/);
});

runner('--bail ends the other processes at the first failure, and starts no more', async () => {
  const program = copyRunner(`${opening}sample('a', () => { throw new Error('no'); }); sample.run();`);
  const waiting = `${opening}sample('a', () => new Promise(() => setInterval(() => {}, 1000))); sample.run();`;
  const names = Array.from({ length: 40 }, (_, number) => `waits-${number}.test`);
  for (const name of names) writeFileSync(join(folder, `test/${name}.ts`), waiting);
  const output = await runProgram(folder, process.execPath, [program, '--bail']).then(() => '', String);
  for (const name of names) rmSync(join(folder, `test/${name}.ts`));
  assert.match(output, /left out: 40 processes, because of --bail\n[^]*\n0 passed, 1 failed\n$/);
});

runner("a folder's short files are split evenly among processes, and so are its long ones; each runs once", () => {
  const many = (length: number, kind: string): string[] => Array.from({ length }, (_, n) => `large/${kind}/${n}`);
  const paths = ['small/a', 'large/alone', ...many(10, 'long'), ...many(53, 'short')];
  const files = paths.map((path) => ({ path, isLong: path.includes('long'), isAlone: path.endsWith('alone') }));
  const groups = [...groupByProcess(files as TestFile[]).values()];
  assert.equal(groups.flat(), files);
  assert.equal(
    groups.map(({ length }) => length),
    [1, 1, 5, 5, 18, 17, 18],
  );
});

runner('a mark in its opening comment gives a file a process of its own', () => {
  const sources = mkdtempSync(join(folder, 'sources-'));
  mkdirSync(join(sources, 'area'));
  const texts = {
    alone: '/** @long @alone */',
    first: '/** @long @first */',
    later: '/** @long */ /** @alone */',
    long: '/** @long */',
    proof: '/** @proof */',
    short: '/** Short. */',
  };
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(sources, `area/${name}.test.ts`), text);
  const groups = groupByProcess(findTestFiles(pathToFileURL(`${sources}/`)));
  assert.equal(Object.fromEntries([...groups].map(([name, { length }]) => [name, length])), {
    'area/alone.test.ts': 1,
    'area/first.test.ts': 1,
    'area/ long': 2,
    'area/proof.test.ts': 1,
    'area/': 1,
  });
});

runner('--watch runs again after each change', async () => {
  const program = copyRunner('');
  const child = spawn(process.execPath, [program, '--watch', 'once'], { stdio: ['ignore', 'pipe', 'ignore'] });
  let output = '';
  child.stdout.on('data', (chunk) => (output += String(chunk)));
  try {
    await eventually(() => output.includes('Waiting for a change'), 'the first run');
    for (const count of [1, 2]) {
      // Editors save by replacing the file.
      writeFileSync(join(folder, 'saved'), `${opening}${"sample('a', () => {});".repeat(count)} sample.run();`);
      renameSync(join(folder, 'saved'), join(folder, 'test/once.test.ts'));
      await eventually(() => output.includes(`${count} passed, 0 failed\n\nWaiting`), `run ${count}`);
    }
  } finally {
    child.kill();
  }
});

runner('the bundles are built once and only for a test that needs them, also without the runner', async () => {
  const passing = `${opening}sample('a', () => {}); sample.run();`;
  const program = copyRunner(passing);
  const guard = 'src/base/platform/build-if-stale.ts';
  cpSync(new URL(`../../${guard}`, import.meta.url), join(folder, guard));
  writeFileSync(join(folder, 'src/build/build.js'), "console.error('built');");
  writeFileSync(join(folder, 'test/threads.test.ts'), `import '../${guard}';\n${passing}`);
  const node = (...words: string[]) => runProgram(folder, process.execPath, words);
  assert.is((await node(program, 'once')).stderr, '');
  const { stdout, stderr } = await node(program, 'threads', '--verbose');
  assert.equal([stderr, stdout.includes('built')], ['built\n', false]);
  assert.is((await node('test/threads.test.ts')).stderr, 'built\n');
  writeFileSync(join(folder, 'src/build/build.js'), 'process.exit(1);');
  assert.match(await node('test/threads.test.ts').then(() => '', String), 'The bundles could not be built');
});

runner('--help and a wrong option print the usage, without a stack trace', async () => {
  assert.match((await runProgram(folder, process.execPath, [copyRunner(''), '--help'])).stdout, /^Usage: npm test/);
  const refusal = await failureOf('run.ts', '--wach');
  assert.match(refusal, /Unknown option '--wach'\.\n\nUsage: npm test/);
  assert.not.match(refusal, /\n +at /);
});

runner('what was left out is named at the end, and fails the run in CI', async () => {
  const code = `sample('a', () => {}); sample('b', () => console.log('skipped: b: install it')); sample.run();`;
  const program = copyRunner(opening + code);
  const run = (variable: string) => runProgram(folder, 'env', [variable, process.execPath, program]);
  assert.match((await run('CI=')).stdout, /\nskipped: b: install it\n\n.*\n2 passed, 0 failed\n$/);
  assert.match(await run('CI=true').then(() => '', String), /\nFAIL .* b: install it\n\n.*\n2 passed, 1 failed\n$/);
});

runner('a part of a path that no file has is a failure', async () => {
  assert.match(
    await failureOf('run.ts', 'project/nothing'),
    /no test file matches project\/nothing\n[^]*\n0 passed, 1 failed$/,
  );
});

runner.run();

const silence = suite('a silent test process');

silence('is reported with its running test', async () => {
  const output = '/shop/test/a.test.ts\n one  •   (1 / 1)\n  Total: 1\n/shop/test/b.test.ts\n two  • ✘ ';
  const line = await new Promise((resolve) => watchSilence(1, resolve).onOutput(output));
  assert.is(line, 'silent for 0.001 s, in test 3 of test/b.test.ts');
});

silence.run();
