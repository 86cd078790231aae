/**
 * Tracks the topics, groups and transactional ids that connected clients use, so that `cluster.clear()` can keep them.
 * The Kafka protocol has no client identity, and many clients share a default id. So each use belongs to a connection,
 * and ends when the client closes it.
 */
import type { Disconnection, UseKind, UseNotice } from '../../../kafka/broker/clients/client-notices.ts';
import type { Activity, Membership } from '../../../kafka/broker/clients/activity.ts';
import { setNewest } from '../../../base/collections/recent-map.ts';

export type Uses = Readonly<Record<UseKind, Set<string>>>;

interface OpenConnection {
  readonly broker: number;
  readonly clientId: string;
  readonly uses: Uses;
  /**
   * Groups that this connection has not used since a reset. kafkajs may leave a coordinator connection open
   * indefinitely.
   */
  formerGroups: Set<string>;
}

/** The uses of connections that closed while their client kept running: a broker cut them, or they were idle. */
interface Dormant {
  readonly uses: Uses;
  /** The client had no connection at the last clear. */
  wasAbsent: boolean;
  /** What has happened since the connection ended. */
  hasOutlived: 'nothing' | 'clear' | 'reset';
}

const KINDS: readonly UseKind[] = ['topic', 'output', 'group', 'membership', 'transactionalId'];
const MAX_DORMANT_CLIENTS = 1_000;
const MAX_DISCONNECTED_MEMBERS = 1_000;

export class ClientUses {
  readonly #open = new Map<string, OpenConnection>();
  /** The number of open connections of each client id. */
  readonly #counts = new Map<string, number>();
  readonly #dormant = new Map<string, Dormant>();
  /**
   * The transactional ids of dormant connections. An idle producer reconnects only when it has work, possibly many
   * tests later.
   */
  readonly #transactionalIds = new Map<string, true>();
  /** By member id. */
  readonly #disconnected = new Map<string, Membership>();
  /** By broker id, in Unix ms. */
  readonly #brokerStops = new Map<number, number>();

