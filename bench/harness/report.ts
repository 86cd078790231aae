/** Shows the measurements of a benchmark as tables and as charts. Pure. */
import { textWidth } from '../../src/cli/output/text-width.ts';
import { oneLine } from '../../src/base/text/printable.ts';
import { durationText } from '../load/latency.ts';
import type { Answer } from '../report/compare.ts';
import { drawLines, type Line } from '../report/svg-lines.ts';
import { nameOf } from './measurement.ts';
import { notesOnOtherPrograms } from './other-programs.ts';
import { otherSideOf, sidesOf } from './sides.ts';
import { describeLimit, notesOnBusiest, notesOnLeaders } from './thread-notes.ts';
import type { BenchmarkResult, Measurement, Throughput } from './types.ts';

const MAX_COLUMNS = 100;
/** In a table that would be too wide, a longer name gets its own line. */
const MAX_NAME_LENGTH = 18;
/** The overall rate is shown if it is below this share of the median. */
const UNEVEN_SHARE = 0.9;
const WITHOUT_WAIT =
  "These latencies leave out the wait for a free client. The load's row counts from when an operation\nwas due.";
const LEFT_ALIGNED = new Set(['OPERATION', 'STORAGE', 'CALL']);

export const countText = (count: number): string =>
  count < 100 ? String(Number(count.toPrecision(3))) : Math.round(count).toLocaleString('en-US');

const delayText = ({ linkDelayMs = 0 }: TableLine): string => `${linkDelayMs} ms`;

const nodesText = ({ nodes, problems }: TableLine): string => `${problems === undefined ? '' : '!'}${nodes}`;

function timeText(us: number | null | undefined): string {
  if (typeof us !== 'number') return '-';
  return us < 999_500 ? durationText(us) : `${countText(us / 1e6)} s`;
}

/** One row for each measurement, and notes on failures, the warm-up, uneven runs and rates that were not reached. */
export function formatRows({ measurements }: BenchmarkResult): string {
  const hasRates = measurements.some(({ rate }) => rate !== undefined);
  const hasDelays = measurements.some(({ linkDelayMs }) => linkDelayMs !== undefined);
  const results = ['OPS/S', 'P50', 'P99', 'MAX'];
  const figures = hasRates ? ['RATE', ...results] : [...results, 'CPU/OP'];
  const headings = ['OPERATION', 'NODES', 'CLIENTS', 'STORAGE', ...(hasDelays ? ['DELAY'] : []), ...figures, 'SPREAD'];
  const rows = [headings, ...measurements.flatMap(linesOf).map((each) => cellsOf(each, hasRates, hasDelays))];
  const wide = layOut(rows, MAX_COLUMNS);
  const lines = wide.every((line) => line.length <= MAX_COLUMNS) ? wide : layOut(rows, MAX_NAME_LENGTH);
  const notes = measurements
    .flatMap((each) => sidesOf(each, oneLine(nameOf(each))))
    .flatMap(({ name, side }) => notesOn(name, side));
  return [
    lines.join('\n'),
    ...measurements.flatMap(formatCalls),
    ...notesOnDelays(measurements),
    ...notesOnLeaders(measurements),
    ...notes,
    ...notesOnOtherPrograms(measurements),
    ...notesOnBusiest(measurements),
  ].join('\n\n');
}

/** Empty without `byCall`. */
function formatCalls({ calls, ...measurement }: Measurement): string[] {
  if (calls === undefined) return [];
  const name = oneLine(nameOf(measurement));
  if (calls.length === 0)
    return [`${name}: the load made no call on the benchmark's own cluster, and only those are measured.`];
  const hasHandlers = calls.some(({ handlerUs }) => handlerUs !== undefined);
  const hasFailures = calls.some(({ failed }) => failed > 0);
  const headings = [
    'CALL',
    'SHARE',
    'CALLS/S',
    ...(hasFailures ? ['FAILED'] : []),
    'P50',
    'P99',
    'MAX',
    ...(hasHandlers ? ['HANDLER'] : []),
  ];
  const rows = calls.map(({ name: call, share, isWatched, callsPerSecond, failed, latency, handlerUs }) => [
    oneLine(isWatched === true ? `${call} (watched)` : call),
    `${countText(100 * share)} %`,
    countText(callsPerSecond),
    ...(hasFailures ? [countText(failed)] : []),
    ...[latency.p50Us, latency.p99Us, latency.longestUs, ...(hasHandlers ? [handlerUs] : [])].map(timeText),
  ]);
  const notes = measurement.rate === undefined ? [] : [WITHOUT_WAIT];
  return [[`The calls of ${name}:`, ...layOut([headings, ...rows], MAX_COLUMNS), ...notes].join('\n')];
}

