/** The hashes by which applied entries are compared: between Raft nodes, between processes on etcd, and in a replay. */
import { lastIndexOf, payloadAt, type EntryRun } from '../raft/entries.ts';
import { openEnvelope, type Result } from '../state-machine/envelope.ts';
import type { ResultDifference } from '../state-machine/result-difference.ts';
import { hashResult } from '../state-machine/result-hash.ts';
import type { DefinedMachine } from '../state-machine/state-machine.ts';

export interface HashedEntry extends Pick<Result, 'index' | 'session' | 'sequence'> {
  /** Of the result and the writes. Data folders and etcd store it, so its formula must never change. */
  readonly hash: number;
  /** Of what `migrate` has returned, since an upgrade's result is only the version. Null for other entries. */
  readonly migrationHash: number | null;
  /** False for a definition's entry in a format that hashes only results. */
  readonly isComplete: boolean;
}

/**
 * For the batch that was just applied. Leaves out refusals, and the remembered results of repeated commands, which have
 * an earlier index. `definition`: undefined for a state machine with bytes.
 */
export function hashEntries(
  runs: readonly EntryRun[],
  results: readonly Result[],
  definition: DefinedMachine | undefined,
): HashedEntry[] {
  const entries: HashedEntry[] = [];
  let nextIndex = runs[0]?.firstIndex ?? 0;
  for (const each of results) {
    if (each.index < nextIndex || !('result' in each)) continue;
    nextIndex = each.index + 1;
    entries.push(hashEntry(each, definition));
  }
  return entries;
}

/** A definition's result is an object only if its command threw. Correct replicas may word that error differently. */
function hashEntry({ index, session, sequence, result }: Result, definition: DefinedMachine | undefined): HashedEntry {
  if (definition === undefined)
    return { index, session, sequence, hash: hashResult(result), migrationHash: null, isComplete: true };
  const compared = typeof result === 'object' ? { ...result, message: undefined, fields: undefined } : result;
  const writeHash = definition.writeHashAt(index);
  const hash = hashResult(compared) ^ (writeHash ?? 0);
  const migrationHash = definition.migrationHashAt(index);
  return { index, session, sequence, hash, migrationHash, isComplete: writeHash !== null };
}

/** The command has no name if the runs lack the entry. */
export function differenceAt(
  { index, migrationHash }: HashedEntry,
  runs: readonly EntryRun[],
  definition: DefinedMachine | undefined,
): ResultDifference {
  if (migrationHash !== null) return { kind: 'entry', index, command: 'migrate' };
  const run = runs.find((each) => each.firstIndex <= index && index <= lastIndexOf(each));
  const envelope = run === undefined ? null : openEnvelope(payloadAt(run, index - run.firstIndex));
  return { kind: 'entry', index, command: envelope && (definition?.commandIn(envelope.command) ?? null) };
}
