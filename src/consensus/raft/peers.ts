/** The other members, as the configuration in force names them. */
import { includesMember, latestConfiguration, sameMember, majorityOf } from './configuration.ts';
import type { Configuration, Member } from './messages.ts';
import type { Progress } from './progress.ts';
import type { RaftState } from './state.ts';

export function currentConfiguration(state: RaftState): Configuration {
  return latestConfiguration(state.configurations).configuration;
}

export function isVoter(state: RaftState): boolean {
  return includesMember(currentConfiguration(state).voters, state.self);
}

/**
 * A voter may also campaign while its removal is not known to be committed: it may hold the only log that can win
 * (thesis 4.2.2). Its own vote does not count then.
 */
export function mayCampaign(state: RaftState): boolean {
  const committed = state.configurations.findLastIndex((placed) => placed.index <= state.commitIndex);
  const possible = state.configurations.slice(Math.max(0, committed));
  return possible.some(({ configuration }) => includesMember(configuration.voters, state.self));
}

export function findPeer(state: RaftState, member: Member): Progress | undefined {
  return state.peers.find((peer) => sameMember(peer.member, member));
}

/** Whether a majority of the voters satisfies `test`. This node always counts if it is a voter. */
export function isQuorum(state: RaftState, test: (peer: Progress) => boolean): boolean {
  const { voters } = currentConfiguration(state);
  const self = isVoter(state) ? 1 : 0;
  return self + state.peers.filter((peer) => peer.voter && test(peer)).length >= majorityOf(voters.length);
}
