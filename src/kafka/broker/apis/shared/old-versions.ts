/**
 * The versions that Kafka 4 has removed (KIP-896). Older clients still send them, so only strict brokers refuse them.
 */
import type { Api } from '../../../protocol/api.ts';
import type { Release } from '../../../protocol/releases.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import type { RequestContext } from './handler.ts';

const OLDEST_IN_KAFKA: Readonly<Partial<Record<string, number>>> = {
  Produce: 3,
  Fetch: 4,
  ListOffsets: 1,
  OffsetCommit: 2,
  OffsetFetch: 1,
  CreateTopics: 2,
  DeleteTopics: 1,
  OffsetForLeaderEpoch: 2,
  WriteTxnMarkers: 1,
  DescribeAcls: 1,
  CreateAcls: 1,
  DeleteAcls: 1,
  DescribeConfigs: 1,
  AlterReplicaLogDirs: 1,
  DescribeLogDirs: 1,
  CreateDelegationToken: 1,
  RenewDelegationToken: 1,
  ExpireDelegationToken: 1,
  DescribeDelegationToken: 1,
};

/** The oldest version of the API that a Kafka release supports. `release` defaults to the newest. */
export function oldestInKafka({ name, oldest }: Api, release?: Release): number {
  return release?.isBefore('4.0') === true ? oldest : (OLDEST_IN_KAFKA[name] ?? oldest);
}

/**
 * The oldest version that Kafka advertises. It lists Produce from version 0, since librdkafka would otherwise not
 * compress.
 */
export function oldestListedByKafka(api: Api, release: Release): number {
  return api.name === 'Produce' ? 0 : oldestInKafka(api, release);
}

/**
 * Version 0 of OffsetCommit and OffsetFetch means offsets in ZooKeeper. Some releases list it, but have no ZooKeeper.
 */
export function refusesOffsetsInZooKeeper(context: RequestContext): boolean {
  const { release } = context.broker.settings;
  if (context.header.version > 0 || !release.has('kraft') || !release.isBefore('4.0')) return false;
  const describe = (): string => 'used offsets in ZooKeeper; Apache Kafka responds with UNSUPPORTED_VERSION';
  return refusesLikeKafka(context, 'old-version', describe);
}
