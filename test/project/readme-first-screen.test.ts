/** The first screen of the README gets a new user running: it has the commands to install, run and test Conclave. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/errors/assert.js';
import { readCodeBlocks, readPages } from '../support/pages.js';
import { readProjectFile } from '../support/repository.js';

const SCREEN_LINES = 45;

/** The lines of the shell blocks, without their comments. */
function commandsIn(markdown: string): string[] {
  return readCodeBlocks(markdown)
    .filter(({ language }) => language === 'sh')
    .flatMap(({ code }) => code.split('\n'))
    .map((line) => line.replace(/ +#.*/, ''));
}

const readme = must(readProjectFile('README.md'), 'the project has a README');
const firstScreen = commandsIn(readme.split('\n').slice(0, SCREEN_LINES).join('\n'));

const test = suite('the first screen of the README');

for (const command of [
  'npm ci && npm run package -- tarball wheel --out ~/conclave-packages',
  'npm install --save-dev ~/conclave-packages/conclave-0.1.0.tgz',
  'pip install ~/conclave-packages/conclave_kafka-0.1.0-py3-none-any.whl',
  'npm ci && npm start -- --check',
  'npm ci && npm test',
]) {
  test(`it has: ${command}`, () => {
    assert.ok(firstScreen.includes(command), `the first ${SCREEN_LINES} lines lack this command`);
  });
}

test('no page installs Conclave by its name, which in a registry would be another package', () => {
  const byName = /\b(npm|pnpm|pip) (install|i|add)( -\S+)* conclave([-_]kafka)?(?![\w./-])|\bgo get conclave/;
  assert.equal(
    readPages()
      .filter(({ text }) => byName.test(text))
      .map(({ path }) => path),
    [],
  );
});

test.run();
