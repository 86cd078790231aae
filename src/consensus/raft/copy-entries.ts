/** Copies single entries out of the log, for inspection. */
import { payloadAt } from './entries.ts';
import { firstLogIndex, lastLogIndex, sliceLog, type LogPosition, type RaftLog } from './log.ts';

export interface CopiedEntry extends LogPosition {
  readonly payload: Uint8Array;
}

/** Entries `from` to `to`, without those that the log does not have, and as many as fit into `maxBytes`. */
export function copyEntries(log: RaftLog, from: number, to: number, maxBytes: number): CopiedEntry[] {
  const first = Math.max(from, firstLogIndex(log));
  return sliceLog(log, first, Math.min(to, lastLogIndex(log)), maxBytes).flatMap((run) =>
    Array.from({ length: run.count }, (_, position) => ({
      index: run.firstIndex + position,
      term: run.term,
      payload: new Uint8Array(payloadAt(run, position)),
    })),
  );
}
