/** The Raft nodes that have diverged, and what the host does about them. Their stores reach that verdict themselves. */
import { invalid, type ClusterError } from '../../base/errors/errors.ts';
import type { DivergenceReport } from '../../consensus/client/router.ts';
import { MAX_DELAY_MS } from '../../consensus/client/start-options.ts';
import { deadlineIn, remainingMs, type Deadline } from '../../consensus/client/waiting.ts';
import { includesMember } from '../../consensus/raft/configuration.ts';
import { adviseOnDivergence, refuseDiverged } from '../../consensus/state-machine/divergence-advice.ts';
import type { ResultDifference } from '../../consensus/state-machine/result-difference.ts';
import type { EventFeed } from '../events.ts';
import { LAST_SNAPSHOT_TIMEOUT_MS } from '../hosts/last-snapshot.ts';
import type { NodeHost } from '../hosts/node-host.ts';
import type { LeadershipHost } from '../leadership/leadership-host.ts';
import {
  describeDivergedNodes,
  explainDivergence,
  locateDivergence,
  type NodeDivergence,
} from './divergence-report.ts';

export interface DivergenceHost extends Omit<LeadershipHost, 'divergence'> {
  readonly events: EventFeed;
  readonly keeper: { wake(): void };
  noticeChange(): void;
}

export class Divergence {
  readonly #host: DivergenceHost;
  /** By node id. A verdict lasts until its node starts again, or receives a snapshot. */
  readonly #verdicts = new Map<number, ResultDifference>();

  constructor(host: DivergenceHost) {
    this.#host = host;
  }

  get exists(): boolean {
    return this.#verdicts.size > 0;
  }

