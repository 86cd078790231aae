/** Style as a test: every rule runs over every file of the project, and must find the error in a sample. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { listProjectFiles, listTrackedFiles, readProjectFile } from '../support/repository.js';
import { tidyRules } from '../support/tidy-rules.js';

/** These two files contain the forbidden texts. */
const exempt = ['test/support/tidy-rules.ts', 'test/project/tidy.test.ts'];

const samples: Record<string, readonly string[]> = {
  'a source opens with a comment that says what it is': ['export const limit = 3;\n/** Too late. */\n'],
  'a rule is switched off only with a reason': ['// oxlint-disable-next-line complexity', '// prettier-ignore'],
  'a test file runs its suites': [
    "const log = suite('log');\n",
    "const log = suite('log');\nconst vote = suite('vote');\n\nlog.run();\n",
  ],
  "no path of somebody's machine": ["read('/home/me/topics.yaml')"],
};

const tidySample = `/** A sample in which no rule finds anything. */
// oxlint-disable-next-line complexity -- one flat dispatch
const elections = suite('elections');
elections('resumes', () => undefined);
elections.run();
`;

const rules = suite('tidy rules');

for (const rule of tidyRules) {
  rules(`find: ${rule.name}`, () => {
    const bad = samples[rule.name] ?? [];
    assert.ok(bad.length > 0, 'the rule has no failing sample');
    for (const sample of bad) assert.is.not(rule.find(sample).length, 0, sample);
  });
  rules(`stay silent: ${rule.name}`, () => {
    assert.equal(rule.find(tidySample), []);
  });
}

rules.run();

const project = suite('tidy project');

for (const rule of tidyRules) {
  project(rule.name, () => {
    const files = listProjectFiles().filter((path) => rule.files.test(path) && !exempt.includes(path));
    const findings = files.flatMap((path) =>
      rule.find(readProjectFile(path) ?? '').map((finding) => `${path} ${finding}`),
    );
    assert.equal(findings, []);
  });
}

/** Output of profilers and test runs is easily committed by mistake. */
project('nothing else is committed at the top', () => {
  const tracked = listTrackedFiles();
  if (tracked === undefined) {
    console.log('skipped: what is committed at the top: no git repository');
    return;
  }
  const own = ['README.md', 'actors', 'bench', 'package.json', 'src', 'test', 'tsconfig.json'];
  const documents = ['CHANGELOG.md', 'LICENSE', 'package-lock.json'];
  const tools = ['knip.json', 'oxlint.config.js'];
  const names = new Set(tracked.map((path) => path.split('/', 1)[0] ?? path).filter((name) => !name.startsWith('.')));
  assert.equal([...names].sort(), [...own, ...documents, ...tools].sort());
});

project.run();
