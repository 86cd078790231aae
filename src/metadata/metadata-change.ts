/**
 * The changes of an operation, record by record, for watchers. Only the records themselves are kept, so that events
 * cost nothing until someone reads them. `image-draft.ts` collects them.
 */
import { must, unreachable } from '../base/errors/assert.ts';
import type { GroupSide, PlainGroup } from './groups/group-record.ts';
import { plainGroup } from './groups/group-record.ts';
import type { CommittedOffset } from './groups/offsets.ts';
import type { RecordChange, Replaced, TopicRecord } from './image.ts';
import { listPartitionsOf } from './image.ts';
import type { BrokerInfo, PartitionInfo, TopicInfo } from './model.ts';
import { partitionId } from './model.ts';

export interface RecordEvent<Kind extends string, Kept> {
  readonly kind: Kind;
  /** The id of a broker or group, the name of a topic, or "topic:partition". */
  readonly key: string;
  /** Absent for a new record. */
  readonly before?: Readonly<Kept>;
  /** Absent for a removed record. */
  readonly after?: Readonly<Kept>;
}

/** A consumer group with only its changed offsets, sorted by topic and partition. */
export interface ChangedGroup extends PlainGroup {
  readonly offsets: readonly CommittedOffset[];
}

/**
 * One changed record. The records are the frozen ones of the image, not copies. Only groups are copied, with their
 * offsets.
 */
export type MetadataEvent =
  | RecordEvent<'broker', BrokerInfo>
  | RecordEvent<'topic', TopicInfo>
  | RecordEvent<'partition', PartitionInfo>
  | RecordEvent<'group', ChangedGroup>;

/** The changes of the operation at one log index: at least one record. */
export class MetadataChange {
  readonly index: number;
  readonly records: readonly RecordChange[];

  constructor(index: number, records: readonly RecordChange[]) {
    this.index = index;
    this.records = records;
  }

  /**
   * Builds new events for each caller. A topic comes before partitions created with it, and after those deleted with
   * it, so that no partition is ever without its topic. Otherwise the order is that of the operation.
   */
  get events(): MetadataEvent[] {
    return this.records.flatMap(eventsOf);
  }
}

export function eventsOf(change: RecordChange): MetadataEvent[] {
  switch (change.kind) {
    case 'broker':
      return [eventOf('broker', change, ({ id }) => String(id))];
    case 'topic':
      return [topicEvent(change)];
    case 'partition':
      return [partitionEvent(change)];
    case 'group':
      return [groupEvent(change)];
    case 'topicAndPartitions':
      return eventsOfTopic(change);
    case 'settings':
      return [];
    default:
      return unreachable(change);
  }
}

function eventsOfTopic({ before, after }: Replaced<TopicRecord>): MetadataEvent[] {
  const record = must(after ?? before, 'a side of the change');
  const sides = <Kept>(info: Readonly<Kept>): Replaced<Kept> =>
    after === undefined ? { before: info, after } : { before: undefined, after: info };
  const topic = topicEvent(sides(record.info));
  const partitions = listPartitionsOf(record).map((partition) => partitionEvent(sides(partition)));
  return after === undefined ? [...partitions, topic] : [topic, ...partitions];
}

function topicEvent(change: Replaced<TopicInfo>): MetadataEvent {
  return eventOf('topic', change, ({ name }) => name);
}

export function partitionEvent(change: Replaced<PartitionInfo>): MetadataEvent {
  return eventOf('partition', change, ({ topic, partition }) => partitionId(topic, partition));
}

function groupEvent({ before, after }: Replaced<GroupSide>): MetadataEvent {
  const side = ({ group, offsets }: GroupSide): ChangedGroup =>
    Object.freeze({ ...plainGroup(group), offsets: [...offsets] });
  const sides = { before: before && side(before), after: after && side(after) };
  return eventOf('group', sides, ({ groupId }) => groupId);
}

function eventOf<Kind extends string, Kept extends object>(
  kind: Kind,
  { before, after }: Replaced<Kept>,
  keyOf: (record: Readonly<Kept>) => string,
): RecordEvent<Kind, Kept> {
  if (after === undefined) {
    const gone = must(before, 'a side of the change');
    return { kind, key: keyOf(gone), before: gone };
  }
  return before === undefined ? { kind, key: keyOf(after), after } : { kind, key: keyOf(after), before, after };
}
