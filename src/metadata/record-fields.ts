/** Every field of a broker, a topic and a partition. The compiler demands a row for each. */
import type { BrokerInfo, PartitionInfo, TopicInfo } from './model.ts';

/**
 * `defining`: an object with all of these fields is a whole record. `computed`: reads show a later value than the log
 * has, so no condition may name it. A condition may name all others, and its errors list them in this order. So a
 * further such field changes logged results, and needs a rule.
 */
type Role = 'defining' | 'other' | 'computed';
type RecordFields<Info> = Readonly<Record<keyof Info, Role>>;

export const BROKER_FIELDS: RecordFields<BrokerInfo> = {
  id: 'defining',
  addr: 'defining',
  status: 'defining',
  resources: 'defining',
  rack: 'defining',
  registeredAt: 'defining',
  incarnationId: 'other',
  brokerEpoch: 'defining',
  supervised: 'other',
  logs: 'other',
  lastHeartbeat: 'computed',
};

export const TOPIC_FIELDS: RecordFields<TopicInfo> = {
  name: 'defining',
  id: 'other',
  numPartitions: 'defining',
  replicationFactor: 'defining',
  config: 'defining',
  createdAt: 'defining',
  modifiedAt: 'defining',
};

/** A row of `browse` has the defining fields too. */
export const PARTITION_FIELDS: RecordFields<PartitionInfo> = {
  topic: 'defining',
  partition: 'defining',
  leader: 'defining',
  replicas: 'defining',
  isr: 'defining',
  offlineReplicas: 'other',
  leaderEpoch: 'defining',
  partitionEpoch: 'other',
  addingReplicas: 'other',
  removingReplicas: 'other',
  createdAt: 'other',
  modifiedAt: 'other',
};

export function fieldsWith(fields: Readonly<Record<string, Role>>, ...roles: Role[]): string[] {
  return Object.entries(fields).flatMap(([name, role]) => (roles.includes(role) ? name : []));
}
