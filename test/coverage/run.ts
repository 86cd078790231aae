/**
 * Coverage: `npm run coverage [-- --core]`. Runs the tests once and prints a table by folder. The exit code is 1 when a
 * test fails, or a folder is below its limit: every line and 98 % of the branches for the core, and 90 % of the lines
 * elsewhere.
 */
import { parseArgs } from 'node:util';
import { coloursFor } from '../../src/cli/output/screen.ts';
import { table } from '../../src/cli/output/tables.ts';
import { measureCoverage } from './measure.ts';

const { values } = parseArgs({ options: { core: { type: 'boolean', default: false } } });
const report = measureCoverage(values);
const rows = [...report.folders, report.all].map(({ folder, lines, branches, passed }) => [
  folder,
  `${lines.toFixed(1)} %`,
  `${branches.toFixed(1)} %`,
  passed ? '' : 'under its limit',
]);
const headings = [['FOLDER'], ['LINES', 'right'], ['BRANCHES', 'right'], ['']] as const;
console.log(table(headings, rows, coloursFor(process.stdout, process.env)));
console.log(report.tests);
process.exitCode = report.testsPassed && report.folders.every(({ passed }) => passed) ? 0 : 1;
