/** Compares the states of running nodes at one log index, by their hashes, while writes continue. */
import { AgreedIndex } from '../../consensus/state-machine/agreed-index.ts';
import type { StateDifference } from '../../consensus/state-machine/state-difference.ts';
import { ClusterError } from '../../base/errors/errors.ts';
import { checkDeadline, endsBy, type Deadline } from '../../consensus/client/waiting.ts';
import { performance, setImmediate } from '../../base/time/real-time.ts';
import type { ClusterHost } from '../hosts/cluster-host.ts';
import { LAST_SNAPSHOT_TIMEOUT_MS } from '../hosts/last-snapshot.ts';
import type { NodeHost } from '../hosts/node-host.ts';
import { NodeCapture } from './node-capture.ts';
import type { SkippedNode, VerifyReport } from './verify-report.ts';

/** Even a node that is cut off may have committed entries on their way to its store. */
const MIN_POLLS = 3;

export interface VerifyOptions {
  readonly nodes: readonly NodeHost[];
  readonly deadline: Deadline;
  /** Whether a node that is behind is worth waiting for. */
  readonly mayCatchUp: (node: NodeHost) => boolean;
}

/** Compares all nodes, and waits for those that the leader can reach. Those that differ from it have diverged. */
export async function verifyCluster(host: ClusterHost, deadline: Deadline): Promise<VerifyReport> {
  const mayCatchUp = ({ id }: NodeHost): boolean => {
    const leader = host.router.leader()?.id ?? id;
    return leader === id || !host.links.between(leader, id).isBlocked;
  };
  const leader = host.router.leader();
  const report = await new Verification(host, { nodes: [...host.nodes.values()], deadline, mayCatchUp }).run();
  if (report.difference !== null && leader !== null && leader.term === host.router.leader()?.term)
    // The verdict is recorded at once, and its snapshot may outlast the caller.
    await endsBy(markDiverged(host, leader.id, report.difference), deadline).catch(() => undefined);
  return report;
}

/** Does nothing unless the leader is sound, which is known only if results are compared. */
async function markDiverged(host: ClusterHost, leaderId: number, found: StateDifference): Promise<void> {
  const { divergence, nodes, router } = host;
  const { index, groups, path } = found;
  const leader = nodes.get(leaderId);
  const isSound = leader !== undefined && leader.comparedIndex >= index && !divergence.has(leaderId);
  if (!isSound || !groups.flat().includes(leaderId)) return;
  const ids = groups.filter((group) => !group.includes(leaderId)).flat();
  const difference = { kind: 'state', index, command: null, ...(path !== null && { path }) } as const;
  divergence.record(ids, difference);
  const stores = ids.flatMap((id) => nodes.get(id)?.instance?.store ?? []);
  await Promise.allSettled(stores.map((store) => store.markDiverged(difference)));
  // These nodes may have saved their state. With one more entry, a sound snapshot is newer, and wins at any start.
  const status = await leader.instance?.raft.status().catch(() => null);
  router.appendNoOp();
  const store = leader.instance?.store.within(LAST_SNAPSHOT_TIMEOUT_MS);
  if (status) await store?.takeSnapshot(status.lastLogIndex + 1).catch(() => undefined);
}

export class Verification {
  readonly #host: ClusterHost;
  readonly #options: VerifyOptions;
  readonly #skipped = new Map<number, SkippedNode['reason']>();
  readonly #captures: NodeCapture[] = [];

  constructor(host: ClusterHost, options: VerifyOptions) {
    this.#host = host;
    this.#options = options;
    for (const node of options.nodes) {
      if (!host.application.isComparable) this.#skipped.set(node.id, 'notComparable');
      else if (node.instance === null) this.#skipped.set(node.id, 'stopped');
      else if (node.paused) this.#skipped.set(node.id, 'paused');
      else this.#captures.push(new NodeCapture(node, host.options.proposalTimeoutMs, options.deadline));
    }
  }

