/** Compares the replay of a definition's data folder with what was acknowledged. */
import type { EntryRun } from '../raft/entries.js';
import type { Result } from '../state-machine/envelope.js';
import { explainReplayDifference } from '../state-machine/result-difference.js';
import type { DefinedMachine, Warn } from '../state-machine/state-machine.js';
import type { ResultFile } from '../storage/result-file.js';
import { commandAt, executedAmong } from './executed-results.js';
import { RecordedResults } from './recorded-results.js';

export interface ReplayCheckOptions {
  readonly file: ResultFile;
  readonly definition: DefinedMachine;
  readonly warn: Warn;
}

export class ReplayCheck {
  readonly #options: ReplayCheckOptions;
  readonly #recorded: RecordedResults;
  #hasDiffered = false;

  constructor(options: ReplayCheckOptions) {
    this.#options = options;
    this.#recorded = new RecordedResults(options.file, options.definition);
  }

  /** True from a difference until a caller's command, which builds on the changed state. */
  get hasDiffered(): boolean {
    return this.#hasDiffered;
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
