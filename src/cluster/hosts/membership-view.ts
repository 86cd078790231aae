/**
 * The host's view of the membership: the last reported configuration, the connected links, and whether there is a
 * majority. This file changes nothing; `membership.ts` does.
 */
import { includesMember, sameConfiguration } from '../../consensus/raft/configuration.ts';
import type { Configuration, Member } from '../../consensus/raft/messages.ts';
import type { NodeHost } from './node-host.ts';

export const NO_MEMBERS: Configuration = { voters: [], learners: [] };

export class MembershipView {
  readonly #nodes: ReadonlyMap<number, NodeHost>;
  #configuration = NO_MEMBERS;
  /** The latest configuration that each running node has reported, by node id. */
  readonly #reported = new Map<number, Configuration>();
  /** Connected links as reported by the nodes at both ends: "node-peer". */
  readonly #connected = new Set<string>();
  /** The voters that are removed, although `#configuration` may still have them. */
  #removed: readonly Member[] = [];

  constructor(nodes: ReadonlyMap<number, NodeHost>) {
    this.#nodes = nodes;
  }

  get configuration(): Configuration {
    return this.#configuration;
  }

  /** Sets the configuration in force until a leader reports another. */
  assume(configuration: Configuration): void {
    this.#configuration = configuration;
  }

  record(id: number, configuration: Configuration): void {
    this.#reported.set(id, configuration);
  }

  /** Takes over the leader's configuration. Returns true if it is new. */
  follow(leader: number | null): boolean {
    const reported = leader === null ? undefined : this.#reported.get(leader);
    if (reported === undefined || sameConfiguration(reported, this.#configuration)) return false;
    this.#configuration = reported;
    return true;
  }

  /** The leader's response to a removal can overtake its report of the new configuration. */
  noteRemoved(id: number): void {
    const { voters } = this.#configuration;
    this.#removed = voters.filter((voter) => voter.id === id || includesMember(this.#removed, voter));
  }

  connect(id: number, peer: number, connected: boolean): void {
    const pair = `${id}-${peer}`;
    if (connected) this.#connected.add(pair);
    else this.#connected.delete(pair);
  }

  /** Whether the node itself has reported that it is a voter. */
  knowsItselfVoter({ id, member }: NodeHost): boolean {
    const voters = this.#reported.get(id)?.voters ?? [];
    return voters.some(({ incarnation }) => incarnation === member.incarnation);
  }

  /** Call this when the node's threads have ended. */
  forget(id: number): void {
    this.#reported.delete(id);
    for (const pair of this.#connected) if (pair.split('-').includes(String(id))) this.#connected.delete(pair);
  }

  /** Whether this node is a voter whose links reach a majority of them, itself included. */
  reachesMajority({ id, member }: NodeHost): boolean {
    const { voters } = this.#configuration;
    const reached = voters.filter((voter) => voter.id === id || this.#connected.has(`${id}-${voter.id}`));
    return voters.some((voter) => voter.incarnation === member.incarnation) && reached.length * 2 > voters.length;
  }

  /** Whether every running node is connected to every other. */
  areAllConnected(): boolean {
    const ids = [...this.#nodes.values()].filter(({ instance }) => instance !== null).map(({ id }) => id);
    return ids.every((id) => ids.every((peer) => id === peer || this.#connected.has(`${id}-${peer}`)));
  }

  /** Whether a majority of the voters can never return, because their logs are lost or were refused. */
  lostForGood(): boolean {
    return !this.#isMajority((id, incarnation) => this.#nodes.get(id)?.keeps(incarnation) === true);
  }

  /** Whether a majority of the voters is running. Also true while no voter is known. */
  majorityRuns(): boolean {
    return this.#isMajority((id, incarnation) => {
      const node = this.#nodes.get(id);
      return node?.instance?.hello.member.incarnation === incarnation;
    });
  }

  #isMajority(holds: (id: number, incarnation: string) => boolean): boolean {
    const voters = this.#configuration.voters.filter((voter) => !includesMember(this.#removed, voter));
    const holding = voters.filter(({ id, incarnation }) => holds(id, incarnation));
    return voters.length === 0 || holding.length * 2 > voters.length;
  }
}