  async run(): Promise<VerifyReport> {
    try {
      const index = await this.#captureAll();
      const groups = await this.#groupByHash();
      const difference = groups.length < 2 ? null : await this.#locate(index, groups);
      const compared = idsOf(this.#remaining());
      const skipped = Array.from(this.#skipped, ([node, reason]) => ({ node, reason })).sort((a, b) => a.node - b.node);
      return { equal: compared.length < 2 ? null : difference === null, index, compared, skipped, difference };
    } finally {
      for (const capture of this.#captures) capture.release();
    }
  }

  async #captureAll(): Promise<number> {
    const agreed = new AgreedIndex();
    await this.#onEachNode((capture) => capture.call((captures, id) => captures.plan(id, agreed.memory)));
    const index = agreed.fix();
    await this.#onEachNode(async (capture) => {
      if (!(await this.#reaches(capture, index))) this.#skipped.set(capture.node.id, 'lagging');
    });
    return index;
  }

  /** Waits for as long as the node makes progress. */
  #reaches(capture: NodeCapture, index: number): Promise<boolean> {
    const { changes, nodes, options } = this.#host;
    let polls = 0;
    let progress = { appliedIndex: -1, at: 0 };
    return changes.until(async () => {
      const { appliedIndex, isCaptured } = await capture.call((captures, id) => captures.progress(id));
      if (isCaptured || appliedIndex > index) return isCaptured;
      if (appliedIndex > progress.appliedIndex) progress = { appliedIndex, at: performance.now() };
      if (performance.now() > progress.at + options.proposalTimeoutMs) return false;
      polls += 1;
      if (polls >= MIN_POLLS && !(nodes.has(capture.node.id) && this.#options.mayCatchUp(capture.node))) return false;
      for (const node of nodes.values()) if (!node.paused) node.flushCommits();
      return null;
    }, this.#options.deadline);
  }

  async #groupByHash(): Promise<NodeCapture[][]> {
    const hashes = new Map<NodeCapture, string>();
    await this.#onEachNode(async (capture) => hashes.set(capture, (await capture.read('hash')).toString('hex')));
    const captures = this.#remaining();
    const distinct = new Set(captures.map((capture) => hashes.get(capture)));
    return Array.from(distinct, (hash) => captures.filter((capture) => hashes.get(capture) === hash));
  }

  /** Only the hashes count for the metadata, and if a node ends before it has sent its state. */
  async #locate(index: number, groups: readonly NodeCapture[][]): Promise<StateDifference | null> {
    const ofHashes = { index, groups: groups.map(idsOf), path: null };
    if (!this.#host.runsDefinition) return ofHashes;
    // Loaded only now, since other clusters do not need the serializer.
    const states = new (await import('../../definitions/snapshots/state-groups.ts')).StateGroups();
    for (const group of groups) {
      const snapshot = await group[0]?.read('bytes').catch(() => undefined);
      checkDeadline(this.#options.deadline);
      if (snapshot === undefined) return ofHashes;
      for (const steps = states.add(idsOf(group), snapshot); steps.next().done !== true;) {
        await new Promise<void>((resolve) => void setImmediate(resolve));
        checkDeadline(this.#options.deadline);
      }
    }
    return states.differenceAt(index);
  }

  /** A node for which `work` fails is skipped from then on. */
  async #onEachNode(work: (capture: NodeCapture) => Promise<unknown>): Promise<void> {
    const skip = ({ id, paused }: NodeHost, error: unknown): void => {
      const hasEnded = error instanceof ClusterError && error.code === 'Stopped';
      const whySilent = paused ? 'paused' : 'unresponsive';
      this.#skipped.set(id, hasEnded ? 'stopped' : whySilent);
    };
    await Promise.all(
      this.#remaining().map((capture) => work(capture).catch((error: unknown) => skip(capture.node, error))),
    );
    checkDeadline(this.#options.deadline);
  }

  #remaining(): NodeCapture[] {
    return this.#captures.filter(({ node }) => !this.#skipped.has(node.id));
  }
}

function idsOf(captures: readonly NodeCapture[]): number[] {
  return captures.map(({ node }) => node.id);
}
