/** Searches for all planted defects and rewrites the table. Run it after a change of the simulator or of a detector. */
import { searchAll } from './seeded-search.ts';
import { figuresOf, lineOf, writeTable } from './seeded-table.ts';

const results = await searchAll([], (defect, found) => console.log(lineOf(defect, found)));
writeTable(results);
console.log(figuresOf(results));
