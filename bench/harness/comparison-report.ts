/** Compares all rows with those of a checkout or of a saved run, and names the rows that cannot be compared. Pure. */
import type { Colours } from '../../src/cli/output/screen.js';
import { oneLine } from '../../src/base/text/printable.js';
import { compareAnswers, type Answer, type Change } from '../report/compare.js';
import type { SavedRun } from '../report/files.js';
import { changeTable } from '../report/tables.js';
import { compareRow } from './comparison.js';
import { nameOf } from './measurement.js';
import { figureOf } from './report.js';
import type { Measurement } from './types.js';

type SavedRows = Pick<SavedRun, 'figures' | 'measurements'>;

interface RowComparison {
  readonly name: string;
  readonly changes: readonly Change[];
  /** Why the row was not compared. */
  readonly reason?: string;
}

export const rowNameOf = ({ name }: Answer): string => name.replace(/: p99$/, '');
export const isWorse = ({ changes }: RowComparison): boolean => changes.some(({ verdict }) => verdict === 'worse');
const notCompared = (name: string, reason: string): RowComparison => ({ name, changes: [], reason });

export function compareWithCheckout(rows: readonly Measurement[], thresholdPercent: number): RowComparison[] {
  return rows.map((row) =>
    row.checkout?.repeats.some((rate) => rate > 0) === true
      ? { name: nameOf(row), changes: compareRow(row.checkout, row, { thresholdPercent, isPaired: true }) }
      : notCompared(nameOf(row), 'no operation succeeded in the checkout'),
  );
}

export function compareWithSaved(
  saved: SavedRows,
  rows: readonly Measurement[],
  thresholdPercent: number,
): RowComparison[] {
  const compare = (row: Measurement): RowComparison => {
    const name = nameOf(row);
    const figure = saved.figures.find((each) => rowNameOf(each) === name);
    if (figure === undefined) return notCompared(name, 'it is missing from the saved run');
    if (!(figure.value > 0)) return notCompared(name, 'no operation succeeded in the saved run');
    const before = saved.measurements?.find(
      (each) => each.load === row.load && nameOf(each) === name && figureOf(each).value === figure.value,
    );
    // A figure that was written or edited by hand has no measurement behind it.
    if (before === undefined)
      return { name, changes: compareAnswers([{ ...figure, question: '' }], [figureOf(row)], thresholdPercent) };
    return { name, changes: compareRow(before, row, { thresholdPercent, isPaired: false }) };
  };
  const measured = new Set(rows.map(nameOf));
  const onlySaved = saved.figures.map(rowNameOf).filter((name) => !measured.has(name));
  return [...rows.map(compare), ...onlySaved.map((name) => notCompared(name, 'it is only in the saved run'))];
}

export function formatComparison(rows: readonly RowComparison[], colours: Colours): string {
  const changes = rows.flatMap((row) => row.changes);
  const omitted = rows.flatMap(({ name, reason }) => (reason === undefined ? [] : `  ${oneLine(name)}: ${reason}`));
  return [
    ...(changes.length > 0 ? [changeTable(changes, colours)] : []),
    ...(omitted.length > 0 ? [`Not compared:\n${omitted.join('\n')}`] : []),
    `${rows.filter(isWorse).length} of ${rows.length - omitted.length} worse, beyond the threshold and the spread of the runs`,
  ].join('\n\n');
}
