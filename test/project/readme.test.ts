/**
 * The code on every page of the documentation works. Node runs each `js` and `ts` block as a separate program, in a
 * folder where `conclave` is installed. A block that names its file is kept under that name for the later blocks of its
 * page. A comment after `console.log` must be what that call prints. Tests also pass when they run twice. Each npm
 * script of a `sh` block exists, and each `npm init` makes a project of ES modules. A part of a recipe runs with its
 * recipe instead, `manual/pasted` runs the `conclave` commands, and `typescript-pages.test.ts` checks the types.
 * @long It runs the programs of the pages, and in full also those of `ONLY_IN_FULL`.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import '../../src/base/platform/build-if-stale.ts';
import { must } from '../../src/base/errors/assert.ts';
import { isInFull } from '../support/in-full.ts';
import { callsService, readCodeBlocks, readPages, readSharedFiles } from '../support/project/pages.ts';
import { readProjectFile, repositoryRoot } from '../support/project/repository.ts';
import { withMarkedResults, wrongResults } from '../support/project/stated-results.ts';

const run = promisify(execFile);
const deadline = { timeout: 60_000, killSignal: 'SIGKILL' } as const;
const pages = readPages().map(({ path, text }) => ({ path, blocks: readCodeBlocks(text) }));
const folder = mkdtempSync(join(tmpdir(), 'conclave-pages-'));

/** The pages whose code needs a copy of the source or a drill, and has a test of its own, with its languages. */
const RUN_ELSEWHERE: Readonly<Record<string, readonly string[]>> = {
  'actors/README.md': ['ts', 'ts', 'ts'],
  'src/docs/guides/drill-example.md': ['javascript'],
};

/** Further pages about Kafka's brokers, its metadata and the benchmark. */
const ONLY_IN_FULL =
  /\/(benchmarks|between-tests|concepts|drill.*|groups|launchers|messages|metadata|retries|formats\/README)\.md$/;

const DECLARES_TEST = /^test\(/m;

/** Runs a program, and returns the results in its comments that are wrong. */
async function runExample(cwd: string, name: string, code: string): Promise<string[]> {
  mkdirSync(cwd, { recursive: true });
  for (const [file, text] of Object.entries(readSharedFiles())) writeFileSync(join(cwd, file), text);
  writeFileSync(join(cwd, name), withMarkedResults(code));
  const { stdout } = await run(process.execPath, [name], { ...deadline, cwd });
  return wrongResults(code, stdout);
}

const examples = suite('pages');

examples.before(() => {
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(fileURLToPath(repositoryRoot), join(folder, 'node_modules', 'conclave'));
  for (const name of ['kafkajs', 'uvu', 'zod'])
    symlinkSync(fileURLToPath(new URL(`node_modules/${name}`, repositoryRoot)), join(folder, 'node_modules', name));
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
});
examples.after(() => rmSync(folder, { recursive: true }));

examples('blocks are found with their language, text, line and file', () => {
  const found = readCodeBlocks('# Title\n\n```sh\nnpm test\n```\n\nSave this as `a.js`:\n\n```js\nlet a = 1;\n```\n');
  assert.equal(found, [
    { language: 'sh', code: 'npm test\n', line: 3, quotes: null, file: null },
    { language: 'js', code: 'let a = 1;\n', line: 9, quotes: null, file: 'a.js' },
  ]);
});

examples('a result in a comment that is wrong, incomplete or never printed is reported', async () => {
  const code = [
    "console.log([{ id: 7, name: 'a' }], 2); // [{ id: …, name: 'a' }] 2",
    'console.log(1 + 1); // 3',
    'console.log(12); // 1',
    'for (const n of [1, 2]) console.log(n); // 1',
    'if (false) console.log(4); // 4',
  ].join('\n');
  assert.equal(await runExample(folder, 'wrong.js', code), [
    'line 2 states 3, but prints 2',
    'line 3 states 1, but prints 12',
    'line 4 states 1, but prints 2',
    'line 5 states 4, but never runs',
  ]);
});

const { scripts } = JSON.parse(must(readProjectFile('package.json'), 'the package has one')) as {
  scripts: Record<string, string>;
};

for (const { path, blocks } of pages) {
  const shell = blocks.filter(({ language }) => ['sh', 'console'].includes(language)).map(({ code }) => code);
  const languages = RUN_ELSEWHERE[path]?.includes('ts') === true ? ['js'] : ['js', 'ts'];
  // `typescript-pages.test.ts` runs a file that its page passes to the compiler, as the previous release's pages do.
  const compiled = shell.flatMap((code) => code.match(/^npx tsc .*/gm) ?? []).flatMap((line) => line.split(' '));
  const programs = (isInFull || !ONLY_IN_FULL.test(path) ? blocks : [])
    .filter((block) => !callsService(block))
    .filter(
      ({ language, quotes, file }) =>
        languages.includes(language) && quotes !== 'part of recipe' && !compiled.includes(file ?? ''),
    );
  for (const [at, { code, line, language, file }] of programs.entries()) {
    // The run of its tests twice, below, has the same checks.
    if (!isInFull && DECLARES_TEST.test(code)) continue;
    examples(
      `${path}: the program at line ${line} runs to its end, and prints the results that it states`,
      async () => {
        const name = file ?? `block-${at}.${language}`;
        assert.equal(await runExample(join(folder, path.replaceAll('/', '-')), name, code), []);
      },
    );
  }

  for (const { code, line, language } of programs.filter((block) => DECLARES_TEST.test(block.code)))
    examples(`${path}: the tests at line ${line} pass twice in one file`, async () => {
      const twice = code.replace(new RegExp(DECLARES_TEST, 'gm'), 'for (const round of [1, 2]) test(');
      assert.equal(await runExample(join(folder, path.replaceAll('/', '-')), `twice-${line}.${language}`, twice), []);
    });

  for (const line of shell.flatMap((code) => code.match(/^npm init .*/gm) ?? []))
    examples(`${path}: its new project takes a .ts file for an ES module`, async () => {
      const cwd = mkdtempSync(join(folder, 'project-'));
      await run('sh', ['-ec', line], { ...deadline, cwd });
      writeFileSync(join(cwd, 'main.ts'), "import 'node:fs';");
      await run(process.execPath, ['main.ts'], { ...deadline, cwd });
    });

  const named = Array.from(shell.join('\n').matchAll(/\bnpm run ([\w-]+)/g), ([, name = '']) => name);
  if (named.length > 0) {
    examples(`${path}: its npm scripts exist`, () => {
      for (const name of named) assert.ok(name in scripts, `npm run ${name}`);
    });
  }

  examples(`${path}: code that a reader may copy is JavaScript or TypeScript, which is run here`, () => {
    const unknown = blocks.filter(
      ({ language }) => /^(ts|typescript|javascript|mjs|bash|shell)$/.test(language) && !languages.includes(language),
    );
    assert.equal(
      unknown.map(({ language }) => language),
      RUN_ELSEWHERE[path] ?? [],
    );
  });
}

examples.run();
