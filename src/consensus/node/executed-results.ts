/** What the comparisons of results, on etcd and in a data folder, take from a batch of applied entries. */
import { lastIndexOf, payloadAt, type EntryRun } from '../raft/entries.js';
import { openEnvelope, type Result } from '../state-machine/envelope.js';
import { hashResult } from '../state-machine/result-hash.js';
import type { DefinedMachine } from '../state-machine/state-machine.js';

/** Leaves out refusals, and the remembered results of repeated commands, which have an earlier index. */
export function executedAmong(runs: readonly EntryRun[], results: readonly Result[]): Result[] {
  const executed: Result[] = [];
  let nextIndex = runs[0]?.firstIndex ?? 0;
  for (const each of results) {
    if (each.index < nextIndex || !('result' in each)) continue;
    nextIndex = each.index + 1;
    executed.push(each);
  }
  return executed;
}

/**
 * The stored hash of a definition's entry in the present batch: of its result, and of its writes. A result is an object
 * only if its command threw. Versions of Node word their errors differently.
 */
export function hashDefinedEntry({ index, result }: Result, definition: DefinedMachine): number {
  const compared = typeof result === 'object' ? { ...result, message: undefined, fields: undefined } : result;
  return hashResult(compared) ^ (definition.writeHashAt(index) ?? 0);
}

/** Null if the runs lack that entry, or if it is not a command of the definition. */
export function commandAt(runs: readonly EntryRun[], index: number, definition?: DefinedMachine): string | null {
  const run = runs.find((each) => each.firstIndex <= index && index <= lastIndexOf(each));
  const envelope = run === undefined ? null : openEnvelope(payloadAt(run, index - run.firstIndex));
  return envelope === null ? null : (definition?.commandIn(envelope.command) ?? null);
}
