/** The handler of each group operation. */
import { sinceRule, type OperationHandler } from '../operation-handler.js';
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
  reserve_member: sinceRule('memberOperations', reserveMember),
  remove_members: sinceRule('memberOperations', removeNamedMembers),
  commit_offsets: commitOffsets,
  delete_offsets: sinceRule('offsetDeletion', deleteOffsets),
  delete_group: deleteGroup,
  expire_group_members: expireGroupMembers,
  complete_rebalance: completeRebalance,
  expire_offsets: expireOffsets,
  consumer_group_heartbeat: sinceRule('consumerProtocol', consumerGroupHeartbeat),
  streams_group_heartbeat: sinceRule('streamsGroups', streamsGroupHeartbeat),
  fence_consumers: sinceRule('consumerProtocol', fenceConsumers),
};
