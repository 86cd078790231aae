/**
 * Every planted defect is found, by its recorded seed or else by a search. The table of these seeds matches the list.
 * @proof Each defect is planted into its own copy of the code.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { occurrences, searchDefect } from './defective-core.js';
import { SEEDED_DEFECTS } from './seeded-defects.js';
import { ROWS, ROWS_NOT_PLANTED } from './seeded-rows.js';
import { readTable, resultsInTable, tableOf, WRITE_COMMAND } from './seeded-table.js';

const test = suite('seeded defects');

test('the text of each defect occurs exactly once in its file', () => {
  for (const defect of SEEDED_DEFECTS) assert.is(occurrences(defect), 1, `${defect.file}: ${defect.text}`);
});

test('each row of the list has a defect or a reason why not', () => {
  const planted = new Set(SEEDED_DEFECTS.map(({ row }) => row));
  for (let row = 1; row <= ROWS.length; row += 1) {
    assert.is(planted.has(row), !ROWS_NOT_PLANTED.has(row), `row ${row}: ${ROWS[row - 1] ?? ''}`);
  }
});

test('the committed table lists all defects, each found', () => {
  const results = resultsInTable();
  SEEDED_DEFECTS.forEach(({ name }, place) => assert.ok(results[place], `${name}: ${WRITE_COMMAND}`));
  assert.is(readTable(), tableOf(results), WRITE_COMMAND);
});

const fired = new Set<string>();
const recorded = resultsInTable();
for (const [place, defect] of SEEDED_DEFECTS.entries()) {
  test(`found: ${defect.name}`, async () => {
    const found = await searchDefect(defect, recorded[place]?.seeds);
    assert.ok(found);
    fired.add(found.check);
  });
}

// `test/checks` takes a name in the table as evidence that this check can fail.
test('each check that the table names has found a defect', () => {
  const silent = recorded.filter((result) => result !== null && !fired.has(result.check));
  assert.equal(silent, [], WRITE_COMMAND);
});

test.run();
