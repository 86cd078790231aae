/**
 * The `conclave` commands of the README, the guides and the pages for a start work when they are pasted in their order.
 * Each page has its own network, so its fixed ports stay as they are. CI follows five pages, without their
 * `conclave run`. The commands of all pages, including the references, are also parsed.
 * @long Most commands start a cluster.
 */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseCommandLine } from '../../../../src/cli/command-line.ts';
import { must } from '../../../../src/base/errors/assert.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { installWithPip } from '../../../support/project/downloads.ts';
import { casesOf } from '../../../support/in-full.ts';
import { runProgram } from '../../../support/project/installed-package.ts';
import { readCodeBlocks, readPages } from '../../../support/project/pages.ts';
import { readProjectFile } from '../../../support/project/repository.ts';
import { runSideBySide } from '../../../support/runner/side-by-side.ts';
import { linesOf, readPageCommands } from './page-commands.ts';
import { notesFor, PAGE_NOTES } from './page-notes.ts';

const FOLLOW_PAGE = fileURLToPath(new URL('follow-page.ts', import.meta.url));
const NAMESPACES = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
/** The shell stays as the first process, which reaps orphans. `kafka` is the host to which a guide migrates. */
const SET_UP = `PATH=$PATH:/usr/sbin ip link set lo up
  echo 127.0.0.1 localhost kafka > hosts; mount --bind hosts /etc/hosts
  "$@"; exit`;
const ISOLATE = [...NAMESPACES, 'sh', '-ec', SET_UP, 'sh'];
const PAGE_MS = 800_000;
/** Valid values, since the parser stops at an invalid one before it reports an unknown option. */
const PLACEHOLDERS: Readonly<Record<string, string>> = {
  ID: '1',
  URL: 'http://127.0.0.1:7400',
  URLS: 'http://127.0.0.1:2379',
  PREFIX: '/bank',
};

const pages = readPages();
const manual = Object.fromEntries(
  pages
    .filter(({ path }) => /^(README\.md|src\/docs\/(guides|start)\/)/.test(path))
    .map(({ path, text }) => [path, readPageCommands(text).map((command) => command.text)] as const)
    .filter(([, commands]) => commands.length > 0),
);

/** The arguments of each `npx conclave`, `conclave` or `npm start --` in a command line. */
function argumentsIn(line: string): string[][] {
  return line.split(/&&|;|\|/).flatMap((part) => {
    const command = part.replace(/ >.*/, '').trim();
    const [, start, rest = ''] = /^(?:npx )?(conclave|npm start)\b(?: --(?= |$))?(.*)$/.exec(command) ?? [];
    const words = Array.from(rest.matchAll(/'([^']*)'|\S+/g), ([word, quoted]) => quoted ?? word);
    return start === undefined ? [] : [start === 'conclave' ? words : ['up', ...words]];
  });
}

const test = suite('the commands of the manual');

test('a command comes with the variables of its block and the files shown before it', () => {
  const block = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\`\n`;
  const page = [
    block('sh', 'npm ci'),
    block('js', '// a.js\none'),
    block('sh', 'export A=1\nconclave up \\\n--empty # all'),
    block('js', '// a.js\ntwo'),
    block('sh', 'conclave down\ncp a b'),
  ];
  assert.equal(readPageCommands(page.join('\n')), [
    { text: 'conclave up  --empty', exports: ['export A=1'], files: { 'a.js': '// a.js\none\n' } },
    { text: 'conclave down', exports: [], files: { 'a.js': '// a.js\ntwo\n' } },
    { text: 'cp a b', exports: [], files: { 'a.js': '// a.js\ntwo\n' } },
  ]);
  assert.equal(argumentsIn("npm ci && npm start -- --check; npx conclave export 'a b' > c"), [
    ['up', '--check'],
    ['export', 'a b'],
  ]);
});

test('every note belongs to a command', () => {
  for (const path of Object.keys(PAGE_NOTES)) assert.not.throws(() => notesFor(path, manual[path] ?? []));
  assert.throws(() => notesFor('src/docs/start/containers.md', ['conclave up']), /Remove its note/);
});

const withExportedToken = (words: string[], code: string): string[] =>
  words[0] === 'up' && code.includes('export CONCLAVE_TOKEN=') ? [...words, '--token=exported'] : words;

test('the commands of all pages exist, with their arguments and options', () => {
  const refused = pages.flatMap(({ path, text }) =>
    readCodeBlocks(text)
      .filter(({ language }) => ['sh', 'console'].includes(language))
      .flatMap(({ code }) =>
        linesOf(code)
          .flatMap(argumentsIn)
          .map((words) => withExportedToken(words, code)),
      )
      .flatMap((words) => {
        try {
          parseCommandLine(words, { stdout: () => undefined, columns: 80 });
          return [];
        } catch (error) {
          return `${path}: conclave ${words.join(' ')}: ${String(error)}`;
        }
      }),
  );
  assert.equal(refused, []);
});

test('the commands in the sentences and tables of the manual name only commands and options that exist', () => {
  const unknown = pages
    .filter(({ path }) => path.startsWith('src/docs/'))
    .flatMap(({ path, text }) =>
      Array.from(text.matchAll(/`conclave ([a-z][^`\n]*)`/g)).flatMap(([, line = '']) => {
        const words = line.split(' ').map((word) => PLACEHOLDERS[word] ?? word);
        try {
          parseCommandLine(words, { stdout: () => undefined, columns: 80 });
          return [];
        } catch (error) {
          // A sentence may leave out arguments.
          return /Unknown (command|option)/.test(String(error)) ? `${path}: conclave ${line}: ${String(error)}` : [];
        }
      }),
    );
  assert.equal(unknown, []);
});

const canIsolate =
  spawnSync('unshare', [...NAMESPACES, 'sh', '-c', 'PATH=$PATH:/usr/sbin ip link set lo up']).status === 0;
if (!canIsolate) console.log('skipped: pasted commands: no network namespace (Linux; apt-get install iproute2)');
else
  test('they end as their page says', async () => {
    const requirements = must(readProjectFile('test/recipes/drill/requirements.txt'), 'the recipe has them');
    const pythonPackages = await installWithPip(...requirements.trim().split('\n'));
    const failures: string[] = [];
    const follow = (path: string): Promise<void> =>
      withDataDir(async (home) => {
        const words = [...ISOLATE, process.execPath, FOLLOW_PAGE, path, home, pythonPackages];
        await runProgram(home, 'unshare', words, PAGE_MS).catch((error: unknown) => failures.push(String(error)));
      });
    await runSideBySide(
      casesOf(
        manual,
        'README.md',
        'src/docs/guides/serve.md',
        'src/docs/guides/operate.md',
        'src/docs/guides/upgrade.md',
        'src/docs/guides/run-brokers.md',
      ).map(
        ([path]) =>
          () =>
            follow(path),
      ),
    );
    assert.ok(failures.length === 0, failures.join('\n'));
  });

test.run();
