/** Gives a `ResultCheck` the hashes that processes have published in a shared log, before or after their entries. */
import type { ResultHashes } from '../engine.ts';
import type { EntryRun } from '../raft/entries.ts';
import type { HashedEntry } from './hashed-entries.ts';
import type { ResultCheck } from './result-check.ts';

export class PublishedHashes {
  readonly #check: ResultCheck;
  /** The hashes of entries that are not applied yet, by log index. */
  readonly #expected = new Map<number, number>();
  /** A migration's hash has its own key. This is the first known one, from here or published. */
  readonly #migrations = new Map<number, number>();

  constructor(check: ResultCheck) {
    this.#check = check;
  }

  applied(runs: readonly EntryRun[], entries: readonly HashedEntry[]): void {
    this.#check.applied(runs, entries, this.#agrees);
  }

  add(hashes: ResultHashes, appliedIndex: number): void {
    for (const [index, hash, of] of hashes) {
      if (of === 'migration') this.#compareMigration(index, hash);
      else if (index > appliedIndex) this.#expected.getOrInsert(index, hash);
      else this.#check.compareAt(index, hash);
    }
  }

  /** A snapshot has replaced the state. The engine reads the hashes after it again. */
  clear(): void {
    this.#check.forgetUpTo(Number.POSITIVE_INFINITY);
    this.#expected.clear();
    this.#migrations.clear();
  }

  readonly #agrees = ({ index, hash, migrationHash }: HashedEntry): boolean | null => {
    if (migrationHash !== null) this.#compareMigration(index, migrationHash);
    const expected = this.#expected.get(index);
    return this.#expected.delete(index) ? expected === hash : null;
  };

  #compareMigration(index: number, hash: number): void {
    if (this.#migrations.getOrInsert(index, hash) !== hash)
      this.#check.report({ kind: 'entry', index, command: 'migrate' });
  }
}
