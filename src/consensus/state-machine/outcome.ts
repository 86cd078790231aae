/**
 * The remembered outcome of one command, stored by session and sequence, and by the user's request id if there is one.
 */
import { assert } from '../../base/errors/assert.ts';
import { isIndexOrTerm } from '../raft/well-formed.ts';
import { canonicalJson } from './canonical-json.ts';
import { fromJson, toJson } from './plain-data.ts';

const REFUSALS = ['forgotten', 'differentOperation', 'alreadyProcessed'] as const;

export interface Outcome {
  readonly fingerprint: number;
  /** The index at which the command took effect or was refused. */
  readonly index: number;
  /** Plain data. Absent if the command was refused. */
  readonly result?: unknown;
  readonly refusal?: (typeof REFUSALS)[number];
}

/** The form in snapshots. A result keeps the order of its fields, since a caller may pass it on under a request id. */
export function outcomeToSnapshot(outcome: Outcome): string {
  return JSON.stringify(outcomeToJson(outcome));
}

function outcomeToJson(outcome: Outcome): unknown {
  const { fingerprint, index, refusal } = outcome;
  return refusal === undefined
    ? { fingerprint, index, result: toJson(outcome.result) }
    : { fingerprint, index, refusal };
}

/**
 * The form in digests, without the messages of errors. Versions of the program word them differently, and a node that
 * restored a snapshot keeps the wording of the program that wrote it.
 */
export function outcomeToDigest(outcome: Outcome): string {
  return canonicalJson(withoutMessages(outcomeToJson({ ...outcome, result: withoutErrorFields(outcome.result) })));
}

/** The own fields of a definition's error, such as a time or a random id, may differ between equal replicas. */
export function withoutErrorFields(result: unknown): unknown {
  if (typeof result !== 'object' || result === null || !('fields' in result && 'message' in result)) return result;
  const { fields, ...others } = result;
  return typeof fields === 'string' ? others : result;
}

/** Removes error messages. Errors are found in the `error` field of a result or of one of its items. */
function withoutMessages(json: unknown, isError = false): unknown {
  if (typeof json !== 'object' || json === null) return json;
  if (Array.isArray(json)) return json.map((item) => withoutMessages(item));
  const members = Object.entries(json).filter(([name]) => !(isError && name === 'message'));
  return Object.fromEntries(members.map(([name, value]) => [name, withoutMessages(value, name === 'error')]));
}

/** Throws on anything that `outcomeToSnapshot` did not write. */
export function outcomeFromJson(json: unknown): Outcome {
  const { fingerprint, index, result, refusal } = json as Outcome;
  assert(isIndexOrTerm(fingerprint) && isIndexOrTerm(index), 'an outcome has a fingerprint and an index');
  if (refusal === undefined) return { fingerprint, index, result: fromJson(result) };
  assert(REFUSALS.includes(refusal), 'an outcome is refused for a known reason');
  return { fingerprint, index, refusal };
}
