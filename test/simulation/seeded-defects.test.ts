/** Every defect can be planted, and the table of seeds matches the list. The gate `defects` searches for them. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { occurrences } from './defective-core.ts';
import { SEEDED_DEFECTS } from './seeded-defects.ts';
import { ROWS, ROWS_NOT_PLANTED } from './seeded-rows.ts';
import { readTable, resultsInTable, tableOf, WRITE_COMMAND } from './seeded-table.ts';

const test = suite('seeded defects');

test('the text of each defect occurs exactly once in its file', () => {
  const lost = SEEDED_DEFECTS.filter((defect) => occurrences(defect) !== 1);
  assert.equal(
    lost.map(({ file, text }) => `${file}: ${text}`),
    [],
  );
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

test.run();
