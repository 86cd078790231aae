/**
 * Compares the results of a user's state machine between the processes of a shared log. The result of the process that
 * appended an entry is the acknowledged one. Its hash may arrive before or after the entry is applied here.
 */
import type { ResultHashes } from '../engine.js';
import type { EntryRun } from '../raft/entries.js';
import type { Result } from '../state-machine/envelope.js';
import { hashResult } from '../state-machine/result-hash.js';
import type { DefinedMachine } from '../state-machine/state-machine.js';
import type { ResultDifference } from '../state-machine/result-difference.js';
import { RECORDED_RESULTS } from '../state-machine/machine-record.js';
import { ResultComparison } from '../state-machine/result-comparison.js';
import { commandAt, executedAmong, hashDefinedEntry } from './executed-results.js';

/** Entries of other processes are kept up to twice these limits, to name the command of a late hash. */
const KEPT_BYTES = 4 * 1024 * 1024;
const KEPT_RUNS = 4_096;
/** The two sides of the comparison, in place of node ids. */
const Side = { here: 1, acknowledged: 2 } as const;

export interface ResultCheckOptions {
  /** Undefined for a state machine with bytes. */
  readonly definition: DefinedMachine | undefined;
  readonly publish: (hashes: ResultHashes) => void;
  /** Called for the first difference only. */
  readonly found: (difference: ResultDifference) => void;
}

export class ResultCheck {
  readonly #options: ResultCheckOptions;
  #comparison = new ResultComparison();
  /** The results here whose acknowledged hash has not arrived, by log index and in order. */
  readonly #uncompared = new Set<number>();
  /** Whether an entry can no longer be compared, or has no hash of its writes. */
  #hasGaps = false;
  #acceptedIndex = 0;
  /** The acknowledged hashes of entries that are not applied yet, by log index. */
  readonly #expected = new Map<number, number>();
  /** The first known hash of each migration, from here or acknowledged, by log index. */
  readonly #migrations = new Map<number, number>();
  #olderRuns: EntryRun[] = [];
  #newerRuns: EntryRun[] = [];
  #newerBytes = 0;
  #difference: ResultDifference | null = null;

  constructor(options: ResultCheckOptions) {
    this.#options = options;
  }

  get difference(): ResultDifference | null {
    return this.#difference;
  }

  /** Whether all entries so far have had an equal hash, which covers their writes. */
  get isConfirmed(): boolean {
    return this.#difference === null && !this.#hasGaps && this.#uncompared.size === 0;
  }

  /** `isOwn`: this process has appended these entries. */
  applied(runs: readonly EntryRun[], results: readonly Result[], isOwn: boolean): void {
    const { definition } = this.#options;
    const hashes: ResultHashes = executedAmong(runs, results).map((each) => [
      each.index,
      definition === undefined ? hashResult(each.result) : hashDefinedEntry(each, definition),
    ]);
    const migrations = this.#migrationAmong(hashes);
    if (isOwn) {
      // A diverged process acknowledges nothing, and its hashes would make every correct one count as diverged.
      if (hashes.length > 0 && this.#difference === null) this.#options.publish([...migrations, ...hashes]);
      return;
    }
    for (const [index, hash] of migrations) this.#compareMigration(index, hash);
    if (definition !== undefined) this.#keep(runs);
    for (const [index, hash] of hashes) {
      this.#hasGaps ||= definition?.writeHashAt(index) === null;
      this.#comparison.add(Side.here, index, hash);
      const expected = this.#expected.get(index);
      if (expected === undefined) this.#uncompared.add(index);
      else this.#compare(index, expected);
    }
    // Not every writer publishes hashes.
    if (this.#uncompared.size > RECORDED_RESULTS) this.stopAwaiting(Number.POSITIVE_INFINITY);
  }

  acknowledged(hashes: ResultHashes, appliedIndex: number): void {
    for (const [index, hash, of] of hashes) {
      if (of === 'migration') this.#compareMigration(index, hash);
      else if (index > appliedIndex) this.#expected.set(index, hash);
      else this.#compare(index, hash);
    }
  }

  /** Whether a hash may still show that the state at this index has diverged. */
  awaitsHashes(index: number): boolean {
    const [first] = this.#uncompared;
    return first !== undefined && first <= index;
  }

  stopAwaiting(index: number): void {
    this.#hasGaps ||= this.awaitsHashes(index);
    for (const each of this.#uncompared) if (each <= index) this.#uncompared.delete(each);
  }

  /** Forgets the difference, and ignores the results up to this index. */
  accept(index: number): void {
    this.#acceptedIndex = index;
    this.#comparison = new ResultComparison();
    this.#difference = null;
  }

  /** Called when a snapshot has replaced the entries up to its index. */
  restored(snapshotIndex: number): void {
    for (const index of this.#expected.keys()) if (index <= snapshotIndex) this.#expected.delete(index);
  }

  /** The hash of the migration, if one of these entries has run one. */
  #migrationAmong(hashes: ResultHashes): ResultHashes {
    const migration = this.#options.definition?.lastMigration() ?? null;
    const isAmong = migration !== null && hashes.some(([index]) => index === migration.index);
    return isAmong ? [[migration.index, migration.hash, 'migration']] : [];
  }

  #keep(runs: readonly EntryRun[]): void {
    if (this.#newerBytes >= KEPT_BYTES || this.#newerRuns.length >= KEPT_RUNS) {
      this.#olderRuns = this.#newerRuns;
      this.#newerRuns = [];
      this.#newerBytes = 0;
    }
    for (const run of runs) {
      this.#newerRuns.push(run);
      this.#newerBytes += run.data.length;
    }
  }

  #compare(index: number, expected: number): void {
    this.#expected.delete(index);
    this.#uncompared.delete(index);
    if (index <= this.#acceptedIndex || this.#difference !== null) return;
    this.#comparison.add(Side.acknowledged, index, expected);
    if (this.#comparison.divergence !== null) this.#report({ index, command: this.#commandAt(index) });
  }

  #compareMigration(index: number, hash: number): void {
    const known = this.#migrations.get(index);
    if (known === undefined) this.#migrations.set(index, hash);
    else if (known !== hash && index > this.#acceptedIndex && this.#difference === null)
      this.#report({ index, command: 'migrate' });
  }

  #report(difference: ResultDifference): void {
    this.#difference = difference;
    this.#options.found(difference);
  }

  #commandAt(index: number): string | null {
    return commandAt([...this.#olderRuns, ...this.#newerRuns], index, this.#options.definition);
  }
}
