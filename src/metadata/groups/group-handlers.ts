/** The handler of each group operation. */
import type { OperationHandler } from '../operation-handler.ts';
import { commitOffsets, deleteOffsets } from './commit.ts';
import { consumerGroupHeartbeat, streamsGroupHeartbeat } from './heartbeat.ts';
import { fenceConsumers } from './consumer/fence-consumers.ts';
import { joinGroup, reserveMember } from './classic/join.ts';
import { completeRebalance, expireGroupMembers, leaveGroup, removeNamedMembers } from './leave.ts';
import type { GroupOperationData } from './operations.ts';
import { deleteGroup, expireOffsets } from './retention.ts';
import { syncGroup } from './classic/sync.ts';

export const GROUP_HANDLERS: Readonly<Record<keyof GroupOperationData, OperationHandler>> = {
  join_group: joinGroup,
  sync_group: syncGroup,
  leave_group: leaveGroup,
  reserve_member: reserveMember,
  remove_members: removeNamedMembers,
  commit_offsets: commitOffsets,
  delete_offsets: deleteOffsets,
  delete_group: deleteGroup,
  expire_group_members: expireGroupMembers,
  complete_rebalance: completeRebalance,
  expire_offsets: expireOffsets,
  consumer_group_heartbeat: consumerGroupHeartbeat,
  streams_group_heartbeat: streamsGroupHeartbeat,
  fence_consumers: fenceConsumers,
};
