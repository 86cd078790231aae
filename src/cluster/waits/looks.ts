/** Gathers what the metadata and the brokers know about consumers. */
import type { Activity } from '../../broker/clients/activity.js';
import type { GroupDescription } from '../../metadata/groups/queries.js';
import type { GroupApi } from '../../store/group-calls.js';
import { Date } from '../../time/real-time.js';
import type { RunningBrokers } from '../hosts/running-brokers.js';
import { Consumers } from './consumers.js';

/** Those with members. */
export async function describeGroups(groups: GroupApi): Promise<GroupDescription[]> {
  const listed = (await groups.list()).filter(({ state }) => state !== 'Empty');
  const described = await Promise.all(listed.map(({ groupId }) => groups.describe(groupId)));
  return described.filter((group) => group !== undefined);
}

export function consumersOf(
  brokers: Pick<RunningBrokers, 'clientUses'>,
  groups: readonly GroupDescription[],
  activity: Activity,
): Consumers {
  const uses = brokers.clientUses();
  const disconnected = [...uses.disconnectedMembers];
  return new Consumers({ unixMs: Date.now(), groups, activity, disconnected, hasClient: (id) => uses.hasClient(id) });
}
