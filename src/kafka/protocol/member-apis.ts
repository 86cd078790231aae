/** The APIs by which a client joins a group and stays in it. Others only read a group, or commit for it. */

/** In these protocols the server assigns, and a member acknowledges its partitions in a later heartbeat. */
export const EPOCH_HEARTBEATS: readonly string[] = ['ConsumerGroupHeartbeat', 'StreamsGroupHeartbeat'];

/** A client that sends one of these is a member, or wants to be. */
export const JOINING_APIS: ReadonlySet<string> = new Set([
  'JoinGroup',
  'Heartbeat',
  'ShareGroupHeartbeat',
  ...EPOCH_HEARTBEATS,
]);

export const MEMBER_APIS: ReadonlySet<string> = new Set([...JOINING_APIS, 'SyncGroup']);
