/**
 * The hashes of a definition's acknowledged commands in a data folder. A slot of the file has two little-endian 32-bit
 * integers: the hash, and a checksum of that hash and of its entry's index, session and sequence. Sessions are random,
 * so a slot that is torn, or that was written for another entry, fails its checksum and counts as missing.
 */
import type { EntryRun } from '../raft/entries.js';
import type { Result } from '../state-machine/envelope.js';
import type { ResultDifference } from '../state-machine/result-difference.js';
import { hashResult } from '../state-machine/result-hash.js';
import type { DefinedMachine } from '../state-machine/state-machine.js';
import { SLOT_BYTES, type ResultFile } from '../storage/result-file.js';
import { commandAt, executedAmong, hashDefinedEntry } from './executed-results.js';

const CHECKSUM_OFFSET = 4;

/** Both methods take entries that the definition has just applied, and their results. */
export class RecordedResults {
  /** False once `compare` has met an entry without a hash of its writes, whose replay is therefore unchecked. */
  isComplete = true;
  readonly #file: ResultFile;
  readonly #definition: DefinedMachine;

  constructor(file: ResultFile, definition: DefinedMachine) {
    this.#file = file;
    this.#definition = definition;
  }

  record(runs: readonly EntryRun[], results: readonly Result[]): void {
    const executed = executedAmong(runs, results);
    const { firstIndex, count } = spanOf(executed);
    if (count === 0) return;
    const slots = new DataView(new ArrayBuffer(count * SLOT_BYTES));
    for (const each of executed) {
      const offset = (each.index - firstIndex) * SLOT_BYTES;
      const hash = this.#hashOf(each);
      slots.setInt32(offset, hash, true);
      slots.setInt32(offset + CHECKSUM_OFFSET, this.#checksumOf(each, hash), true);
    }
    this.#file.write(firstIndex, new Uint8Array(slots.buffer));
  }

  /** The first result that differs from the recorded one. It writes nothing. */
  compare(runs: readonly EntryRun[], results: readonly Result[]): ResultDifference | null {
    const executed = executedAmong(runs, results);
    const { firstIndex, count } = spanOf(executed);
    if (count === 0) return null;
    const slots = new DataView(this.#file.read(firstIndex, count).buffer);
    for (const each of executed) {
      const { index } = each;
      const offset = (index - firstIndex) * SLOT_BYTES;
      const hash = slots.getInt32(offset, true);
      const isRecorded = slots.getInt32(offset + CHECKSUM_OFFSET, true) === this.#checksumOf(each, hash);
      this.isComplete &&= isRecorded && this.#definition.writeHashAt(index) !== null;
      if (isRecorded && hash !== this.#hashOf(each))
        return { index, command: this.#isMigration(index) ? 'migrate' : commandAt(runs, index, this.#definition) };
    }
    return null;
  }

  /** An upgrade's result is only the version, so what `migrate` has returned takes its place. */
  #hashOf(executed: Result): number {
    const migration = this.#definition.lastMigration();
    return migration?.index === executed.index ? migration.hash : hashDefinedEntry(executed, this.#definition);
  }

  /** Only the last migration of a batch is known. The slot of an earlier one must then count as missing. */
  #checksumOf({ index, session, sequence }: Result, hash: number): number {
    return hashResult([hash, index, session, sequence, this.#isMigration(index)]);
  }

  #isMigration(index: number): boolean {
    return this.#definition.lastMigration()?.index === index;
  }
}

function spanOf(executed: readonly Result[]): { readonly firstIndex: number; readonly count: number } {
  const firstIndex = executed[0]?.index ?? 1;
  return { firstIndex, count: (executed.at(-1)?.index ?? 0) - firstIndex + 1 };
}
