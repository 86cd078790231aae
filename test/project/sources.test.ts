/** Mistakes in the project's files that no other test and no lint rule would notice. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { listProjectFiles, readProjectFile } from '../support/project/repository.ts';

const test = suite('the files of the project');

function filesWith(paths: RegExp, hasMistake: (text: string) => boolean): string[] {
  return listProjectFiles().filter((path) => paths.test(path) && hasMistake(readProjectFile(path) ?? ''));
}

test('every suite is run, since uvu says nothing about one that is not', () => {
  const hasIdleSuite = (text: string): boolean =>
    !/(\.|^)run\(\);/m.test(text) ||
    [...text.matchAll(/^const (\w+) = suite\b/gm)].some(([, name = '']) => !text.includes(`\n${name}.run();`));
  assert.ok(hasIdleSuite("const log = suite('log');\nconst vote = suite('vote');\nlog.run();\n"));
  assert.equal(filesWith(/\.test\.ts$/, hasIdleSuite), []);
});

test('no file has a path that exists on one machine only', () => {
  const hasPath = (text: string): boolean => /(^|[\s'"`(])\/(work|home|root|Users)\//m.test(text);
  assert.ok(hasPath(['read("', 'home', 'me")'].join('/')));
  assert.equal(filesWith(/./, hasPath), []);
});

test('no page installs Conclave by its name, which in a registry would be another package', () => {
  const installsByName = (text: string): boolean =>
    /\b(npm|pnpm|pip) (install|i|add)( -\S+)* conclave([-_]kafka)?(?![\w./-])|\bgo get conclave/.test(text);
  assert.ok(installsByName('npm install --save-dev conclave'));
  assert.equal(filesWith(/\.md$/, installsByName), []);
});

test.run();