  get advice(): string {
    return adviseOnDivergence(this.#host.options.files === null ? 'none' : 'folder', this.#soundNodes().length > 0);
  }

  has(id: number): boolean {
    return this.#verdicts.has(id);
  }

  /** A difference of whole states may have begun at any index, so the node's own snapshot may be wrong too. */
  doubtsSnapshotOf(id: number): boolean {
    return this.#verdicts.get(id)?.kind === 'state';
  }

  /** Null if no node has diverged. */
  report(): NodeDivergence | null {
    const [first] = [...this.#verdicts.values()].sort((one, other) => one.index - other.index);
    if (first === undefined) return null;
    const nodes = [...this.#verdicts.keys()].sort((one, other) => one - other);
    const { voters } = this.#host.membership.configuration;
    const refusesCommands = 2 * voters.filter(({ id }) => this.has(id)).length >= voters.length;
    return { ...first, nodes, soundNodes: this.#soundNodes().map(({ id }) => id), refusesCommands };
  }

  /** `refused`: what has failed for this reason, as a clause. Null if no node has diverged. */
  refusal(refused?: string): ClusterError | null {
    const report = this.report();
    if (report === null) return null;
    const description =
      refused === undefined
        ? explainDivergence(report, this.#isStopped)
        : `${refused}, since ${locateDivergence(report)}`;
    return refuseDiverged(description, report, this.advice);
  }

  /** Throws if this node has diverged. */
  checkSound(id: number, refused: string): void {
    const refusal = this.has(id) ? this.refusal(refused) : null;
    if (refusal !== null) throw refusal;
  }

  /** Throws if no other running node has the acknowledged state. */
  checkDispensable(id: number, action: 'removed' | 'wiped'): void {
    const report = this.report();
    if (report === null || this.has(id) || this.#runningSoundNodes().some((node) => node.id !== id)) return;
    throw invalid(
      `Node ${id} cannot be ${action}, since it may be the last sound node: ${locateDivergence(report)}. ` +
        'First restart the other nodes, so that they take its snapshot.',
      { reason: 'diverged', index: report.index },
    );
  }

  /** Lets a new member compare its replay. A long replay must not fail the change, so this waits only half the time. */
  async awaitVerdict(id: number, deadline: Deadline): Promise<void> {
    const { nodes, options, changes } = this.#host;
    const index = Math.max(...Array.from(nodes.values(), ({ comparedIndex }) => comparedIndex));
    const timeoutMs = Math.min(options.proposalTimeoutMs, remainingMs(deadline)) / 2;
    const limit = deadlineIn(timeoutMs, deadline.signal, 'the new node to compare its results');
    const isDecided = (node?: NodeHost): boolean => !node?.instance || node.comparedIndex >= index || this.has(id);
    await changes.until(() => isDecided(nodes.get(id)) || null, limit).catch(() => undefined);
  }

  receive(id: number, report: DivergenceReport): void {
    if (report.kind === 'snapshotOverdue') this.#endIfDispensable(id);
    else if (report.difference === null) this.forget(id);
    else this.record([id], report.difference);
  }

  /** A node keeps its first verdict. */
  record(ids: readonly number[], difference: ResultDifference): void {
    const { nodes, events, replicas } = this.#host;
    const added = ids.filter((id) => nodes.has(id) && !this.has(id));
    if (added.length === 0) return;
    const isFirst = !this.exists;
    for (const id of added) this.#verdicts.set(id, difference);
    const soundNodes = this.#soundNodes().map(({ id }) => id);
    const { kind: _kind, ...place } = difference;
    for (const node of added) {
      const message = describeDivergedNodes(
        { ...difference, nodes: [node], soundNodes, refusesCommands: false },
        this.#isStopped,
      );
      events.emit('node', { node, change: 'diverged', ...place, soundNodes, message });
    }
    const refusal = isFirst ? this.refusal() : null;
    if (refusal !== null) replicas.failures.addDivergence(refusal.message, difference.index);
    this.update();
    this.#host.noticeChange();
  }

  forget(id: number): void {
    if (!this.#verdicts.delete(id)) return;
    if (this.exists) this.update();
    else this.#host.router.setDivergence(null);
    this.#host.noticeChange();
  }

  /** Call it whenever the leader, the voters or the running nodes have changed. */
  update(): void {
    const report = this.report();
    if (report === null || this.#host.stopped) return;
    const { nodes: nodeIds, refusesCommands } = report;
    const describe = (): string => this.#describeToCaller(this.report() ?? report);
    const toError = (): ClusterError => refuseDiverged(describe(), this.report() ?? report, this.advice);
    this.#host.router.setDivergence({ nodeIds, refusesCommands, describe, toError });
    this.#host.keeper.wake();
    for (const node of this.#host.nodes.values()) if (!this.has(node.id)) void saveLog(node);
  }

  /** Resolves once the sound nodes have saved what they have applied, or cannot. A paused one is not waited for. */
  async save(): Promise<void> {
    const stores = this.#runningSoundNodes().flatMap(({ paused, instance }) => (paused ? [] : (instance?.store ?? [])));
    await Promise.allSettled(stores.map((store) => store.within(LAST_SNAPSHOT_TIMEOUT_MS).takeSnapshot()));
  }

  readonly #isStopped = (id: number): boolean => this.#host.nodes.get(id)?.instance === null;

  /** A path can contain keys of the state, which a caller must not see. */
  #describeToCaller({ path: _path, ...shown }: NodeDivergence): string {
    return explainDivergence(shown, this.#isStopped);
  }

  #soundNodes(): NodeHost[] {
    const index = Math.max(...Array.from(this.#verdicts.values(), (difference) => difference.index));
    return [...this.#host.nodes.values()].filter(({ id, comparedIndex }) => !this.has(id) && comparedIndex >= index);
  }

  #runningSoundNodes(): NodeHost[] {
    return this.exists ? this.#soundNodes().filter(({ instance }) => instance !== null) : [];
  }

  /** Without snapshots, its log would grow for ever. The store asks again with each batch. */
  #endIfDispensable(id: number): void {
    const { voters } = this.#host.membership.configuration;
    const working = this.#runningSoundNodes().filter(
      ({ member, paused, isEnding }) => includesMember(voters, member) && !paused && !isEnding,
    );
    const refusal = 2 * working.length > voters.length ? this.refusal(`node ${id} cannot trim its log`) : null;
    if (refusal !== null) void this.#host.nodes.get(id)?.endWith(refusal);
  }
}

/**
 * Saves a snapshot now, and another once the node has applied its log, so that no start has to replay a command that
 * differs at each run. They are optional: the node may end, or turn out to have diverged too.
 */
async function saveLog({ instance }: NodeHost): Promise<void> {
  if (instance === null) return;
  const store = instance.store.within(MAX_DELAY_MS);
  try {
    await store.takeSnapshot();
    const { lastLogIndex } = await instance.raft.within(MAX_DELAY_MS).status();
    await store.takeSnapshot(lastLogIndex);
  } catch {
    // A restart or a stop tries again.
  }
}
