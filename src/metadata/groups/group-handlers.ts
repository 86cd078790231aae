/** The handler of each group operation. */
import type { OperationHandler } from '../operation-handler.js';
import { commitOffsets, deleteOffsets } from './commit.js';
import { consumerGroupHeartbeat, streamsGroupHeartbeat } from './heartbeat.js';
import { fenceConsumers } from './consumer/fence-consumers.js';
import { joinGroup, reserveMember } from './classic/join.js';
import { completeRebalance, expireGroupMembers, leaveGroup, removeNamedMembers } from './leave.js';
import type { GroupOperationData } from './operations.js';
import { deleteGroup, expireOffsets } from './retention.js';
import { syncGroup } from './classic/sync.js';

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
