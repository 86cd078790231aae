/** The table of actors: every thread with its busy share and its heap, from two readings of the threads' counters. */
import type { ClusterMetrics, ThreadUsage } from '../../index.ts';

export interface ActorRow {
  readonly kind: 'host' | 'node' | 'store' | 'link' | 'broker';
  /** The id of the node or broker, the ends of a link such as `1-2`, or '' for the host. */
  readonly id: string;
  /** `unresponsive`: the thread has not reported within a second, for example since it runs a long command. */
  readonly state: 'running' | 'paused' | 'stopped' | 'unresponsive';
  /** The share of the time between the readings in which it has worked, from 0 to 1. Null unless it is running. */
  readonly busy: number | null;
  readonly heapBytes: number | null;
}

interface Thread extends Pick<ActorRow, 'kind' | 'id'> {
  /** Its state if it has not reported. */
  readonly silence: ActorRow['state'];
  readonly usage: ThreadUsage | undefined;
}

/** `hasNodes`: false on etcd, where this process has only a store. */
export function actorsBetween(before: ClusterMetrics, after: ClusterMetrics, hasNodes: boolean): ActorRow[] {
  const earlier = threadsOf(before);
  return threadsOf(after)
    .filter(({ kind }) => hasNodes || kind !== 'node')
    .map(({ kind, id, silence, usage }) => {
      if (usage === undefined) return { kind, id, state: silence, busy: null, heapBytes: null };
      const base = earlier.find((thread) => thread.kind === kind && thread.id === id)?.usage;
      return { kind, id, state: 'running', busy: busyShare(base, usage), heapBytes: usage.heapUsedBytes };
    });
}

function threadsOf({ process, nodes, links, brokers }: ClusterMetrics): Thread[] {
  const ofNodes = nodes.flatMap(({ node, up, paused, raft, store }): Thread[] => {
    const shared = { id: String(node), silence: silenceOf(up, paused) };
    return [
      { kind: 'node', ...shared, usage: raft?.thread },
      { kind: 'store', ...shared, usage: store?.thread },
    ];
  });
  const ids = nodes.map(({ node }) => node).sort((one, other) => one - other);
  const ofLinks = ids
    .flatMap((a, at) => ids.slice(at + 1).map((b) => `${a}-${b}`))
    .map((id): Thread => {
      const usage = links.find(({ ends }) => ends.join('-') === id)?.thread;
      return { kind: 'link', id, silence: 'unresponsive', usage };
    });
  const ofBrokers = brokers.map(({ broker, state, counts }): Thread => {
    const silence = silenceOf(state === 'running' || state === 'paused', state === 'paused');
    return { kind: 'broker', id: String(broker), silence, usage: counts?.thread };
  });
  return [{ kind: 'host', id: '', silence: 'running', usage: process.thread }, ...ofNodes, ...ofLinks, ...ofBrokers];
}

function silenceOf(isUp: boolean, isPaused: boolean): ActorRow['state'] {
  if (!isUp) return 'stopped';
  return isPaused ? 'paused' : 'unresponsive';
}

/** A thread that has begun between the readings is measured from its start. */
function busyShare(before: ThreadUsage | undefined, after: ThreadUsage): number {
  const totalOf = ({ activeSeconds, idleSeconds }: ThreadUsage): number => activeSeconds + idleSeconds;
  const base = before !== undefined && totalOf(before) < totalOf(after) ? before : null;
  const active = after.activeSeconds - (base?.activeSeconds ?? 0);
  const total = totalOf(after) - (base === null ? 0 : totalOf(base));
  return total > 0 ? Math.min(1, Math.max(0, active / total)) : 0;
}
