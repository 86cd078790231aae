/** How busy other programs keep the machine: its CPU time, minus that of this process. */
import { readUsage, type Usage } from '../../src/base/platform/core-times.ts';
import type { Measurement } from './types.ts';

/** The system counts CPU time in ticks of up to 16 ms, so a shorter total says little. */
const MIN_TOTAL_MS = 400;
export const BUSY_PERCENT = 15;

export type OtherCpu = Pick<Measurement, 'otherCpuPercent'>;

/** The result reads the share since this call. */
export function meterOtherCpu(): () => OtherCpu {
  const before = readUsage();
  return () => otherCpuBetween(before, readUsage());
}

export function otherCpuBetween(before: Usage, now: Usage): OtherCpu {
  const busyMs = now.busyMs - before.busyMs;
  const totalMs = busyMs + now.idleMs - before.idleMs;
  const othersMs = Math.max(0, busyMs - (now.ownMs - before.ownMs));
  return totalMs < MIN_TOTAL_MS ? {} : { otherCpuPercent: Math.round((100 * othersMs) / totalMs) };
}

/** One note for the whole table, or none. */
export function notesOnOtherPrograms(rows: readonly Measurement[]): string[] {
  const busy = rows.map(({ otherCpuPercent = 0 }) => otherCpuPercent).filter((percent) => percent >= BUSY_PERCENT);
  if (busy.length === 0) return [];
  const during = rows.length === 1 ? '' : ` during ${busy.length} of ${rows.length} rows`;
  return [
    `Other programs kept the machine busy${during}, with up to ${Math.max(...busy)} % of its CPU time.\n  Measure again on an idle machine.`,
  ];
}