type TableLine = Throughput & Pick<Measurement, 'load' | 'nodes' | 'clients' | 'durability' | 'rate' | 'linkDelayMs'>;

/** The other side stands below its row, with its label in place of the load's name. */
function linesOf(row: Measurement): TableLine[] {
  const { nodes, clients, durability, rate, linkDelayMs = 0 } = row;
  const other = otherSideOf(row);
  const own = { ...row, load: oneLine(row.load) };
  if (other === undefined) return [own];
  const conditions = { nodes, clients, durability, linkDelayMs, ...(rate !== undefined && { rate }) };
  return [own, { ...other.side, ...conditions, load: `  ${other.label}` }];
}

function notesOnDelays(measurements: readonly Measurement[]): string[] {
  const regions = measurements[0]?.regions?.join('/');
  const raisedMs = measurements.find((row) => row.electionTimeoutMs !== undefined)?.electionTimeoutMs;
  return [
    regions !== undefined &&
      `Only the links between the regions ${regions} are delayed. The figures depend on the leader's region.`,
    raisedMs !== undefined &&
      `The election timeout is raised to ${countText(raisedMs)} ms at every delay, to fit the longest one.`,
  ].filter((note) => note !== false);
}

/** The first row has the headings. The columns are closer than in the CLI's tables, so that ten of them fit. */
function layOut(rows: readonly string[][], maxNameLength: number): string[] {
  const widthOf = (column: number): number => Math.max(...rows.map((cells) => textWidth(cells[column] ?? '')));
  const pad = (cell: string, column: number): string => {
    const padding = ' '.repeat(Math.min(widthOf(column), maxNameLength) - textWidth(cell));
    return LEFT_ALIGNED.has(rows[0]?.[column] ?? '') ? cell + padding : padding + cell;
  };
  const line = (cells: readonly string[]): string => cells.map(pad).join('  ');
  return rows.flatMap(([name = '', ...cells]) =>
    textWidth(name) > maxNameLength ? [name, line(['', ...cells])] : line([name, ...cells]),
  );
}

function cellsOf(row: TableLine, hasRates: boolean, hasDelays: boolean): string[] {
  const offered = row.rate === undefined ? '-' : countText(row.rate);
  return [
    row.load,
    nodesText(row),
    countText(row.clients),
    row.durability,
    ...(hasDelays ? [delayText(row)] : []),
    ...(hasRates ? [row.schedule?.isReached === false ? `*${offered}` : offered] : []),
    (row.isLevel === false ? '~' : '') + countText(row.operationsPerSecond),
    ...[row.latency?.p50Us, row.latency?.p99Us, row.latency?.longestUs].map(timeText),
    ...(hasRates ? [] : [timeText(row.cpuUs)]),
    row.repeats.length > 1 ? `±${Math.round(row.spreadPercent)} %` : '-',
  ];
}

/** One line for each code, with its first message. */
function errorsText({ errors = [] }: Pick<Throughput, 'errors'>): string {
  return errors.map(({ count, code, message }) => `\n  ${countText(count)} ${oneLine(`${code}: ${message}`)}`).join('');
}

