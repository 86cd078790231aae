/** Compares all rows with their other side or with a saved run, and names the rows that cannot be compared. Pure. */
import { coloursFor, type Colours } from '../../src/cli/output/screen.ts';
import { invalid } from '../../src/base/errors/errors.ts';
import { refuseUnknown } from '../../src/base/input/known-names.ts';
import { oneLine } from '../../src/base/text/printable.ts';
import { compareAnswers, type Answer, type Change } from '../report/compare.ts';
import type { SavedRun } from '../report/files.ts';
import { changeTable } from '../report/tables.ts';
import { compareRow } from './comparison.ts';
import { nameOf } from './measurement.ts';
import { figureOf, formatRows } from './report.ts';
import { otherSideOf } from './sides.ts';
import type { BenchmarkResult, Measurement } from './types.ts';

type SavedRows = Pick<SavedRun, 'figures' | 'measurements'>;

export interface RowComparison {
  readonly name: string;
  /** `worse` if any figure is. Empty if no change counts, or if the row was not compared. */
  readonly verdict: Change['verdict'];
  /** The row's main figure, and each further one that has a verdict. */
  readonly changes: readonly Change[];
  /** Why the row was not compared. */
  readonly reason?: string;
}

export interface CompareOptions {
  /** The least change that counts, in percent. Default: 15. */
  readonly threshold?: number | undefined;
}

/** Runs in turns differ less than runs at different times. */
export const THRESHOLD_PERCENT = { inTurns: 15, saved: 20 };

export const rowNameOf = ({ name }: Answer): string => name.replace(/: p99$/, '');
export const isWorse = ({ verdict }: RowComparison): boolean => verdict === 'worse';
const notCompared = (name: string, reason: string): RowComparison => ({ name, verdict: '', changes: [], reason });

function compared(name: string, changes: readonly Change[]): RowComparison {
  const verdicts = new Set(changes.map(({ verdict }) => verdict));
  return { name, verdict: (['worse', 'better'] as const).find((each) => verdicts.has(each)) ?? '', changes };
}

/** Judges each row of a benchmark that ran with `against` or `checkout`. */
export function compare(
  { measurements, unmatched = [] }: BenchmarkResult,
  options: CompareOptions = {},
): RowComparison[] {
  refuseUnknown(options, ['threshold'], 'option');
  const { threshold: thresholdPercent = THRESHOLD_PERCENT.inTurns } = options;
  if (!Number.isFinite(thresholdPercent) || thresholdPercent < 0)
    throw invalid(`threshold must be a number of percent, such as 15, but got ${String(thresholdPercent)}.`);
  if (!measurements.some(otherSideOf))
    throw invalid('compare() needs a benchmark with the option against or checkout.');
  const rows = measurements.map((row) => {
    const before = otherSideOf(row)?.side;
    if (before === undefined) return notCompared(nameOf(row), 'the other side has no load of this name');
    if (!before.repeats.some((rate) => rate > 0))
      return notCompared(nameOf(row), 'no operation succeeded on the other side');
    return compared(nameOf(row), compareRow(before, row, { thresholdPercent, isPaired: true }));
  });
  return [...rows, ...unmatched.map((name) => notCompared(name, 'only the other side has this load'))];
}

/** One row for each measurement, and notes on them. With `against` or `checkout`, also both sides and the verdicts. */
export function formatTable(result: BenchmarkResult, options?: CompareOptions): string {
  if (!result.measurements.some(otherSideOf)) return formatRows(result);
  return `${formatRows(result)}\n\n${formatComparison(compare(result, options), coloursFor({ write: () => true }, {}))}`;
}

export function compareWithSaved(
  saved: SavedRows,
  rows: readonly Measurement[],
  thresholdPercent: number,
): RowComparison[] {
  const compareOne = (row: Measurement): RowComparison => {
    const name = nameOf(row);
    const figure = saved.figures.find((each) => rowNameOf(each) === name);
    if (figure === undefined) return notCompared(name, 'it is missing from the saved run');
    if (!(figure.value > 0)) return notCompared(name, 'no operation succeeded in the saved run');
    const before = saved.measurements?.find(
      (each) => each.load === row.load && nameOf(each) === name && figureOf(each).value === figure.value,
    );
    // A figure that was written or edited by hand has no measurement behind it.
    if (before === undefined)
      return compared(name, compareAnswers([{ ...figure, question: '' }], [figureOf(row)], thresholdPercent));
    return compared(name, compareRow(before, row, { thresholdPercent, isPaired: false }));
  };
  const measured = new Set(rows.map(nameOf));
  const onlySaved = saved.figures.map(rowNameOf).filter((name) => !measured.has(name));
  return [...rows.map(compareOne), ...onlySaved.map((name) => notCompared(name, 'it is only in the saved run'))];
}

export function formatComparison(rows: readonly RowComparison[], colours: Colours): string {
  const changes = rows.flatMap((row) => row.changes);
  const omitted = rows.flatMap(({ name, reason }) => (reason === undefined ? [] : `  ${oneLine(name)}: ${reason}`));
  return [
    ...(changes.length > 0 ? [changeTable(changes, colours)] : []),
    ...(omitted.length > 0 ? [`Not compared:\n${omitted.join('\n')}`] : []),
    omitted.length === rows.length
      ? 'Nothing was compared, so there is no verdict.'
      : `${rows.filter(isWorse).length} of ${rows.length - omitted.length} worse, beyond the threshold and the spread of the runs`,
  ].join('\n\n');
}
