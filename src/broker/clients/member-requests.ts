/** How each connection stands with its groups. The metadata know the members, but not whether their clients agree. */
import { ErrorCode } from '../../kafka/protocol/error-codes.js';
import type { Request } from '../../kafka/protocol/frames.js';
import { setNewest } from '../../collections/recent-map.js';
import type { Broker } from '../broker.js';
import type { Membership } from './activity.js';
import type { Connection, ConnectionObserver } from '../connection/observer.js';

/** The APIs by which a client joins a group and stays in it. */
export const MEMBER_APIS: ReadonlySet<string> = new Set([
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat',
]);
const MAX_GROUPS_PER_CONNECTION = 1_000;

/** The host keeps it, since the member stays in its group beyond the life of this broker. */
export interface Disconnection {
  readonly kind: 'disconnection';
  readonly membership: Membership;
}

interface MemberRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch?: number;
}

interface MemberResponse {
  readonly errorCode?: number;
  readonly memberId?: string | null;
}

export class MemberRequests implements ConnectionObserver {
  readonly #broker: Broker;
  /** By connection and group. */
  readonly #open = new Map<object, Map<string, Membership>>();
  readonly #post: (notice: Disconnection) => void;

  constructor(broker: Broker, post: (notice: Disconnection) => void) {
    this.#broker = broker;
    this.#post = post;
  }

  opened(connection: Connection): void {
    this.#open.set(connection, new Map());
  }

  received(request: Request, connection: Connection): void {
    if (request.api.name === 'JoinGroup') this.#note(connection, request, 'joining', null);
  }

  responded(request: Request, response: object, connection: Connection): void {
    const { name } = request.api;
    if (name !== 'LeaveGroup' && !MEMBER_APIS.has(name)) return;
    const { groupId, memberEpoch = 0 } = request.message as MemberRequest;
    const { errorCode = ErrorCode.NONE, memberId = null } = response as MemberResponse;
    if (name === 'LeaveGroup' || memberEpoch < 0) this.#open.get(connection)?.delete(groupId);
    else if (name === 'JoinGroup') this.#note(connection, request, 'joining', memberId);
    else this.#note(connection, request, errorCode === ErrorCode.NONE ? 'accepted' : 'refused', memberId);
  }

  /** The client will come back on another connection. */
  refused(connection: Connection): void {
    this.#open.delete(connection);
  }

  closed(connection: Connection): void {
    const at = this.#broker.shell.unixMs();
    for (const known of this.#open.get(connection)?.values() ?? []) {
      // After a refusal a client may close the connection only to look for the coordinator.
      if (this.#stateOf(known) !== 'accepted') continue;
      this.#post({ kind: 'disconnection', membership: { ...known, state: 'disconnected', at } });
    }
    this.#open.delete(connection);
  }

  describe(): Membership[] {
    const open = [...this.#open.values()].flatMap((groups) => [...groups.values()]);
    return open.map((known) => ({ ...known, state: this.#stateOf(known) }));
  }

  #stateOf({ groupId, state }: Membership): Membership['state'] {
    const { coordinators, options } = this.#broker;
    const id = coordinators.find('group', groupId)?.id ?? options.id;
    const refuses = id !== options.id && (options.strict || id === coordinators.chosenId('group', groupId));
    return state === 'accepted' && refuses ? 'misplaced' : state;
  }

  #note(connection: object, { header, message }: Request, state: Membership['state'], givenId: string | null): void {
    const groups = this.#open.get(connection);
    if (groups === undefined) return;
    const { groupId, memberId } = message as MemberRequest;
    const at = this.#broker.shell.unixMs();
    const known = { groupId, memberId: givenId || memberId, clientId: header.clientId ?? '', state, at };
    setNewest(groups, groupId, known, MAX_GROUPS_PER_CONNECTION);
  }
}
