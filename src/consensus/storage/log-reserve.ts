/** The room that optional files, such as snapshots and backups, leave to the logs, whose failure ends their nodes. */
import type { Disk } from './disk.ts';

export const RESERVED_BYTES = 4 * 1024 * 1024;

/** Infinite if the disk does not report it. */
export function roomIn(disk: Disk, folder: string): number {
  return disk.usableBytes?.(folder) ?? Number.POSITIVE_INFINITY;
}

export function leavesReserve(disk: Disk, folder: string, bytes: number, reservedBytes = RESERVED_BYTES): boolean {
  return bytes + reservedBytes <= roomIn(disk, folder);
}
