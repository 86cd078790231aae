/**
 * Commands on documentation pages, run in their order against one running cluster. Each `$ conclave …` in a `console`
 * block of two guides must print the output below it. Lines must be equal, except for values that differ from
 * run to run (see `comparable`). Each `curl` on the service's page must get an answer that is not an error.
 * @long Each command starts a process.
 */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { runCommand, startCommand, type RunningCommand } from '../support/cli/command.ts';
import { eventually } from '../support/deadline.ts';
import { readCodeBlocks } from '../support/project/pages.ts';
import { readProjectFile } from '../support/project/repository.ts';

interface Shown {
  words: string[];
  output: string;
}

/** A command, and the lines after it up to the next one. */
function shownIn(markdown: string): Shown[] {
  const blocks = [...markdown.matchAll(/^```console\n([\s\S]*?)^```$/gm)].map(([, text = '']) => text);
  return blocks.flatMap((text) =>
    text
      .split(/^\$ /m)
      .slice(1)
      .map((each) => {
        const [line = '', ...output] = each.split('\n');
        return { words: line.split(' '), output: output.join('\n') };
      }),
  );
}

/**
 * The output of a change is compared completely. In the output of a query, numbers, times, addresses and the order of
 * lines are ignored, since leaders and replicas are placed at random. A longer name may also widen a column.
 */
function comparable({ words, output }: Shown): string[] {
  const lines = output.trimEnd().split('\n');
  if (!isLook(words)) return lines;
  return lines
    .map((line) =>
      line
        .replace(/http:\/\/[\d.:]+/g, 'URL')
        .replace(/ is cut: .*/, ' is cut') // the state of the link's ends varies
        .replace(/\bup (\d+[dhms] ?)+/g, 'up TIME')
        .replace(/\d+/g, 'N')
        .replace(/ +/g, ' '),
    )
    .sort();
}

function isLook(words: readonly string[]): boolean {
  return words.some((word) => ['status', 'health', 'list', 'describe'].includes(word));
}

const shown = ['run-a-cluster', 'run-brokers'].flatMap((name) =>
  shownIn(readProjectFile(`src/docs/guides/${name}.md`) ?? ''),
);

const test = suite('commands of pages');

let up: RunningCommand;
let environment: Record<string, string> = {};

test.before(async () => {
  up = startCommand(['up', '--listen', '127.0.0.1:0'], {}, 240_000);
  await up.waitForOutput('a healthy cluster', (_, stderr) => /health +healthy/.test(stderr));
  await up.waitForOutput('its address', (_, stderr) => {
    environment = { CONCLAVE_URL: /^Serving (\S+)$/m.exec(stderr)?.[1] ?? '' };
    return environment['CONCLAVE_URL'] !== '';
  });
});
test.after(async () => {
  up.child.kill('SIGINT');
  await up.ended;
});

test('commands are found with the lines that follow them', () => {
  const markdown = '```console\n$ conclave a b\none\n\ntwo\n$ conclave c\n```\n```sh\n$ conclave no\n```\n';
  assert.equal(shownIn(markdown), [
    { words: ['conclave', 'a', 'b'], output: 'one\n\ntwo\n' },
    { words: ['conclave', 'c'], output: '' },
  ]);
});

test('the output of a query is compared without its numbers, and that of a change completely', () => {
  const look = (output: string): string[] => comparable({ words: ['conclave', 'node', 'list'], output });
  assert.equal(look('2   leader  5\n10  follower 7\n'), look('1 follower 9\n3    leader 12'));
  assert.not.equal(look('1 leader\n'), look('1 follower\n'));
  assert.not.equal(look('1 leader\n'), look('1 leader\n2 follower\n'));
  assert.equal(look('at http://127.0.0.1:7400, up 1m 5s'), look('at http://127.0.0.1:39999, up 3s'));
  const change = (output: string): string[] => comparable({ words: ['conclave', 'node', 'kill', '1'], output });
  assert.not.equal(change('node 1 killed'), change('node 2 killed'));
});

test('the page shows commands', () => {
  assert.ok(shown.length > 0);
});

for (const each of shown) {
  test(`$ ${each.words.join(' ')}`, async () => {
    const run = async (): Promise<string[]> => {
      const { stdout, stderr } = await runCommand(each.words.slice(1), environment);
      return comparable({ ...each, output: stdout + stderr });
    };
    const expected = comparable(each);
    let lines = await run();
    // An election, or the first connection of a link, may not be finished yet.
    if (isLook(each.words)) {
      await eventually(
        async () => {
          if (lines.join('\n') !== expected.join('\n')) lines = await run();
          return lines.join('\n') === expected.join('\n');
        },
        each.words.join(' '),
        30_000,
      ).catch(() => undefined);
    }
    assert.equal(lines, expected);
  });
}

const requests = readCodeBlocks(readProjectFile('src/docs/reference/http.md') ?? '')
  .filter(({ language }) => language === 'sh')
  .flatMap(({ code }) => code.split('\n'))
  .filter((line) => line.startsWith('curl '));

test('the page of the service shows requests', () => {
  assert.ok(requests.length > 0);
});

const hasCurl = spawnSync('curl', ['--version']).status === 0;
if (!hasCurl) console.log('skipped: the requests of the page of the service: no curl (apt-get install curl)');

for (const line of hasCurl ? requests : []) {
  test(line, () => {
    const script = line
      .replace('localhost:7400', environment['CONCLAVE_URL'] ?? '')
      .replace(/^curl/, 'curl --max-time 5');
    const { status, stdout } = spawnSync('sh', ['-c', script], { encoding: 'utf8', timeout: 30_000 });
    const STREAM_GOES_ON = 28; // curl's exit code for a time-out
    assert.ok(status === 0 || (status === STREAM_GOES_ON && line.includes('/events')), `curl ends with ${status}`);
    assert.match(stdout, /^(\{(?!"error")|\[\{|id:|event:|:)/);
  });
}

test.run();
