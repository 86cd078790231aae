/** The manual's references are those of the code, and its examples are those of the recipes, which other tests run. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packageVersion } from '../../../src/base/versions/package-version.ts';
import { majorOf } from '../../../src/cli/same-major.ts';
import { readCodeBlocks, readPages, type Page } from '../../support/project/pages.ts';
import { hasGeneratedParts, readRecipe, withCurrentParts } from './generated-parts.ts';

const PART_BLOCK = /^<!-- part of recipe: (\S+) -->\n\n```\w+\n([^]*?)^```$/gm;

const withoutIndentation = (code: string): string => `\n${code}`.replace(/^[ \t]+/gm, '');

/** The recipes that lack the lines which the page quotes from them. */
function misquotedRecipes(text: string): string[] {
  return Array.from(text.matchAll(PART_BLOCK)).flatMap(([, recipe = '', code = '']) =>
    withoutIndentation(readRecipe(recipe)).includes(withoutIndentation(code)) ? [] : [recipe],
  );
}

/** The lines at which a code block begins that names no recipe. */
function blocksWithoutRecipe({ text }: Page): number[] {
  return readCodeBlocks(text)
    .filter(({ language, quotes }) => language !== 'sh' && quotes === null)
    .map(({ line }) => line);
}

const test = suite('generated parts of the manual');
const pages = readPages();

test('a quoted part may have another indentation, but no other text', () => {
  const page = (code: string): string =>
    `<!-- part of recipe: pytest/conftest.py -->\n\n\`\`\`python\n${code}\n\`\`\`\n`;
  assert.equal(misquotedRecipes(page('return {"between_tests": "clear", "wait_for_commits": ["*"]}')), []);
  assert.equal(misquotedRecipes(page('return {"between_tests": "reset"}')), ['pytest/conftest.py']);
});

test('every page quotes its recipes as they are', () => {
  const wrong = pages.flatMap(({ path, text }) => misquotedRecipes(text).map((recipe) => `${path}: ${recipe}`));
  assert.equal(wrong, []);
});

for (const page of pages.filter(hasGeneratedParts)) {
  test(`${page.path} is current`, async () => {
    assert.ok(page.text === (await withCurrentParts(page)), 'write it again: npm run generate');
  });
}

// `readme.test.ts` runs the page of the store as it is.
for (const page of pages.filter(({ path }) => /^src\/docs\/start\/(?!store)/.test(path))) {
  test(`${page.path} shows only code from recipes`, () => {
    assert.equal(blocksWithoutRecipe(page), []);
  });
}

test('the guides take their Python, Java and Go from tests that run', () => {
  const untested = pages
    .filter(({ path }) => path.startsWith('src/docs/guides/'))
    .flatMap((page) => {
      const lines = blocksWithoutRecipe(page);
      return readCodeBlocks(page.text)
        .filter(({ language, line }) => ['python', 'java', 'go'].includes(language) && lines.includes(line))
        .map(({ line }) => `${page.path}:${line}`);
    });
  assert.equal(untested, []);
});

test("the pages name the Go module with the package's major version", () => {
  const named = pages.flatMap(({ text }) => text.match(/(?<=\bconclavetest\/v)\d+/g) ?? []);
  assert.equal([...new Set(named.map(Number))], [majorOf(packageVersion())]);
});

test.run();
