/**
 * The share sessions of one broker. Each belongs to a member and its connection, and has the partitions that it reads.
 */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import type { ShareHost } from './host.ts';
import type { SharePartitions } from './share-partitions.ts';

export const OPENING_EPOCH = 0;
export const CLOSING_EPOCH = -1;
const MAX_EPOCH = 2 ** 31 - 1;
/** The limit on partitions, the same as for fetch sessions. */
const MAX_PARTITIONS = 100_000;

export interface ShareMember {
  readonly groupId: string;
  readonly memberId: string;
}

export interface SharedPartition {
  readonly topicId: string;
  readonly partitionIndex: number;
  /** Whether this session has claimed the partition, which revalidates its state. */
  isClaimed?: boolean;
}

export class ShareSession implements ShareMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly connection: object | undefined;
  readonly #partitions = new Map<string, SharedPartition>();
  /** The expected epoch of the next request. */
  epoch = 1;
  isOpen = true;

  constructor({ groupId, memberId }: ShareMember, connection: object | undefined) {
    this.groupId = groupId;
    this.memberId = memberId;
    this.connection = connection;
  }

  /** The session's partitions, rotated for each request so that none starves. */
  get partitions(): SharedPartition[] {
    const all = [...this.#partitions.values()];
    const turn = (this.epoch - 1) % Math.max(1, all.length);
    return [...all.slice(turn), ...all.slice(0, turn)];
  }

  update(added: readonly SharedPartition[], forgotten: readonly SharedPartition[]): void {
    for (const { topicId, partitionIndex } of added) {
      const id = `${topicId}:${partitionIndex}`;
      if (!this.#partitions.has(id) && this.#partitions.size < MAX_PARTITIONS)
        this.#partitions.set(id, { topicId, partitionIndex });
    }
    for (const { topicId, partitionIndex } of forgotten) this.#partitions.delete(`${topicId}:${partitionIndex}`);
  }
}

export class ShareSessions {
  readonly #host: ShareHost;
  readonly #partitions: SharePartitions;
  readonly #sessions = new Map<string, ShareSession>();

  constructor(host: ShareHost, partitions: SharePartitions) {
    this.#host = host;
    this.#partitions = partitions;
  }

  /** As in Kafka, a new session replaces the member's previous one, whose locks remain. */
  open(member: ShareMember, connection: object | undefined): ShareSession | ErrorNumber {
    const known = this.find(member);
    if (known !== undefined) known.isOpen = false;
    else if (this.#sessions.size >= this.#host.settings.number('group.share.max.share.sessions'))
      return ErrorCode.SHARE_SESSION_LIMIT_REACHED;
    const session = new ShareSession(member, connection);
    this.#sessions.set(keyOf(member), session);
    return session;
  }

  find(member: ShareMember): ShareSession | undefined {
    return this.#sessions.get(keyOf(member));
  }

  resume(member: ShareMember, epoch: number): ShareSession | ErrorNumber {
    const session = this.find(member);
    if (epoch === OPENING_EPOCH) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    if (session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND;
    if (epoch === CLOSING_EPOCH) return session;
    if (epoch !== session.epoch) return ErrorCode.INVALID_SHARE_SESSION_EPOCH;
    session.epoch = (epoch % MAX_EPOCH) + 1;
    return session;
  }

  /** Releases the member's messages. */
  close(session: ShareSession): void {
    if (!session.isOpen) return;
    session.isOpen = false;
    this.#sessions.delete(keyOf(session));
    this.#partitions.releaseAll(session.groupId, session.memberId);
  }

  /** Closes the connection's sessions. Returns whether there were any. */
  closeAllOf(connection: object): boolean {
    const own = [...this.#sessions.values()].filter((session) => session.connection === connection);
    for (const session of own) this.close(session);
    return own.length > 0;
  }
}

function keyOf({ groupId, memberId }: ShareMember): string {
  return `${memberId.length} ${memberId}${groupId}`;
}
