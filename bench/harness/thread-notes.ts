/** The notes on where the rows were limited: their busiest threads, and with regions their leaders. Pure. */
import { oneLine } from '../../src/base/text/printable.ts';
import { crossesRegions } from '../../src/cluster/options/regions.ts';
import { nameOf } from './measurement.ts';
import { otherSideOf } from './sides.ts';
import type { Measurement, Throughput } from './types.ts';

const SATURATED_SHARE = 0.9;

/** One line for each thread that was the busiest in some rows. */
export function notesOnBusiest(rows: readonly Measurement[]): string[] {
  const lines = Array.from(Map.groupBy(rows, ({ busiest }) => busiest?.thread)).flatMap(([thread, own]) => {
    if (thread === undefined) return [];
    const percents = own.map(({ busiest }) => Math.round(100 * (busiest?.share ?? 0)));
    const range = [...new Set([Math.min(...percents), Math.max(...percents)])].join(' to ');
    const name = thread === 'host' ? 'host, where the load itself runs' : thread;
    return [`Busiest thread${whichRows(own, rows)}: ${name} (${range} %).`];
  });
  const caveat = 'This is only a hint, since busy time includes waits for the disk and for a core.';
  return lines.length === 0 ? [] : [[...lines, caveat].join('\n')];
}

/** What may have kept a row from its rate. A node's busy time includes its syncs, which more clients would share. */
export function describeLimit({ schedule, busiest }: Throughput): string {
  if (busiest !== undefined && busiest.share >= SATURATED_SHARE && !busiest.thread.startsWith('node'))
    return `\n  The thread ${busiest.thread} was ${Math.round(100 * busiest.share)} % busy, so it may be the limit.`;
  return schedule?.isLimitedByClients === true ? '\n  All clients were busy, so --clients may be the limit.' : '';
}

/** Empty without regions. */
export function notesOnLeaders(rows: readonly Measurement[]): string[] {
  const lines = Array.from(Map.groupBy(rows, ({ regions, leader }) => regions && leader)).flatMap(([leader, own]) =>
    leader === undefined ? [] : [`Leader${whichRows(own, rows)}: node ${leader}.`],
  );
  return lines.length === 0 ? [] : [lines.join('\n')];
}

/** Rows are named by their positions in the table, since many names would not fit into a line. */
function whichRows(own: readonly Measurement[], all: readonly Measurement[]): string {
  if (own.length === all.length) return '';
  const numbers = own.map((row) => all.indexOf(row) + 1);
  const firsts = numbers.filter((number) => !numbers.includes(number - 1));
  const lasts = numbers.filter((number) => !numbers.includes(number + 1));
  const ranges = firsts.map((first, position) => [...new Set([first, lasts[position]])].join('-'));
  return ` in ${own.length === 1 ? 'row' : 'rows'} ${ranges.join()}`;
}

/** A warning for each row whose leader was in another region than that of its other side, or of its saved row. */
export function describeMovedLeaders(rows: readonly Measurement[], saved: readonly Measurement[]): string[] {
  return rows.flatMap((row) => {
    const { leader, regions, linkDelayMs } = row;
    const inTurns = otherSideOf(row);
    const other: Throughput | undefined = inTurns?.side ?? saved.find((each) => nameOf(each) === nameOf(row));
    const before = other?.leader;
    if (regions === undefined || linkDelayMs === 0 || leader === undefined || before === undefined) return [];
    if (leader === before || !crossesRegions(regions, [leader, before])) return [];
    const where = inTurns?.label ?? 'in the saved run';
    return [
      `${oneLine(nameOf(row))}: node ${leader} led, but node ${before} of another region led ${where}. ` +
        "That alone can change the figures. Choose the leader in a load's setup(), with cluster.transferLeadership().",
    ];
  });
}
