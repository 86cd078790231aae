/**
 * Chooses the leader of a partition by the rules of Kafka's controller (`PartitionChangeBuilder`). Pure choice:
 * `change-and-elect.ts` updates the partition, and the operations decide when to elect.
 */
import { brokerStates, type BrokerStates } from '../broker-states.ts';
import { compareCodeUnits } from '../code-units.ts';
import { eachTopicRecord, type ReadableImage, type TopicRecord } from '../image.ts';
import type { PartitionInfo, TopicConfig } from '../model.ts';
import type { ElectionKind } from '../operations.ts';
import { clusterSetting } from '../settings/cluster-settings.ts';

/**
 * 'preferred': the first replica, if it is eligible. 'online': an eligible leader stays. 'unclean': like 'online', but
 * a replica that lacks data is better than no leader.
 */
export type Election = 'preferred' | 'online' | 'unclean';

export interface Elected {
  /** 0: no replica can lead. */
  readonly leader: number;
  /** The leader was not in sync. The data that it lacks is lost, and it is the only replica in sync now. */
  readonly unclean: boolean;
}

type Electorate = Pick<PartitionInfo, 'leader'> & {
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
};

/** Replicas that are in sync and active are eligible. The first one in the list wins. */
export function electLeader(election: Election, electorate: Electorate, brokers: BrokerStates): Elected {
  const { isActive, logsSince } = brokers;
  const { leader, replicas, isr } = electorate;
  const isEligible = (id: number): boolean => isr.includes(id) && isActive(id);
  const preferred = replicas[0] ?? 0;
  if (election === 'preferred' && isEligible(preferred)) return { leader: preferred, unclean: false };
  if (isEligible(leader)) return { leader, unclean: false };
  const inSync = replicas.find(isEligible);
  if (inSync !== undefined) return { leader: inSync, unclean: false };
  const online = election === 'unclean' ? replicas.filter(isActive) : [];
  // A replica that has lost its log comes last, since the others may be only slightly behind.
  online.sort((a, b) => logsSince(a) - logsSince(b));
  return { leader: online[0] ?? 0, unclean: online.length > 0 };
}

/** The default election type for the partitions of a topic with this config. */
export function electionOf({ extra }: TopicConfig, image: ReadableImage): Election {
  const own = extra['unclean.leader.election.enable']?.toLowerCase();
  const isUnclean = own === undefined ? clusterSetting(image, 'unclean.leader.election.enable') : own === 'true';
  return isUnclean ? 'unclean' : 'online';
}

/**
 * The partitions that an election would give another leader, sorted by topic and number, at most `limit`. It searches
 * the whole image, which takes a millisecond or two for 100,000 partitions, so that no separate set must be maintained.
 */
export function findElections(image: ReadableImage, kind: ElectionKind, limit: number): PartitionInfo[] {
  const brokers = brokerStates(image);
  const byTopic: (readonly [name: string, partitions: PartitionInfo[]])[] = [];
  for (const record of eachTopicRecord(image)) {
    const found = electionsOfTopic(record, kind, electionFor(kind, record.info.config, image), brokers);
    if (found.length > 0) byTopic.push([record.info.name, found]);
  }
  byTopic.sort(([a], [b]) => compareCodeUnits(a, b));
  return byTopic.flatMap(([, partitions]) => partitions).slice(0, limit);
}

/** Whether such an election is due. As in Kafka, only 'preferred' replaces a working leader. */
export function needsElection(kind: ElectionKind, { leader, replicas }: PartitionInfo): boolean {
  return kind === 'preferred' ? leader !== replicas[0] : leader === 0;
}

export function electionFor(kind: ElectionKind, config: TopicConfig, image: ReadableImage): Election {
  return kind === 'online' ? electionOf(config, image) : kind;
}

function electionsOfTopic(
  { chunks }: TopicRecord,
  kind: ElectionKind,
  election: Election,
  brokers: BrokerStates,
): PartitionInfo[] {
  const found: PartitionInfo[] = [];
  for (const chunk of chunks) {
    for (const partition of chunk) {
      if (partition === null || !needsElection(kind, partition)) continue;
      const { leader } = electLeader(election, partition, brokers);
      if (leader !== partition.leader) found.push(partition);
    }
  }
  return found;
}
