/**
 * Members and configurations: how they are compared, how they are encoded as the payload of an entry, and their
 * history. A configuration takes effect when its entry is appended, and the previous one returns if that entry is
 * truncated (thesis 4.1). `membership.ts` decides which changes are allowed.
 */
import { assert, must } from '../../base/errors/assert.ts';
import { EntryKind, endsOf, packPayloads, payloadAt, type EntryRun, type PackedPayloads } from './entries.ts';
import type { Configuration, Member } from './messages.ts';
import { readConfiguration } from './well-formed.ts';

/** A configuration and the entry (or snapshot) that brought it. */
export interface PlacedConfiguration {
  readonly index: number;
  readonly configuration: Configuration;
}

export function sameMember(left: Member | null, right: Member | null): boolean {
  if (left === null || right === null) return left === right;
  return left.id === right.id && left.incarnation === right.incarnation;
}

export function includesMember(members: readonly Member[], member: Member): boolean {
  return members.some((each) => sameMember(each, member));
}

export function withoutMember(members: readonly Member[], member: Member): readonly Member[] {
  return members.filter((each) => !sameMember(each, member));
}

export function sameConfiguration(left: Configuration, right: Configuration): boolean {
  return left === right || (sameMembers(left.voters, right.voters) && sameMembers(left.learners, right.learners));
}

function sameMembers(left: readonly Member[], right: readonly Member[]): boolean {
  return left.length === right.length && left.every((member) => includesMember(right, member));
}

export function packConfiguration(configuration: Configuration): PackedPayloads {
  const json = new TextEncoder().encode(JSON.stringify(configuration));
  const payload = new Uint8Array(1 + json.length);
  payload[0] = EntryKind.configuration;
  payload.set(json, 1);
  return packPayloads([payload]);
}

/** Decodes a configuration entry. The payload was validated when the entry arrived. */
export function unpackConfiguration(payload: Uint8Array): Configuration {
  return must(readConfiguration(payload), 'a configuration in its entry');
}

/** The configurations among the entries of a run. */
export function configurationsIn(run: EntryRun): PlacedConfiguration[] {
  const found: PlacedConfiguration[] = [];
  const ends = endsOf(run);
  const head = run.count * Uint32Array.BYTES_PER_ELEMENT;
  let start = head;
  for (let position = 0; position < run.count; position += 1) {
    const end = head + must(ends[position], 'end offset');
    if (end > start && run.data[start] === EntryKind.configuration) {
      found.push({ index: run.firstIndex + position, configuration: unpackConfiguration(payloadAt(run, position)) });
    }
    start = end;
  }
  return found;
}

export function latestConfiguration(history: readonly PlacedConfiguration[]): PlacedConfiguration {
  return must(history.at(-1), 'a configuration');
}

/** The configuration in force at `index`, which must not lie before the start of the history. */
export function configurationAt(history: readonly PlacedConfiguration[], index: number): Configuration {
  const placed = history.findLast((each) => each.index <= index);
  assert(placed !== undefined, `configuration at ${index}`);
  return placed.configuration;
}

// ------------------------------------------------------------ majorities

export function majorityOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The highest index that a majority has reached; 0 without voters. */
export function quorumIndex(matchIndexes: readonly number[]): number {
  const ascending = [...matchIndexes].sort((left, right) => left - right);
  return ascending[ascending.length - majorityOf(ascending.length)] ?? 0;
}

/** `null` stands for a voter that has not answered. */
export function voteResult(votes: readonly (boolean | null)[]): 'won' | 'lost' | 'pending' {
  const majority = majorityOf(votes.length);
  const granted = votes.filter((vote) => vote === true).length;
  if (granted >= majority) return 'won';
  const refused = votes.filter((vote) => vote === false).length;
  return votes.length - refused < majority ? 'lost' : 'pending';
}
