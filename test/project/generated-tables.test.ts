/** The tables of the compatibility page agree with the source. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SETTING_EFFECTS, TOPIC_SETTINGS } from '../../src/metadata/topic-settings.js';
import { COMPATIBILITY_PAGE, withCurrentTables } from './generated-tables.js';

const page = readFileSync(COMPATIBILITY_PAGE, 'utf8');

const test = suite('generated tables');

test('the compatibility page is current', async () => {
  const advice = 'the page is stale; run: npm run build && node dist/test/project/write-tables.js';
  if (page !== (await withCurrentTables(page))) throw new Error(advice);
});

test('a missing end marker is reported, so that the text after a table is not overwritten', async () => {
  const outcome = await withCurrentTables(page.replace('<!-- end -->', '')).catch(String);
  assert.match(outcome, 'lacks a marker of the table apis');
});

test('every effect belongs to a setting that exists', () => {
  for (const name of SETTING_EFFECTS.keys()) assert.ok(TOPIC_SETTINGS.has(name), name);
});

test.run();
