/**
 * The version in which the client sends each request. Kafka 2.8 and all later releases know them, and they identify
 * topics by name.
 */
import type { Api } from '../protocol/api.ts';
import { createTopics, describeConfigs, incrementalAlterConfigs } from '../protocol/schemas/administration.ts';
import { metadata } from '../protocol/schemas/cluster.ts';
import {
  consumerGroupDescribe,
  describeGroups,
  findCoordinator,
  listGroups,
  offsetCommit,
  offsetFetch,
} from '../protocol/schemas/groups.ts';
import { deleteRecords, fetch, initProducerId, listOffsets, produce } from '../protocol/schemas/records.ts';
import { shareGroupDescribe } from '../protocol/schemas/share-groups.ts';
import { alterShareGroupOffsets, describeShareGroupOffsets } from '../protocol/schemas/share-records.ts';
import { streamsGroupDescribe } from '../protocol/schemas/streams-groups.ts';
import { must } from '../../base/errors/assert.ts';

type Named = Pick<Api, 'key' | 'name'>;

const VERSIONS: ReadonlyMap<Named, number> = new Map<Named, number>([
  [produce, 9],
  [fetch, 12],
  [listOffsets, 6],
  [metadata, 10],
  [offsetCommit, 8],
  [offsetFetch, 7],
  [findCoordinator, 3],
  [describeGroups, 5],
  [listGroups, 4],
  [createTopics, 5],
  [initProducerId, 4],
  [describeConfigs, 4],
  [incrementalAlterConfigs, 1],
]);

export function versionOf(api: Named): number {
  // Kafka 2.8 does not know these requests, so callers check that first.
  if (
    api === consumerGroupDescribe ||
    api === streamsGroupDescribe ||
    api === describeShareGroupOffsets ||
    api === alterShareGroupOffsets
  )
    return 0;
  if (api === shareGroupDescribe) return 1;
  // Only the brokers of this process get this request, so other clusters need not know it.
  if (api === deleteRecords) return 2;
  return must(VERSIONS.get(api), 'a version of this API');
}

interface KnownVersions {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/**
 * `known`: a broker's ApiVersions response. Returns a request that the broker does not support, or null if it supports
 * all.
 */
export function findUnknown(known: readonly KnownVersions[]): string | null {
  const ranges = new Map(known.map((range) => [range.apiKey, range]));
  for (const [{ key, name }, version] of VERSIONS) {
    const { minVersion, maxVersion } = ranges.get(key) ?? { minVersion: 0, maxVersion: -1 };
    if (version < minVersion || version > maxVersion) return `${name} in version ${version}`;
  }
  return null;
}
