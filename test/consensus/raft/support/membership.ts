/** Membership changes on a test network. */
import type { Configuration, MembershipChange } from '../../../../src/consensus/raft/messages.ts';
import { raftStatus } from '../../../../src/consensus/raft/status.ts';
import {
  addNode,
  createNetwork,
  elect,
  memberOf,
  nodeOf,
  settle,
  stateOf,
  storedState,
  turn,
  type Network,
} from './network.ts';

let lastRequest = 0;

/** The reason of a refusal, null when the change is done, undefined while it is open. */
export function change(network: Network, id: number, asked: MembershipChange): string | null | undefined {
  lastRequest += 1;
  turn(network, id, { kind: 'changeMembership', id: lastRequest, change: asked });
  settle(network);
  return nodeOf(network, id).answers.find((answer) => answer.id === lastRequest)?.refused;
}

function idsOf({ voters, learners }: Configuration): [number[], number[]] {
  return [voters.map(({ id }) => id), learners.map(({ id }) => id)];
}

export function configurationAt(network: Network, id: number): [number[], number[]] {
  return idsOf(raftStatus(stateOf(network, id)).configuration);
}

export function led(ids: readonly number[] = [1, 2, 3], limits = {}): Network {
  const network = createNetwork(ids, limits);
  elect(network, 1);
  return network;
}

export function addBlank(network: Network, id: number, incarnation = 'a'): void {
  addNode(network, { member: memberOf(id, incarnation), stored: storedState({ voters: [], learners: [] }) });
}
