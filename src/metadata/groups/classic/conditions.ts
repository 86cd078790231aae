/** The invariants of a classic group. */
import type { Condition, Group } from '../group-record.ts';

export const CLASSIC_CONDITIONS: readonly Condition[] = [
  [
    ({ members }) => [...members].every(({ consumer }) => consumer === undefined),
    'its members are of the classic protocol',
  ],
  [
    (group) => (group.members.length === 0 ? group.leader === '' : group.members.find(group.leader) !== undefined),
    'its leader is a member',
  ],
  [
    ({ protocolType, generation }) => (protocolType === '') === (generation === 0),
    'it has a protocol type from its first generation on',
  ],
  [
    ({ members, state }) => state !== 'PreparingRebalance' || members.unready > 0,
    'it prepares while some have not joined',
  ],
  [
    (group) => !hasGeneration(group) || group.members.find(group.leader)?.ready === (group.state === 'Stable'),
    'it is Stable from when its leader syncs',
  ],
  [
    ({ members, protocol, state }) =>
      state === 'Empty' ? protocol === '' : state === 'PreparingRebalance' || members.allKnow(protocol),
    'all its members know its protocol',
  ],
  [
    ({ members }) => {
      const [first] = members;
      return first === undefined || first.protocols.some(({ name }) => members.allKnow(name));
    },
    'its members have a protocol in common',
  ],
];

export function hasGeneration({ state }: Group): boolean {
  return state === 'CompletingRebalance' || state === 'Stable';
}
