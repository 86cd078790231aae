/** Gathers what the metadata and the brokers know about consumers. */
import type { Activity } from '../../broker/clients/activity.js';
import type { GroupDescription } from '../../metadata/groups/queries.js';
import type { GroupApi } from '../../store/group-calls.js';
import type { BrokerSet } from '../hosts/broker-set.js';
import { Consumers } from './consumers.js';
import type { GroupOffsets } from './uncommitted.js';
import { partitionId } from '../../metadata/model.js';

/** Those with members. */
export async function describeGroups(groups: GroupApi): Promise<GroupDescription[]> {
  const listed = (await groups.list()).filter(({ state }) => state !== 'Empty');
  const described = await Promise.all(listed.map(({ groupId }) => groups.describe(groupId)));
  return described.filter((group) => group !== undefined);
}

export async function readOffsets(
  groups: GroupApi,
  wanted: readonly { readonly groupId: string }[],
): Promise<GroupOffsets> {
  const offsetsOf = async ({ groupId }: { readonly groupId: string }) => {
    const offsets = await groups.fetchOffsets(groupId);
    return [groupId, new Map(offsets.map((each) => [partitionId(each.topic, each.partition), each]))] as const;
  };
  return new Map(await Promise.all(wanted.map(offsetsOf)));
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
