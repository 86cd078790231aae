/** Relative links and anchors on every page of the documentation lead to an existing file and heading. */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readAnchors, readLinks, readPages, type Page } from '../support/project/pages.ts';
import { listProjectFiles, readProjectFile, repositoryRoot } from '../support/project/repository.ts';

const NAMED_SECTION = /"([^"\n]+)" in the guide (?:to )?([\w-]+)/g;

/** One line for each broken link of a page. */
function brokenLinks({ path, text }: Page): string[] {
  return readLinks(text).flatMap((link) => {
    const [file = '', anchor] = link.split('#');
    const target = file === '' ? path : posix.join(posix.dirname(path), file);
    if (file !== '' && !existsSync(new URL(target, repositoryRoot))) return [`${path}: ${link}: no such file`];
    if (anchor === undefined) return [];
    const headings = target === path ? text : (readProjectFile(target) ?? '');
    return readAnchors(headings).includes(anchor) ? [] : [`${path}: ${link}: no such heading`];
  });
}

const test = suite('links');

test('links are found in text and HTML, but not in code, and links to other sites are ignored', () => {
  const text =
    '[a](b.md#c) `[d](e)` ![f](g.svg) <img src="h.png"> [i](https://example.org)\n\n```js\ncall[0](x);\n```\n';
  assert.equal(readLinks(text), ['b.md#c', 'g.svg', 'h.png']);
});

test('anchors are the same as on GitHub', () => {
  const text = '# Node & `link`\n\n## Your own machine: how?\n\n```sh\n# no heading\n```\n\n## Node & `link`\n';
  assert.equal(readAnchors(text), ['node--link', 'your-own-machine-how', 'node--link-1']);
});

test('a link to a missing file or heading is reported, from the page that has it', () => {
  const text = '# Here\n\n[a](#here) [b](#there) [c](../package.json) [d](package.json) [e](../README.md#nowhere)\n';
  assert.equal(brokenLinks({ path: 'src/PAGE.md', text }), [
    'src/PAGE.md: #there: no such heading',
    'src/PAGE.md: package.json: no such file',
    'src/PAGE.md: ../README.md#nowhere: no such heading',
  ]);
});

test('a message names only sections that its guide has', () => {
  const named = listProjectFiles()
    .filter((path) => /^src\/.*\.ts$/.test(path))
    .flatMap((path) => Array.from((readProjectFile(path) ?? '').matchAll(NAMED_SECTION)));
  const missing = named.filter(([, heading = '', guide = '']) => {
    const page = readProjectFile(`src/docs/guides/${guide}.md`) ?? '';
    return !page.includes(`# ${heading}\n`);
  });
  assert.ok(named.length > 0, 'some messages name a section');
  assert.equal(
    missing.map(([words]) => words),
    [],
  );
});

for (const page of readPages()) {
  test(page.path, () => {
    assert.equal(brokenLinks(page), []);
  });
}

test.run();
