/** What must hold for every log that a tool replays or writes. A tool that finds otherwise ends before it does harm. */
import { lastIndexOf, type EntryRun } from '../consensus/raft/entries.ts';
import type { LogPosition } from '../consensus/raft/log.ts';
import { assert } from '../base/errors/assert.ts';

/** The entries lead from `base` to `lastIndex`, without a gap and without a repeat. */
export function assertWholeLog(base: LogPosition, entries: readonly EntryRun[], lastIndex: number): void {
  let { index } = base;
  for (const run of entries) {
    assert(run.firstIndex === index + 1, `entry ${run.firstIndex} follows ${index}`);
    index = lastIndexOf(run);
  }
  assert(index === lastIndex, `the log ends at entry ${index}, not at ${lastIndex}`);
}
