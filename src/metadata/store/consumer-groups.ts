/** Consumer groups with their lag: the committed offsets, compared with the ends of the partitions. */
import { invalid } from '../../base/errors/errors.ts';
import { compareCodeUnits } from '../code-units.ts';
import type { CommittedOffset } from '../groups/offsets.ts';
import type { GroupDescription, GroupListing, GroupQueryValue } from '../groups/queries.ts';
import { readersOf } from '../groups/readers.ts';
import { partitionId } from '../model.ts';
import type { GroupApi } from './group-calls.ts';
import { readOptions, type ReadOptions } from '../../consensus/client/options.ts';

export interface ConsumerGroup extends GroupListing {
  /** The number of members. */
  members: number;
  /**
   * The sum over all partitions with a committed offset. Null if one of them is unknown, and before the first commit.
   */
  lag: number | null;
  /**
   * The messages in its partitions without a committed offset. They are not lag, since `auto.offset.reset` decides
   * whether the group will read them. Null if one of these partitions has no running leader.
   */
  waiting: number | null;
  /** Partitions with a committed offset, sorted by topic and number. */
  offsets: GroupOffset[];
  /**
   * All partitions of the topics that the group reads, including those without a committed offset. Sorted by topic and
   * number.
   */
  partitions: GroupPartition[];
}

export interface GroupOffset extends Omit<CommittedOffset, 'committedAt'> {
  /** The end of the messages that consumers can read. Null: no running broker leads the partition. */
  endOffset: number | null;
  /** Messages that the group has not read yet. */
  lag: number | null;
  /**
   * The id of the member that reads the partition, or of one of them in a share group. Absent if no member is known to
   * read it.
   */
  member?: string;
}

export interface GroupPartition extends Omit<GroupOffset, 'offset' | 'lag'> {
  /** Null if the group has no committed offset. `metadata` is then empty. */
  offset: number | null;
  /** Messages after the committed offset. Without one, these are all messages of the partition. */
  unread: number | null;
}

export interface GroupOptions extends ReadOptions {
  /** Default: all groups. Unknown ids are ignored. */
  groupIds?: readonly string[];
}

/**
 * Returns one offset for each partition, in the same order: the log start offset for the side `start`, and otherwise
 * the end of the committed messages.
 */
export type FindEnds = (
  partitions: readonly (TopicPartition & { readonly side?: 'start' })[],
) => Promise<readonly (number | null)[]>;

type Offset = GroupQueryValue['fetch_offsets'][number];
type TopicPartition = Pick<Offset, 'topic' | 'partition'>;

/** The most groups that are read concurrently. Each takes three reads, and the store limits pending reads. */
const GROUPS_AT_ONCE = 1_000;

export async function consumerGroups(
  groups: ReadableGroups,
  findEnds: FindEnds,
  given?: GroupOptions,
): Promise<ConsumerGroup[]> {
  const { groupIds, ...options }: GroupOptions = readOptions(given, ['groupIds']);
  if (groupIds !== undefined && !isListOfTexts(groupIds)) throw invalid('groupIds must be an array of strings.');
  const wanted = groupIds ?? (await groups.list(options)).map(({ groupId }) => groupId);
  const found: FoundGroup[] = [];
  for (let from = 0; from < wanted.length; from += GROUPS_AT_ONCE) {
    const ids = wanted.slice(from, from + GROUPS_AT_ONCE);
    found.push(...(await Promise.all(ids.map((id) => findGroup(groups, id, options)))).flat());
  }
  // The offsets are read first, so that the ends cannot lie before them.
  const ends = await endsFor(found, findEnds);
  return found.map((each) => withLag(each, ends));
}

type ReadableGroups = Pick<GroupApi, 'list' | 'describe' | 'fetchOffsets' | 'listTopics'>;

interface FoundGroup {
  readonly group: GroupDescription;
  readonly committed: readonly Offset[];
  /** The partitions of the group's topics that have no committed offset. */
  readonly uncommitted: readonly TopicPartition[];
}

