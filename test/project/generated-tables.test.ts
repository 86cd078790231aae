/** The tables of the compatibility page agree with the source. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { TOPIC_SETTINGS } from '../../src/metadata/settings/topic-settings.js';
import { COMPATIBILITY_PAGE, withCurrentTables } from './generated-tables.js';
import { SETTING_EFFECTS } from './setting-effects.js';

const page = readFileSync(COMPATIBILITY_PAGE, 'utf8');

const test = suite('generated tables');

test('the compatibility page is current', async () => {
  const advice = 'the page is stale; run: npm run build && node dist/test/project/write-tables.js';
  if (page !== (await withCurrentTables(page))) throw new Error(advice);
});

test('a missing end marker is reported, so that the text after a table is not overwritten', async () => {
  const outcome = await withCurrentTables(page.replace('<!-- end -->', '')).catch(String);
  assert.match(outcome, 'lacks a marker of the table older-departures');
});

test('the effect of every setting is stated', () => {
  assert.equal([...SETTING_EFFECTS.keys()], [...TOPIC_SETTINGS.keys()].sort());
});

test.run();
