/** The handler of each operation on groups. */
import { sinceRules, type OperationHandler } from '../operation-handler.js';
import { commitOffsets, deleteOffsets } from './commit.js';
import { consumerGroupHeartbeat } from './consumer/consumer-heartbeat.js';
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
  reserve_member: sinceRules(11, reserveMember),
  remove_members: sinceRules(11, removeNamedMembers),
  commit_offsets: commitOffsets,
  delete_offsets: sinceRules(5, deleteOffsets),
  delete_group: deleteGroup,
  expire_group_members: expireGroupMembers,
  complete_rebalance: completeRebalance,
  expire_offsets: expireOffsets,
  consumer_group_heartbeat: sinceRules(8, consumerGroupHeartbeat),
  fence_consumers: sinceRules(8, fenceConsumers),
};
