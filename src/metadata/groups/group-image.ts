/**
 * Reads and changes the groups of an image, or of a batch on top of one. Functions that change a group also record the
 * change.
 */
import { has } from '../../versions/rules.js';
import type { ImageDraft, ReadableImage } from '../image.js';
import { groupBucket, isDraft } from '../image.js';
import { compareCodeUnits } from '../code-units.js';
import { isBytes } from './bytes-as-text.js';
import { GroupRecord, hasEpochs, type Group } from './group-record.js';
import { NO_OFFSETS } from './offsets.js';
import { subscribedTopics } from './classic/server-assignment.js';

export function findGroup(image: ReadableImage, groupId: string): GroupRecord | undefined {
  if (!isDraft(image)) return image.groups[groupBucket(groupId)]?.get(groupId);
  const changed = image.changedGroups.get(groupId);
  return changed === undefined ? findGroup(image.base, groupId) : (changed ?? undefined);
}

export function putGroup(draft: ImageDraft, record: GroupRecord): void {
  const { groupId } = record.group;
  draft.changes.push({ kind: 'group', before: findGroup(draft, groupId), after: record });
  draft.changedGroups.set(groupId, record);
}

/**
 * Stores a group whose members have changed. As in Kafka, clients lose their last assignments if a generation ends
 * before its leader has assigned. The server's own assignors still need theirs.
 */
export function putMembers(draft: ImageDraft, group: Group): void {
  const { group: before, offsets = NO_OFFSETS } = findGroup(draft, group.groupId) ?? {};
  const isAbandoned =
    before?.state === 'CompletingRebalance' && group.type === 'classic' && group.members !== before.members;
  const members =
    has(draft.rules, 'dropAbandonedAssignments') && isAbandoned
      ? group.members.map((member) => (isBytes(member.assignment) ? { ...member, assignment: '' } : member))
      : group.members;
  const next = members === group.members ? group : Object.freeze({ ...group, members });
  putGroup(draft, new GroupRecord(withGenerationTopics(next, before, draft.rules), offsets));
}

function withGenerationTopics(group: Group, before: Group | undefined, rules: number): Group {
  const { generationTopics: known, ...rest } = group;
  if (before?.generation !== group.generation || hasEpochs(group))
    return known === undefined ? group : Object.freeze(rest);
  const [first] = hasEpochs(before) ? [] : before.members;
  const topics = known === undefined && first?.client !== undefined ? subscribedTopics(before, rules) : null;
  return topics === null ? group : Object.freeze({ ...rest, generationTopics: Object.freeze([...topics]) });
}

export function removeGroup(draft: ImageDraft, record: GroupRecord): void {
  draft.changes.push({ kind: 'group', before: record, after: undefined });
  draft.changedGroups.set(record.group.groupId, null);
}

/** Sorted by id, in code-unit order. `isWanted` spares the others the sort. */
export function listGroups(
  image: ReadableImage,
  isWanted: (record: GroupRecord) => boolean = () => true,
): GroupRecord[] {
  const records: GroupRecord[] = [];
  if (isDraft(image)) {
    const { base, changedGroups } = image;
    records.push(...listGroups(base, isWanted).filter(({ group }) => !changedGroups.has(group.groupId)));
    for (const record of changedGroups.values()) if (record !== null && isWanted(record)) records.push(record);
  } else {
    for (const bucket of image.groups) for (const record of bucket.values()) if (isWanted(record)) records.push(record);
  }
  return records.sort((a, b) => compareCodeUnits(a.group.groupId, b.group.groupId));
}
