/**
 * Names for the nodes of a cluster. A state whose nodes are permuted behaves the same, so an explorer needs to see only
 * one of the permutations. The first naming gives each node its own id.
 */
import { EntryKind } from '../../src/consensus/raft/entries.ts';
import { unpackConfiguration } from '../../src/consensus/raft/configuration.ts';
import type { Configuration, Member } from '../../src/consensus/raft/messages.ts';
import type { CanonicalNames } from '../consensus/raft/support/state-copy.ts';

export interface Names extends CanonicalNames {
  configuration(configuration: Configuration): string;
}

/** One naming for each order of the nodes 1..`count`. */
export function allNames(count: number): Names[] {
  const ids = Array.from({ length: count }, (_, position) => position + 1);
  return permutations(ids).map(namesOf);
}

function permutations(ids: readonly number[]): number[][] {
  if (ids.length === 0) return [[]];
  return ids.flatMap((id) => permutations(ids.filter((each) => each !== id)).map((rest) => [id, ...rest]));
}

function namesOf(order: readonly number[]): Names {
  const node = (id: number): number => order[id - 1] ?? id;
  const member = ({ id, incarnation }: Member): string => `${node(id)}${incarnation}`;
  const list = (members: readonly Member[]): string => members.map(member).sort().join(' ');
  const configuration = ({ voters, learners }: Configuration): string =>
    learners.length === 0 ? `{${list(voters)}}` : `{${list(voters)}, learning ${list(learners)}}`;
  const payload = (bytes: Uint8Array): string => {
    if (bytes[0] === EntryKind.noOp) return '';
    if (bytes[0] === EntryKind.configuration) return configuration(unpackConfiguration(bytes));
    return String.fromCharCode(...bytes.subarray(1));
  };
  return { node, member, payload, configuration };
}
