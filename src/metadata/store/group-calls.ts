/**
 * Consumer groups as applications use them: Kafka's classic protocol, with one method for each request. A call that
 * waits for other members consists of a write and a read, which completes once they have joined. Both have the caller's
 * deadline.
 */
import { ClusterError } from '../../base/errors/errors.ts';
import type {
  GroupDescription,
  GroupHeartbeat,
  GroupListing,
  GroupQueryValue,
  GroupTopic,
  JoinedGroup,
} from '../groups/queries.ts';
import type {
  CommitOffsets,
  ConsumerHeartbeat,
  ConsumerHeartbeatAnswer,
  DeleteOffsets,
  JoinGroup,
  LeaveGroup,
  RefusedOffset,
  StreamsHeartbeat,
  SyncGroup,
} from '../groups/operations.ts';
import type { StreamsHeartbeatAnswer } from '../groups/streams/model.ts';
import type { MetadataCalls, Sequel } from './metadata-calls.ts';
import type { CallOptions, ReadOptions } from '../../consensus/client/options.ts';

export interface GroupApi {
  /**
   * Resolves once all members have joined the generation. The leader receives the list of members and assigns
   * partitions with `sync`. The others call `sync` to receive their assignment. Rejects with `UnknownMember`,
   * `Overloaded`, or `InvalidArgument` for protocols that the other members do not support. `RebalanceInProgress` means
   * that not all members joined before the deadline, or that another rebalance has begun: join again. If the member was
   * already added, the error has `details.memberId`.
   */
  join(request: JoinGroup, o?: CallOptions): Promise<JoinedGroup>;
  /**
   * Resolves once the leader has assigned. If the leader omits `assignments`, the server assigns: with the protocols
   * 'range' and 'uniform' and the metadata `{"topics":["orders"]}`, members receive `{"partitions":{"orders":[0,1]}}`.
   * Rejects with `UnknownMember`, `IllegalGeneration`, or `RebalanceInProgress`, after which you must join again.
   */
  sync(request: SyncGroup, o?: CallOptions): Promise<{ assignment: string }>;
  /**
   * Call it several times within `sessionTimeoutMs`: a member that is silent for that long is removed. Rejects with
   * `UnknownMember`, `IllegalGeneration`, or `RebalanceInProgress`, after which you must join again.
   */
  heartbeat(request: GroupHeartbeat, o?: CallOptions): Promise<void>;
  /**
   * A heartbeat of the consumer protocol (KIP-848), with which a member joins, changes its subscription, reports its
   * partitions, and leaves. Only heartbeats that change the group are written to the log. Rejects with `GroupNotFound`,
   * `UnknownMember`, `StaleMemberEpoch`, `MemberExists` or `Overloaded`.
   */
  consumerHeartbeat(request: ConsumerHeartbeat, o?: CallOptions): Promise<ConsumerHeartbeatAnswer>;
  /** Like `consumerHeartbeat`, for a member of a streams group (KIP-1071), which is assigned tasks. */
  streamsHeartbeat(request: StreamsHeartbeat, o?: CallOptions): Promise<StreamsHeartbeatAnswer>;
  /** Rejects with `UnknownMember`. */
  leave(request: LeaveGroup, o?: CallOptions): Promise<void>;
  /**
   * Works without a member only while the group has none, and creates the group if necessary. Returns the offsets that
   * were refused while the others were committed. If none was committed, rejects with `TopicNotFound` or
   * `PartitionNotFound`. Also rejects with `GroupNotFound`, `UnknownMember`, `IllegalGeneration` or
   * `RebalanceInProgress`.
   */
  commitOffsets(request: CommitOffsets, o?: CallOptions): Promise<RefusedOffset[]>;
  /**
   * Deletes all of the offsets or none. Offsets that do not exist cause no error. Rejects with `GroupNotFound`, or with
   * `GroupNotEmpty` for a topic that members are reading.
   */
  deleteOffsets(request: DeleteOffsets, o?: CallOptions): Promise<void>;
  /** Sorted by topic and partition. Empty for an unknown group. */
  fetchOffsets(groupId: string, o?: ReadOptions): Promise<GroupQueryValue['fetch_offsets']>;
  /**
   * The topics that the group reads: those in which it has a committed offset, or a member with a partition. Sorted by
   * name, and empty for an unknown group.
   */
  listTopics(groupId: string, o?: ReadOptions): Promise<GroupTopic[]>;
  /** Sorted by id. */
  list(o?: ReadOptions): Promise<GroupListing[]>;
  describe(groupId: string, o?: ReadOptions): Promise<GroupDescription | undefined>;
  /** Deletes the group and its offsets. Rejects with `GroupNotFound` or `GroupNotEmpty`. */
  delete(groupId: string, o?: CallOptions): Promise<void>;
}