function notesOn(name: string, side: Throughput): string[] {
  const { operationsPerSecond, overallPerSecond = operationsPerSecond, failed, problems, schedule } = side;
  const overall = `Over all runs, ${countText(overallPerSecond)} operations a second succeeded`;
  const notes: string[] = [];
  if (problems !== undefined)
    notes.push([`! ${name}: these are not the figures of a sound cluster.`, ...problems.map(oneLine)].join('\n  '));
  if (schedule?.isReached === false)
    notes.push(
      `* ${name}: the rate was not reached.\n  ${overall}, and ${countText(schedule.dropped)} were dropped.${describeLimit(side)}`,
    );
  else if (overallPerSecond < UNEVEN_SHARE * operationsPerSecond)
    notes.push(`${name}: the runs were uneven.\n  ${overall}.`);
  if (failed > 0) notes.push(`${name}: ${countText(failed)} failed, and are not counted.${errorsText(side)}`);
  return [...notes, ...notesOnWarmUp(name, side)];
}

function notesOnWarmUp(name: string, { warmUp, isLevel, isGrowing, maxOperations, failed }: Throughput): string[] {
  const notes: string[] = [];
  if (warmUp) notes.push(`${name}: ${countText(warmUp.failed)} failed in the warm-up.${errorsText(warmUp)}`);
  if (isGrowing === true) {
    const advice = 'The figures depend on its size. Remove what a run has added in afterRun(), or set --warm-up-ms.';
    return [...notes, `~ ${name}: the warm-up ended early, since the state keeps growing.\n  ${advice}`];
  }
  if (isLevel === false) {
    // After failures, the last note suggests a shorter warm-up.
    const advice =
      maxOperations === undefined
        ? `The cost of an operation may still change.${failed > 0 ? '' : ' Set a longer --warm-up-ms.'}`
        : 'With maxOperations, the warm-up is one run. If the load allows more, set isRepeatable.';
    notes.push(`~ ${name}: not yet level after the warm-up.\n  ${advice}`);
  }
  if (isLevel === undefined && maxOperations !== undefined && failed > 0)
    notes.push(
      `${name}: --warm-up-ms repeats runs of maxOperations.\n  If they use up the data of setup(), prepare it in beforeRun().`,
    );
  if (isLevel !== undefined && maxOperations === undefined && failed > 0)
    notes.push(`${name}: if the warm-up has used up the data of setup(), shorten it with --warm-up-ms 1000.`);
  return notes;
}

/** The figure of a row in a saved run: the throughput, or the p99 if the rate is fixed. */
export function figureOf(measurement: Measurement): Answer & { readonly repeats: readonly number[] } {
  const { operationsPerSecond, repeats, rate, latency, latencyRepeats = [] } = measurement;
  const name = nameOf(measurement);
  if (rate === undefined) return { question: '', name, value: operationsPerSecond, unit: 'ops/s', repeats, note: '' };
  const value = (latency?.p99Us ?? Number.NaN) / 1000;
  const p99sMs = latencyRepeats.map(({ p99Us }) => p99Us / 1000);
  return { question: '', name: `${name}: p99`, value, unit: 'ms', repeats: p99sMs, note: '' };
}

/** An SVG of p50 and p99 against the offered rate. Null if no measurement has a fixed rate and a latency. */
export function drawLatencyChart({ measurements }: BenchmarkResult): string | null {
  const series = new Map<string, Line['points'][number][]>();
  const add = (name: string, x: number, { latency, schedule }: Throughput): void => {
    if (latency === null) return;
    for (const [percentile, us] of Object.entries({ p50: latency.p50Us, p99: latency.p99Us })) {
      const key = `${percentile} of ${oneLine(name)}`;
      series.getOrInsert(key, []).push({ x, y: us / 1000, isHollow: schedule?.isReached === false });
    }
  };
  for (const { rate, ...each } of measurements) {
    if (rate === undefined) continue;
    for (const { name, side } of sidesOf(each, nameOf(each))) add(name, rate, side);
  }
  if (series.size === 0) return null;
  return drawLines({
    title: 'Latency from the scheduled time',
    horizontal: 'operations offered a second (a hollow point marks a rate that was not reached)',
    vertical: 'milliseconds',
    hasLongNames: true,
    lines: Array.from(series, ([name, points]) => ({ name, points: points.toSorted((a, b) => a.x - b.x) })),
  });
}
