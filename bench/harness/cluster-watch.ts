/** What happens to the cluster of a row: its changes of leaders and nodes, and the problems that void its figures. */
import type { Cluster, ClusterEvent } from '../../src/index.ts';
import type { Throughput, TimelineEvent } from './types.ts';

const VERIFY_MS = 10_000;
const DELIBERATE = new Set<unknown>([undefined, 'killed', 'stopped']);

export class ClusterWatch {
  readonly #cluster: Cluster;
  readonly #hasOwnMachine: boolean;
  readonly #createdAt = Date.now();
  readonly #events: TimelineEvent[] = [];
  /** By node id. A load may restart a node that has crashed. */
  readonly #crashes = new Map<unknown, string>();

  constructor(cluster: Cluster, hasOwnMachine: boolean) {
    this.#cluster = cluster;
    this.#hasOwnMachine = hasOwnMachine;
  }

  /** `atMs`: where the run begins on the timeline. A subscription would make the cluster poll its health. */
  async record<Result>(atMs: number, run: () => Promise<Result>): Promise<Result> {
    const startedAt = Date.now();
    const result = await run();
    for (const event of this.#eventsSince(startedAt)) {
      const text = describe(event);
      if (text !== null) this.#events.push({ atMs: atMs + event.at - startedAt, text });
    }
    this.#noteCrashes();
    return result;
  }

  async summarize(): Promise<Pick<Throughput, 'events' | 'problems'>> {
    this.#noteCrashes();
    // The load may have stopped its cluster.
    const status = await this.#cluster.status().catch(() => null);
    for (const { id, stopReason, stopMessage } of status?.nodes ?? [])
      if (!DELIBERATE.has(stopReason)) this.#crashes.set(id, `Node ${id} has crashed: ${stopMessage ?? stopReason}`);
    const problems = [...this.#crashes.values()];
    const diverged = status?.reasons.find(({ reason }) => reason === 'divergedNodes');
    if (diverged !== undefined) problems.push('The replicas have diverged: their results for one entry differ.');
    else if (await this.#doStatesDiffer()) problems.push('The replicas have diverged: their states differ.');
    return { events: this.#events, ...(problems.length > 0 && { problems }) };
  }

  async #doStatesDiffer(): Promise<boolean> {
    if (!this.#hasOwnMachine) return false;
    const report = await this.#cluster.verify({ timeoutMs: VERIFY_MS }).catch(() => null);
    return report?.equal === false;
  }

  #noteCrashes(): void {
    for (const { kind, node, stopReason } of this.#eventsSince(this.#createdAt))
      if (kind === 'node' && !DELIBERATE.has(stopReason))
        this.#crashes.set(node, `Node ${String(node)} has crashed: ${String(stopReason)}`);
  }

  #eventsSince(unixMs: number): ClusterEvent[] {
    return this.#cluster.recentEvents().filter(({ at }) => at >= unixMs);
  }
}

function describe({ kind, leader, node, change, stopReason }: ClusterEvent): string | null {
  if (kind === 'leader') return typeof leader === 'number' ? `node ${leader} leads` : null;
  if (kind !== 'node') return null;
  return `node ${String(node)} ${DELIBERATE.has(stopReason) ? String(stopReason ?? change) : 'crashed'}`;
}
