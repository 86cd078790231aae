/** The tables on compatibility agree with the source. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { TOPIC_SETTINGS } from '../../src/metadata/settings/topic-settings.ts';
import { readProjectFile } from '../support/project/repository.ts';
import { PAGES_WITH_TABLES, withCurrentTables } from './generated-tables.ts';
import { SETTING_EFFECTS } from './setting-effects.ts';

const read = (path: string): string => must(readProjectFile(path), 'the page exists');

const test = suite('generated tables');

for (const path of PAGES_WITH_TABLES) {
  test(`${path} is current`, async () => {
    const page = read(path);
    assert.ok(page === (await withCurrentTables(path, page)), 'write it again: npm run generate');
  });
}

test('a missing end marker is reported, so that the text after a table is not overwritten', async () => {
  const path = 'src/docs/reference/compatibility.md';
  const outcome = await withCurrentTables(path, read(path).replace('<!-- end -->', '')).catch(String);
  assert.match(outcome, 'lacks a marker of the table topic-settings');
});

test('the effect of every setting is stated', () => {
  assert.equal([...SETTING_EFFECTS.keys()], [...TOPIC_SETTINGS.keys()].sort());
});

test.run();