/** Empty for an unknown group. */
async function findGroup(groups: ReadableGroups, id: string, options: ReadOptions): Promise<FoundGroup[]> {
  const [group, committed, topics] = await Promise.all([
    groups.describe(id, options),
    groups.fetchOffsets(id, options),
    groups.listTopics(id, options),
  ]);
  if (group === undefined) return [];
  const known = new Set(committed.map(idOf));
  const topicPartitions = topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition })),
  );
  return [
    { group, committed, uncommitted: topicPartitions.filter((topicPartition) => !known.has(idOf(topicPartition))) },
  ];
}

function idOf({ topic, partition }: TopicPartition): string {
  return partitionId(topic, partition);
}

function isListOfTexts(value: unknown): boolean {
  return Array.isArray(value) && value.every((each) => typeof each === 'string');
}

/** By partition. `starts` has only partitions in which a group has no committed offset, and those of share groups. */
interface Ends {
  readonly ends: ReadonlyMap<string, number | null>;
  readonly starts: ReadonlyMap<string, number | null>;
}

async function endsFor(found: readonly FoundGroup[], findEnds: FindEnds): Promise<Ends> {
  const unread = new Map(
    found.flatMap(({ group, committed, uncommitted }) =>
      [...uncommitted, ...(group.type === 'share' ? committed : [])].map(
        (topicPartition) => [idOf(topicPartition), topicPartition] as const,
      ),
    ),
  );
  const read = found.flatMap(({ committed }) =>
    committed.map((topicPartition) => [idOf(topicPartition), topicPartition] as const),
  );
  const all = new Map([...read, ...unread]);
  const starts = Array.from(unread.values(), ({ topic, partition }) => ({ topic, partition, side: 'start' }) as const);
  // A committed offset also has a leader epoch, for which a later leader would not respond.
  const ends = Array.from(all.values(), ({ topic, partition }) => ({ topic, partition }));
  const results = await findEnds([...ends, ...starts]);
  const byId = (ids: Iterable<string>, from: number): Ends['ends'] =>
    new Map(Array.from(ids, (id, at) => [id, results[from + at] ?? null]));
  return { ends: byId(all.keys(), 0), starts: byId(unread.keys(), all.size) };
}

function withLag({ group, committed, uncommitted }: FoundGroup, { ends, starts }: Ends): ConsumerGroup {
  const readers = readersOf(group);
  const compare = (
    topicPartition: TopicPartition,
    from: number | null,
  ): Pick<GroupOffset, 'endOffset' | 'lag' | 'member'> => {
    const endOffset = ends.get(idOf(topicPartition)) ?? null;
    const member = readers.get(idOf(topicPartition));
    const lag = endOffset === null || from === null || from < 0 ? null : Math.max(0, endOffset - from);
    return { endOffset, lag, ...(member === undefined ? {} : { member }) };
  };
  // A share group skips deleted messages at once, but its leader stores that only later.
  const floorOf = (each: TopicPartition): number => (group.type === 'share' ? (starts.get(idOf(each)) ?? -1) : -1);
  const offsets = committed.map(({ finished = 0, ...each }) => ({
    ...each,
    ...compare(each, each.offset < 0 ? each.offset : Math.max(each.offset + finished, floorOf(each))),
  }));
  const others = uncommitted.map((topicPartition) => {
    return {
      ...topicPartition,
      offset: null,
      metadata: '',
      ...compare(topicPartition, starts.get(idOf(topicPartition)) ?? null),
    };
  });
  const partitions = [...offsets, ...others]
    .map(({ lag: unread, ...each }): GroupPartition => ({ ...each, unread }))
    .sort((one, other) => compareCodeUnits(one.topic, other.topic) || one.partition - other.partition);
  const { groupId, state, protocolType, type, members } = group;
  const listed = { groupId, state, protocolType, ...(type === undefined ? {} : { type }) };
  const lag = offsets.length === 0 ? null : sumOf(offsets);
  return { ...listed, members: members.length, lag, waiting: sumOf(others), offsets, partitions };
}

function sumOf(offsets: readonly Pick<GroupOffset, 'lag'>[]): number | null {
  return offsets.reduce<number | null>((sum, { lag }) => (sum === null || lag === null ? null : sum + lag), 0);
}
