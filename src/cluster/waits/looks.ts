/** Gathers what the metadata and the brokers know about consumers. */
import type { Activity } from '../../broker/clients/activity.js';
import type { GroupDescription } from '../../metadata/groups/queries.js';
import type { GroupApi } from '../../store/group-calls.js';
import type { BrokerSet } from '../hosts/broker-set.js';
import { Consumers } from './consumers.js';

/** Those with members. */
export async function describeGroups(groups: GroupApi): Promise<GroupDescription[]> {
  const listed = (await groups.list()).filter(({ state }) => state !== 'Empty');
  const described = await Promise.all(listed.map(({ groupId }) => groups.describe(groupId)));
  return described.filter((group) => group !== undefined);
}

export function consumersOf(
  brokers: Pick<BrokerSet, 'clientUses'>,
  groups: readonly GroupDescription[],
  activity: Activity,
  unixMs: number,
): Consumers {
  const uses = brokers.clientUses();
  const disconnected = [...uses.disconnectedMembers];
  return new Consumers({ unixMs, groups, activity, disconnected, hasClient: (id) => uses.hasClient(id) });
}
