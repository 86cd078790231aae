/**
 * Tracks which connections fetch for a group member. A Fetch names no group, and many clients share a default client
 * id. So the coordinator sends each assignment to all brokers, and the first connection with the member's client id
 * that fetches one of those partitions is attributed to the member. Any other connection stays unattributed for as long
 * as it is open.
 */
import type { RequestOf, ResponseOf } from '../../protocol/api.ts';
import type { Request } from '../../protocol/frames.ts';
import { consumerGroupHeartbeat, joinGroup, syncGroup } from '../../protocol/schemas/groups.ts';
import type { fetch } from '../../protocol/schemas/records.ts';
import { bytesToText } from '../../../metadata/groups/bytes-as-text.ts';
import { readAssignment } from '../../../metadata/groups/consumer-data.ts';
import type { TopicRecord } from '../../../metadata/image.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import { setNewest } from '../../../base/collections/recent-map.ts';
import type { PeerAssigned } from '../replication/peer-messages.ts';
import { groupSetting } from '../settings/group-settings.ts';
import type { EffectiveSettings } from '../settings/effective-settings.ts';
import type { BrokerOptions, BrokerShell } from '../shell.ts';

/** The limit on tracked members. Fetches of members beyond it are not shortened. */
const MAX_MEMBERS = 1_000;

export interface MembersBroker {
  readonly options: BrokerOptions;
  readonly shell: BrokerShell;
  readonly image: ViewImage;
  readonly settings: EffectiveSettings;
  readonly runningIds: ReadonlySet<number>;
  findTopicById(topicId: string): TopicRecord | undefined;
}

export interface MemberConnection {
  readonly id: string;
  readonly isClosed: boolean;
}

type Reader = Pick<MemberConnection, 'isClosed'>;

interface Member extends PeerAssigned {
  /** The connection that reads each partition. */
  readonly readers: Map<string, Reader | null>;
}

export class MemberConnections {
  readonly #broker: MembersBroker;
  readonly #members = new Map<string, Member>();
  /** Null: the connection has fetched outside a group. */
  readonly #owners = new WeakMap<Reader, Member | null>();
  /**
   * For the members that this broker coordinates: the lower of session and rebalance timeout, by connection and group.
   */
  readonly #timeouts = new Map<MemberConnection, Map<string, number>>();

  constructor(broker: MembersBroker) {
    this.#broker = broker;
  }

  /** How long this connection's member may go without a request. Undefined if the connection has no member. */
  timeoutOf(connection: Reader): number | undefined {
    return this.#owners.get(connection)?.timeoutMs;
  }

  fetched(connection: Reader, clientId: string | null, { topics }: RequestOf<typeof fetch>): void {
    const known = this.#owners.get(connection);
    if (known === null || topics.length === 0) return;
    const wanted = topics.flatMap(({ topic: name, topicId, partitions }) => {
      const topic = this.#broker.findTopicById(topicId)?.info.name ?? name;
      return partitions.map(({ partition }) => partitionId(topic, partition));
    });
    const owner = known === undefined ? this.#findOwner(clientId, wanted) : (this.#members.get(known.key) ?? known);
    this.#owners.set(connection, owner);
    for (const id of wanted) if (owner?.readers.has(id) === true) owner.readers.set(id, connection);
  }

  #findOwner(clientId: string | null, wanted: readonly string[]): Member | null {
    const isUnread = ({ readers }: Member, id: string): boolean =>
      readers.has(id) && readers.get(id)?.isClosed !== false;
    const fits = (member: Member): boolean =>
      member.clientId === clientId && wanted.every((id) => isUnread(member, id));
    return this.#members.values().find(fits) ?? null;
  }

  /** Call this with each response that has no error. */
  accepted({ api, header, message }: Request, response: object, connection: MemberConnection): void {
    if (connection.isClosed) return;
    if (api.key === joinGroup.key) {
      const { groupId, sessionTimeoutMs, rebalanceTimeoutMs } = message as RequestOf<typeof joinGroup>;
      const timeoutMs = rebalanceTimeoutMs > 0 ? Math.min(sessionTimeoutMs, rebalanceTimeoutMs) : sessionTimeoutMs;
      this.#groupsOf(connection).set(groupId, timeoutMs);
    } else if (api.key === syncGroup.key) {
      const { groupId } = message as RequestOf<typeof syncGroup>;
      this.#announce(connection, groupId, header.clientId, partitionsInSync(response as ResponseOf<typeof syncGroup>));
    } else if (api.key === consumerGroupHeartbeat.key) {
      const { groupId } = message as RequestOf<typeof consumerGroupHeartbeat>;
      const { assignment } = response as ResponseOf<typeof consumerGroupHeartbeat>;
      if (!assignment) return;
      const partitions = assignment.topicPartitions.flatMap(({ topicId, partitions: numbers }) => {
        const topic = this.#broker.findTopicById(topicId)?.info.name ?? '';
        return numbers.map((number) => partitionId(topic, number));
      });
      this.#groupsOf(connection).set(groupId, groupSetting(this.#broker, groupId, 'consumer.session.timeout.ms'));
      this.#announce(connection, groupId, header.clientId, partitions);
    }
  }

  left(connection: MemberConnection, groupId: string): void {
    this.#announce(connection, groupId, null, []);
    this.#timeouts.get(connection)?.delete(groupId);
  }

  closed(connection: MemberConnection): void {
    for (const groupId of this.#timeouts.get(connection)?.keys() ?? []) this.left(connection, groupId);
    this.#timeouts.delete(connection);
  }

  recordAssignment(assigned: PeerAssigned): void {
    const readers = new Map(assigned.partitions.map((id) => [id, null]));
    if (readers.size === 0) this.#members.delete(assigned.key);
    else setNewest(this.#members, assigned.key, { ...assigned, readers }, MAX_MEMBERS);
  }

  #groupsOf(connection: MemberConnection): Map<string, number> {
    return this.#timeouts.getOrInsertComputed(connection, () => new Map<string, number>());
  }

  #announce(
    connection: MemberConnection,
    groupId: string,
    clientId: string | null,
    partitions: readonly string[],
  ): void {
    const { options, runningIds, shell } = this.#broker;
    const timeoutMs = this.#timeouts.get(connection)?.get(groupId);
    if (timeoutMs === undefined) return;
    const assigned = { kind: 'assigned', key: `${connection.id} ${groupId}`, clientId, partitions, timeoutMs } as const;
    this.recordAssignment(assigned);
    for (const id of runningIds) if (id !== options.id) shell.sendToBroker(id, assigned);
  }
}

function partitionsInSync({ assignment = new Uint8Array(0) }: ResponseOf<typeof syncGroup>): string[] {
  const topics = readAssignment(bytesToText(assignment), { ignoresUserData: true }) ?? {};
  return Object.entries(topics).flatMap(([topic, numbers]) => numbers.map((number) => partitionId(topic, number)));
}
