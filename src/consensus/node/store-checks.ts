/**
 * Compares a store's results with those that were acknowledged: by other processes of a shared log, or before a start
 * from a data folder. It holds back snapshots while they could make a wrong state permanent.
 */
import type { ResultHashes, StoreToEngine } from '../engine.js';
import type { EntryRun } from '../raft/entries.js';
import type { Result } from '../state-machine/envelope.js';
import { refuseReplay, type ResultDifference } from '../state-machine/result-difference.js';
import type { DefinedMachine } from '../state-machine/state-machine.js';
import type { ResultFile } from '../storage/result-file.js';
import { RecordedResults } from './recorded-results.js';
import { ResultCheck } from './result-check.js';
import type { StoreShell } from './store-shell.js';

/** How long after an entry of another process a snapshot waits for the hash of its result. */
const LATE_HASHES_MS = 1_000;

type Chunk = Extract<StoreToEngine, { kind: 'snapshotChunk' }>;

export interface StoreChecksOptions {
  readonly definition: DefinedMachine | undefined;
  readonly checksResults: boolean;
  readonly resultFile: ResultFile | undefined;
  /** Gets the first difference from another process, or null once the user has accepted this state. */
  readonly setDivergence: (difference: ResultDifference | null) => void;
  /** Gets the last index of the hashes that are being published. */
  readonly onPublishing: (index: number) => void;
}

export class StoreChecks {
  readonly #shell: StoreShell;
  readonly #options: StoreChecksOptions;
  readonly #results: ResultCheck | null;
  readonly #recorded: RecordedResults | null;
  /** The first chunk of a snapshot whose results are not all compared yet, and until when hashes may still come. */
  #heldChunk: Chunk | null = null;
  #hashesDueAt = 0;

  constructor(shell: StoreShell, options: StoreChecksOptions) {
    const { definition, resultFile: file } = options;
    this.#shell = shell;
    this.#options = options;
    this.#results = options.checksResults ? this.#openResultCheck() : null;
    this.#recorded = file === undefined || definition === undefined ? null : new RecordedResults(file, definition);
  }

  get difference(): ResultDifference | null {
    return this.#results?.difference ?? null;
  }

  /** Whether each replayed command has had an equal hash of its result and its writes. */
  get isReplayConfirmed(): boolean {
    return this.#recorded?.isComplete ?? this.#results?.isConfirmed ?? false;
  }

  /**
   * A snapshot would keep a start with the right code from replaying these entries. The replay must end first, since
   * only a late hash may show what an early command has changed.
   */
  isReplayInDoubt(appliedIndex: number, replayEnd: number): boolean {
    const isCompared = this.#options.definition !== undefined && (this.#recorded ?? this.#results) !== null;
    return isCompared && appliedIndex < replayEnd;
  }

  /**
   * `isOwn`: this store acknowledges these entries. Throws if the replay of a data folder differs. That ends the store
   * before it has served or saved anything of that state.
   */
  applied(runs: readonly EntryRun[], results: readonly Result[], isOwn: boolean, replayEnd: number): void {
    this.#results?.applied(runs, results, isOwn);
    if (isOwn) this.#recorded?.record(runs, results);
    else if (this.#recorded !== null && (runs[0]?.firstIndex ?? 0) <= replayEnd) {
      const replayed = results.filter(({ index }) => index <= replayEnd);
      const difference = this.#recorded.compare(runs, replayed);
      if (difference !== null) throw refuseReplay(difference, 'folder');
    }
  }

  /** Call it after a batch of another process. */
  expectHashes(): void {
    if (this.#results !== null) this.#hashesDueAt = this.#shell.now() + LATE_HASHES_MS;
  }

  acknowledged(hashes: ResultHashes, appliedIndex: number): void {
    this.#results?.acknowledged(hashes, appliedIndex);
    this.#sendHeldChunk();
  }

  /** The user has made this store's state the shared log's own. */
  accept(index: number): void {
    this.#results?.accept(index);
    this.#options.setDivergence(null);
  }

  restored(snapshotIndex: number): void {
    this.#results?.restored(snapshotIndex);
  }

  /** Hashes follow their entries, so without a wait a state could be saved just before it is known to have diverged. */
  sendOnceCompared(chunk: Chunk): void {
    this.#heldChunk = chunk;
    if (!this.#sendHeldChunk())
      this.#shell.startTimer('lateHashes', Math.max(0, this.#hashesDueAt - this.#shell.now()));
  }

  stopWaitingForHashes(): void {
    if (this.#heldChunk !== null) this.#results?.stopAwaiting(this.#heldChunk.index);
    this.#sendHeldChunk();
  }

  /** Returns false if it must still wait. */
  #sendHeldChunk(): boolean {
    const chunk = this.#heldChunk;
    if (chunk === null) return true;
    if (this.#results?.awaitsHashes(chunk.index) === true) return false;
    this.#heldChunk = null;
    this.#shell.postNode(chunk);
    return true;
  }

  #openResultCheck(): ResultCheck {
    return new ResultCheck({
      definition: this.#options.definition,
      publish: (hashes) => {
        this.#options.onPublishing(hashes.at(-1)?.[0] ?? 0);
        this.#shell.postNode({ kind: 'resultHashes', hashes });
      },
      found: this.#options.setDivergence,
    });
  }
}
