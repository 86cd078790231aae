/** The whole image as plain data: the result of the `metadata` query, and the groups with their offsets. */
import { toClusterMetadata } from './queries/answer-query.ts';
import { listGroups } from './groups/group-image.ts';
import { plainGroup, type PlainGroup } from './groups/group-record.ts';
import type { CommittedOffset } from './groups/offsets.ts';
import { listOffsets } from './groups/offsets.ts';
import type { Image } from './image.ts';
import type { ClusterMetadata } from './model.ts';

export interface MetadataDump extends ClusterMetadata {
  /** Keyed by id. Absent if there are no groups. */
  groups?: Record<string, DumpedGroup>;
}

/** The offsets are sorted by topic and partition. */
export type DumpedGroup = PlainGroup & { readonly offsets: readonly CommittedOffset[] };

export function dumpImage(image: Image): MetadataDump {
  const metadata = toClusterMetadata(image);
  const groups = listGroups(image).map(({ group, offsets }) => {
    return [group.groupId, { ...plainGroup(group), offsets: listOffsets(offsets) }] as const;
  });
  return groups.length === 0 ? metadata : { ...metadata, groups: Object.fromEntries(groups) };
}