  /**
   * The members whose client has closed its connection without leaving the group. It forgets those that `activity`
   * shows to have come back, so that they do not count as gone when they lose their next connection.
   */
  disconnectedMembers({ connections }: Activity): Membership[] {
    for (const { memberId, state, at } of connections.flatMap(({ memberships }) => memberships)) {
      const known = this.#disconnected.get(memberId);
      if (known?.state === 'disconnected' && state === 'accepted' && at > known.at) this.#disconnected.delete(memberId);
    }
    return [...this.#disconnected.values()];
  }

  /** From now on, nothing waits for these disconnected members to reconnect. */
  stopExpecting(isGone: (member: Membership) => boolean = () => true): void {
    for (const [memberId, member] of this.#disconnected)
      if (member.mayReconnect === true && isGone(member))
        this.#disconnected.set(memberId, { ...member, mayReconnect: false });
  }

  update(notice: UseNotice | Disconnection): void {
    if (notice.kind === 'disconnection') {
      setNewest(this.#disconnected, notice.membership.memberId, notice.membership, MAX_DISCONNECTED_MEMBERS);
      return;
    }
    if (notice.kind === 'connected') {
      const { broker, clientId } = notice;
      this.#open.set(notice.connection, { broker, clientId, uses: noUses(), formerGroups: new Set() });
      this.#counts.set(clientId, (this.#counts.get(clientId) ?? 0) + 1);
      return;
    }
    const connection = this.#open.get(notice.connection);
    if (connection === undefined) return;
    if (notice.kind === 'closed') this.#close(notice.connection, connection, notice.by);
    else if (notice.kind === 'groupsReset') connection.formerGroups = new Set(connection.uses.group);
    else if (notice.kind === 'leftGroup')
      this.stopExpecting(({ groupId, clientId }) => groupId === notice.groupId && clientId === connection.clientId);
    else {
      connection.uses[notice.what].add(notice.name);
      if (notice.what === 'group') connection.formerGroups.delete(notice.name);
      this.#dormant.get(connection.clientId)?.uses[notice.what].delete(notice.name);
      if (notice.what === 'transactionalId') this.#transactionalIds.delete(notice.name);
    }
  }

  loseBroker(id: number, unixMs: number): void {
    this.#brokerStops.set(id, unixMs);
    for (const [key, connection] of this.#open) if (connection.broker === id) this.#close(key, connection, 'broker');
  }

  /** When this broker last stopped, in Unix ms. -Infinity if it has not stopped since the last reset. */
  lastStopOf(brokerId: number): number {
    return this.#brokerStops.get(brokerId) ?? -Infinity;
  }

  get hasClients(): boolean {
    return this.#counts.size + this.#dormant.size > 0 || this.#disconnected.values().some((each) => each.mayReconnect);
  }

  /** Whether a client with this id is connected, or may be about to connect again. */
  hasClient(clientId: string): boolean {
    return this.#counts.has(clientId) || this.#dormant.has(clientId);
  }

  all(): Uses {
    const all = noUses();
    for (const { uses } of [...this.#open.values(), ...this.#dormant.values()]) addUses(all, uses);
    for (const id of this.#transactionalIds.keys()) all.transactionalId.add(id);
    return all;
  }

  /** What this client was using when it lost a connection, and has not used since. */
  lostBy(clientId: string): Uses {
    return this.#dormant.get(clientId)?.uses ?? noUses();
  }

  /** The groups to which a member has lost its connection since the last reset. */
  cutOffGroups(): string[] {
    return [...this.#dormant.values()].flatMap(({ uses, hasOutlived }) =>
      hasOutlived === 'reset' ? [] : [...uses.membership],
    );
  }

  /** Like `cutOffGroups`, but only for clients that have another connection, which shows that they still run. */
  cutOffGroupsOfConnected(): string[] {
    return [...this.#dormant].flatMap(([clientId, { uses }]) =>
      this.#counts.has(clientId) ? [...uses.membership] : [],
    );
  }

  /** Whether a member has lost its connection to this group, and has not come back. */
  isGroupCutOff(groupId: string): boolean {
    return this.#dormant.values().some(({ uses }) => uses.membership.has(groupId));
  }

  /** Whether a client that has been a member of this group is connected, or may be about to connect again. */
  hasMemberOf(groupId: string): boolean {
    return [...this.#open.values(), ...this.#dormant.values()].some(({ uses }) => uses.membership.has(groupId));
  }

  /** The groups that these clients commit for without being members, as consumers with a manual assignment do. */
  groupsWithoutMembership(isWanted: (clientId: string) => boolean): string[] {
    const dormant = Array.from(this.#dormant, ([clientId, { uses }]) => ({ clientId, uses }));
    return [...this.#open.values(), ...dormant].flatMap(({ clientId, uses }) =>
      isWanted(clientId) ? [...uses.group.difference(uses.membership)] : [],
    );
  }

  /** Call this at the start of each clear. A client that was cut off has one test to come back. */
  forgetAbsent(): void {
    for (const { uses, formerGroups } of this.#open.values()) for (const id of formerGroups) uses.group.delete(id);
    for (const [clientId, dormant] of this.#dormant) {
      const isAbsent = !this.#counts.has(clientId);
      if ((isAbsent && dormant.wasAbsent) || dormant.hasOutlived === 'reset') this.#dormant.delete(clientId);
      // A group member reconnects even without work, so a connection with this id must belong to another client.
      if (dormant.hasOutlived === 'clear')
        for (const names of [dormant.uses.group, dormant.uses.membership]) names.clear();
      dormant.wasAbsent = isAbsent;
      dormant.hasOutlived = 'clear';
    }
  }

  /**
   * Call this after a reset, which deletes everything that clients used. The wait for consumers to rejoin still needs
   * to know which members are cut off.
   */
  noteReset(): void {
    this.#transactionalIds.clear();
    this.#brokerStops.clear();
    for (const [clientId, dormant] of this.#dormant) {
      if (dormant.hasOutlived === 'reset') this.#dormant.delete(clientId);
      dormant.hasOutlived = 'reset';
    }
  }

  #close(key: string, { clientId, uses }: OpenConnection, by: 'client' | 'idleClient' | 'broker'): void {
    this.#open.delete(key);
    for (const id of by === 'client' ? [] : uses.transactionalId)
      setNewest(this.#transactionalIds, id, true, MAX_DORMANT_CLIENTS);
    const left = (this.#counts.get(clientId) ?? 1) - 1;
    if (left > 0) this.#counts.set(clientId, left);
    else this.#counts.delete(clientId);
    if (left === 0 && by !== 'broker') this.#dormant.delete(clientId);
    else if (by !== 'client') {
      if (this.#dormant.get(clientId)?.hasOutlived !== 'reset') addUses(uses, this.lostBy(clientId));
      setNewest(this.#dormant, clientId, { uses, wasAbsent: false, hasOutlived: 'nothing' }, MAX_DORMANT_CLIENTS);
    }
  }
}

function noUses(): Uses {
  return { topic: new Set(), output: new Set(), group: new Set(), membership: new Set(), transactionalId: new Set() };
}

function addUses(into: Uses, added: Uses): void {
  for (const kind of KINDS) for (const name of added[kind]) into[kind].add(name);
}