export class GroupCalls implements GroupApi {
  readonly #calls: MetadataCalls;

  constructor(calls: MetadataCalls) {
    this.#calls = calls;
  }

  join(request: JoinGroup, o?: CallOptions): Promise<JoinedGroup> {
    let replaced: Pick<JoinedGroup, 'formerLeader'> = {};
    const sequel = (
      { groupId }: JoinGroup,
      { memberId, ...rest }: Pick<JoinedGroup, 'memberId' | 'formerLeader'>,
    ): Sequel => {
      replaced = rest;
      const failed = (error: ClusterError): ClusterError => unfinished(error, memberId, rest);
      return { query: { type: 'await_join', groupId, memberId }, failed };
    };
    const joined: Promise<JoinedGroup> = this.#calls.of(request).writeThenRead('join_group', () => request, sequel, o);
    return joined.then((group) => ({ ...group, ...replaced }));
  }

  sync(request: SyncGroup, o?: CallOptions): Promise<{ assignment: string }> {
    const sequel = ({ groupId, memberId, generation }: SyncGroup): Sequel => ({
      query: { type: 'await_sync', groupId, memberId, generation },
      failed: (error) => unfinished(error, memberId),
    });
    return this.#calls.of(request).writeThenRead('sync_group', () => request, sequel, o);
  }

  heartbeat(request: GroupHeartbeat, o?: CallOptions): Promise<void> {
    return this.#calls
      .of(request)
      .read('group_heartbeat', () => request, o)
      .then(() => undefined);
  }

  async consumerHeartbeat(request: ConsumerHeartbeat, o?: CallOptions): Promise<ConsumerHeartbeatAnswer> {
    const known = await this.#calls
      .of(request)
      .read<ConsumerHeartbeatAnswer | null>('consumer_heartbeat', () => request, o);
    return known ?? this.#calls.of(request).write('consumer_group_heartbeat', () => request, o);
  }

  async streamsHeartbeat(request: StreamsHeartbeat, o?: CallOptions): Promise<StreamsHeartbeatAnswer> {
    const known = await this.#calls
      .of(request)
      .read<StreamsHeartbeatAnswer | null>('streams_heartbeat', () => request, o);
    return known ?? this.#calls.of(request).write('streams_group_heartbeat', () => request, o);
  }

  leave(request: LeaveGroup, o?: CallOptions): Promise<void> {
    return this.#calls.of(request).write('leave_group', () => request, o, 'noValue');
  }

  commitOffsets(request: CommitOffsets, o?: CallOptions): Promise<RefusedOffset[]> {
    return this.#calls.of(request).write('commit_offsets', () => request, o, 'listOrEmpty');
  }

  deleteOffsets(request: DeleteOffsets, o?: CallOptions): Promise<void> {
    return this.#calls.of(request).write('delete_offsets', () => request, o, 'noValue');
  }

  fetchOffsets(groupId: string, o?: ReadOptions): Promise<GroupQueryValue['fetch_offsets']> {
    return this.#calls.of(groupId).read('fetch_offsets', () => ({ groupId }), o);
  }

  listTopics(groupId: string, o?: ReadOptions): Promise<GroupTopic[]> {
    return this.#calls.of(groupId).read('list_group_topics', () => ({ groupId }), o);
  }

  list(o?: ReadOptions): Promise<GroupListing[]> {
    return this.#calls.of().read('list_groups', () => ({}), o);
  }

  describe(groupId: string, o?: ReadOptions): Promise<GroupDescription | undefined> {
    return this.#calls.of(groupId).read('describe_group', () => ({ groupId }), o);
  }

  delete(groupId: string, o?: CallOptions): Promise<void> {
    return this.#calls.of(groupId).write('delete_group', () => ({ groupId }), o, 'noValue');
  }
}

/**
 * The member was added to the group, but the call ended too early. Joining again with this member id continues from
 * there.
 */
function unfinished({ code, message, details }: ClusterError, memberId: string, more = {}): ClusterError {
  const isLate = (code === 'Timeout' || code === 'NoLeader') && details['permanent'] !== true;
  return isLate
    ? new ClusterError('RebalanceInProgress', 'Timed out waiting for the rebalance to complete.', {
        memberId,
        cause: code,
      })
    : new ClusterError(code, message, { ...details, ...more, memberId });
}
