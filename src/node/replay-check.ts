/**
 * Compares the replay of a definition's data folder with what was acknowledged. Automatic snapshots wait for its end,
 * since only a late result may show an early change. After a difference they wait for a caller's command, so that a
 * start with the right code can still replay those entries.
 */
import { lastIndexOf, type EntryRun } from '../consensus/raft/entries.js';
import type { Result } from '../consensus/state-machine/envelope.js';
import { explainReplayDifference } from '../consensus/state-machine/result-difference.js';
import type { DefinedMachine, Warn } from '../consensus/state-machine/state-machine.js';
import type { ResultFile } from '../consensus/storage/result-file.js';
import { commandAt, executedAmong } from './executed-results.js';
import { RecordedResults } from './recorded-results.js';
import { must } from '../errors/assert.js';

export interface ReplayCheckOptions {
  readonly file: ResultFile;
  readonly definition: DefinedMachine;
  readonly warn: Warn;
  readonly suspendSnapshots: (areSuspended: boolean) => void;
}

export class ReplayCheck {
  readonly #options: ReplayCheckOptions;
  readonly #recorded: RecordedResults;
  /** From a difference until a caller's command. */
  #hasDiffered = false;

  constructor(options: ReplayCheckOptions) {
    this.#options = options;
    this.#recorded = new RecordedResults(options.file, options.definition);
  }

  /** `isOwn`: this node acknowledges these entries, which are therefore no replay. */
  applied(runs: readonly EntryRun[], results: readonly Result[], isOwn: boolean, replayEnd: number): void {
    const isReplay = !isOwn && (runs[0]?.firstIndex ?? 0) <= replayEnd;
    if (isReplay && !this.#hasDiffered)
      this.#compare(
        runs,
        results.filter(({ index }) => index <= replayEnd),
      );
    if (this.#hasDiffered && this.#hasCommandAfter(replayEnd, runs, results)) this.#hasDiffered = false;
    this.#options.suspendSnapshots(this.#hasDiffered || lastIndexOf(must(runs.at(-1), 'a run')) <= replayEnd);
    // The hash of a migration from the wrong state would accuse a later start with the right code.
    if (isOwn && !this.#hasDiffered) this.#recorded.record(runs, results);
  }

  #compare(runs: readonly EntryRun[], results: readonly Result[]): void {
    const difference = this.#recorded.compare(runs, results);
    if (difference === null) return;
    this.#hasDiffered = true;
    this.#options.warn('replay difference', explainReplayDifference(difference), 'replayDiffers');
  }

  #hasCommandAfter(replayEnd: number, runs: readonly EntryRun[], results: readonly Result[]): boolean {
    const { definition } = this.#options;
    return executedAmong(runs, results).some(
      ({ index }) => index > replayEnd && commandAt(runs, index, definition) !== null,
    );
  }
}
