/**
 * How the control plane changes partitions, as plainly as possible: the rules of Kafka's controller on the one object
 * of `naive-model.ts`. It shares only types with `src/metadata`.
 */
import type { BrokerStatus, ClusterMetadata, PartitionInfo, TopicConfig, TopicInfo } from '../../src/metadata/model.ts';
import type { OperationData } from '../../src/metadata/operations.ts';
import { require } from './refusal.ts';

type Place = Pick<PartitionInfo, 'topic' | 'partition'>;
type Kind = OperationData['elect_leaders']['kind'];

/** Returns the partition, or throws a refusal. */
type Find = (place: Place) => PartitionInfo;

export class NaiveControlPlane {
  readonly #state: ClusterMetadata;
  readonly #find: Find;
  readonly #timestamp: number;

  constructor(state: ClusterMetadata, find: Find, timestamp: number) {
    this.#state = state;
    this.#find = find;
    this.#timestamp = timestamp;
  }

  /** The broker already has its new status. */
  statusChanged(id: number, before: BrokerStatus, renewed?: 'with its logs' | 'without'): void {
    const after = this.#statusOf(id) ?? 'dead';
    const standings = [before, after].map((status) => (status === 'unreachable' ? 'dead' : status));
    if (standings[0] === standings[1] && renewed === undefined) return;
    for (const partition of Object.values(this.#state.partitions)) {
      if (!partition.replicas.includes(id)) continue;
      const { isr, offlineReplicas } = partition;
      const change = {
        isr: after === 'alive' && renewed !== 'without' ? isr : isr.filter((one) => one !== id),
        offlineReplicas: standings.includes('dead')
          ? partition.replicas.filter((one) => (one === id ? standings[1] === 'dead' : offlineReplicas.includes(one)))
          : offlineReplicas,
      };
      this.#settle(partition, change, undefined, renewed === undefined ? undefined : { id, renewed });
    }
  }

  addPartitions(topic: TopicInfo, lists: readonly (readonly number[])[]): PartitionInfo[] {
    const { name, numPartitions, replicationFactor } = topic;
    const total = numPartitions + lists.length;
    Object.assign(topic, { numPartitions: total, modifiedAt: Math.max(topic.modifiedAt + 1, this.#timestamp) });
    const added: PartitionInfo[] = [];
    for (let partition = numPartitions; partition < total; partition += 1) {
      const replicas = [...(lists[partition - numPartitions] ?? [])];
      require(replicas.length === replicationFactor && new Set(replicas).size === replicas.length, 'InvalidAssignment');
      require(replicas.every((id) => id in this.#state.brokers), 'InvalidAssignment');
      const isr = replicas.filter((id) => this.#statusOf(id) === 'alive');
      require(isr.length > 0, 'InvalidAssignment');
      const offlineReplicas = replicas.filter((id) => this.#isFenced(id));
      const times = { createdAt: this.#timestamp, modifiedAt: this.#timestamp };
      const epochs = { leaderEpoch: 1, partitionEpoch: 0 };
      const sets = { replicas, isr, offlineReplicas };
      const created = { topic: name, partition, leader: isr[0] as number, ...sets, ...epochs, ...times };
      added.push((this.#state.partitions[`${name}:${partition}`] = created));
    }
    return added;
  }

  alterIsr(report: OperationData['alter_isr']): PartitionInfo {
    requireShapes([report], report.isr.concat(report.brokerId));
    const { isrEpochs } = report;
    require(isrEpochs === undefined || isrEpochs.length <= report.isr.length, 'InvalidArgument');
    const broker = this.#state.brokers[report.brokerId];
    require(broker !== undefined, 'BrokerNotFound');
    require(broker.brokerEpoch === report.brokerEpoch, 'StaleEpoch');
    const partition = this.#find(report);
    require(partition.leaderEpoch === report.leaderEpoch, 'StaleEpoch');
    require(report.partitionEpoch <= partition.partitionEpoch, 'StaleEpoch');
    require(partition.leader === report.brokerId, 'InvalidArgument');
    require(report.partitionEpoch === partition.partitionEpoch, 'StaleEpoch');
    const { isr } = report;
    require(new Set(isr).size === isr.length, 'InvalidArgument');
    require(isr.includes(report.brokerId) && isr.every((id) => partition.replicas.includes(id)), 'InvalidArgument');
    const epochOf = (id: number): number | undefined => this.#state.brokers[id]?.brokerEpoch;
    require(isrEpochs === undefined || isr.every((id, place) => epochOf(id) === isrEpochs[place]), 'IneligibleReplica');
    require(isr.every((id) => this.#statusOf(id) === 'alive'), 'IneligibleReplica');
    return this.#settle(partition, { isr: [...isr] });
  }

  electLeaders(kind: Kind, places?: readonly Place[]): PartitionInfo[] {
    requireShapes(places ?? []);
    const all = Object.values(this.#state.partitions).sort(
      (a, b) => (a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : 0) || a.partition - b.partition,
    );
    const asked = (places ?? all).map(this.#find);
    require(new Set(asked).size === asked.length, 'InvalidArgument');
    const elected: PartitionInfo[] = [];
    for (const partition of asked) {
      if (kind === 'preferred' ? partition.leader === partition.replicas[0] : partition.leader !== 0) continue;
      if (places === undefined && !this.#findsLeader(partition, kind)) continue;
      const next = this.#settle(partition, {}, kind === 'online' ? undefined : kind);
      if (next !== partition) elected.push(next);
    }
    return elected;
  }

  /**
   * Whether an election would find another leader, with the present replicas. A reassignment that could end waits for
   * another change.
   */
  #findsLeader(partition: PartitionInfo, kind: Kind): boolean {
    const next = structuredClone(partition);
    this.#elect(partition, next, kind === 'online' && this.#allowsUnclean(partition) ? 'unclean' : kind);
    return next.leader !== partition.leader;
  }

  alterReassignments(changes: OperationData['alter_reassignments']['changes']): PartitionInfo[] {
    requireShapes(
      changes,
      changes.flatMap(({ replicas }) => replicas ?? []),
    );
    const found = changes.map(this.#find);
    require(new Set(found).size === found.length, 'InvalidArgument');
    return changes.map(({ replicas }, place) => {
      const partition = found[place] as PartitionInfo;
      return replicas === null ? this.#cancel(partition) : this.#reassign(partition, replicas);
    });
  }

  /** Adds them after those that are already offline. */
  addFenced({ replicas, offlineReplicas }: PartitionInfo): void {
    offlineReplicas.push(...replicas.filter((id) => this.#isFenced(id) && !offlineReplicas.includes(id)));
  }

  #reassign(partition: PartitionInfo, target: readonly number[]): PartitionInfo {
    require(target.length > 0 && new Set(target).size === target.length, 'InvalidAssignment');
    require(target.every((id) => id in this.#state.brokers), 'InvalidAssignment');
    const removing = partition.replicas.filter((id) => !target.includes(id));
    const adding = target.filter((id) => !partition.replicas.includes(id)).concat(partition.addingReplicas ?? []);
    const replicas = [...target, ...removing];
    const lists = { addingReplicas: adding.sort(byNumber), removingReplicas: [...removing].sort(byNumber) };
    return this.#settle(partition, { replicas, ...lists }, 'online');
  }

  #cancel(partition: PartitionInfo): PartitionInfo {
    const { addingReplicas, replicas } = partition;
    require(addingReplicas !== undefined, 'InvalidAssignment');
    const original = replicas.filter((id) => !addingReplicas.includes(id));
    let isr = partition.isr.filter((id) => original.includes(id));
    if (isr.length === 0) {
      require(this.#allowsUnclean(partition), 'InvalidAssignment');
      isr = original.slice(0, 1);
    }
    return this.#settle(partition, { replicas: original, isr, addingReplicas: [], removingReplicas: [] });
  }

  #settle(
    before: PartitionInfo,
    change: Partial<PartitionInfo>,
    kind?: 'preferred' | 'unclean' | 'online',
    begun?: { id: number; renewed: 'with its logs' | 'without' },
  ) {
    const next = structuredClone({ ...before, ...change });
    endReassignment(next);
    this.#elect(before, next, kind ?? (this.#allowsUnclean(before) ? 'unclean' : 'online'));
    if (next.isr.length === 0 && begun?.renewed !== 'without') next.isr = before.isr;
    if (next.replicas.join() !== before.replicas.join()) {
      const isOffline = (id: number): boolean => next.offlineReplicas.includes(id) || this.#isFenced(id);
      next.offlineReplicas = next.replicas.filter(isOffline);
    }
    const someLeave = before.replicas.some((id) => !next.replicas.includes(id));
    if (next.leader !== before.leader || next.leader === begun?.id || someLeave) next.leaderEpoch += 1;
    return stamped(this.#state, before, next, this.#timestamp);
  }

  #elect(before: PartitionInfo, next: PartitionInfo, kind: 'preferred' | 'unclean' | 'online'): void {
    const isAlive = (id: number): boolean => this.#statusOf(id) === 'alive';
    const able = next.replicas.filter((id) => next.isr.includes(id) && isAlive(id));
    const [first = 0] = able;
    next.leader = able.includes(before.leader) ? before.leader : first;
    if (kind === 'preferred' && first !== 0 && first === next.replicas[0]) next.leader = first;
    if (next.leader !== 0 || kind !== 'unclean') return;
    const age = (id: number): number => this.#state.brokers[id]?.logs?.since ?? 0;
    next.leader = next.replicas.filter(isAlive).sort((a, b) => age(a) - age(b))[0] ?? 0;
    if (next.leader !== 0) next.isr = [next.leader];
  }

  #statusOf(id: number): BrokerStatus | undefined {
    return this.#state.brokers[id]?.status;
  }

  #isFenced(id: number): boolean {
    return /dead|unreachable/.test(this.#statusOf(id) ?? 'dead');
  }

  #allowsUnclean({ topic }: PartitionInfo): boolean {
    const config = this.#state.topics[topic]?.config as TopicConfig;
    return config.extra['unclean.leader.election.enable'] === 'true';
  }
}

/**
 * Ends the reassignment if the added replicas are in sync, or all of a shorter target, and removes the others. Returns
 * whether any were removed.
 */
export function endReassignment(partition: PartitionInfo): boolean {
  const { addingReplicas = [], removingReplicas = [] } = partition;
  const staying = partition.replicas.filter((id) => !removingReplicas.includes(id));
  if (addingReplicas.length + removingReplicas.length > 0) {
    const isInSync = (id: number): boolean => partition.isr.includes(id);
    const awaited = staying.filter(
      (id) => addingReplicas.length < removingReplicas.length || addingReplicas.includes(id),
    );
    if (!staying.some(isInSync) || !awaited.every(isInSync)) return false;
    partition.replicas = staying;
    partition.isr = partition.isr.filter((id) => staying.includes(id));
    partition.offlineReplicas = partition.offlineReplicas.filter((id) => staying.includes(id));
  }
  delete partition.addingReplicas;
  delete partition.removingReplicas;
  return removingReplicas.length > 0;
}

/** Replaces `before`, unless nothing differs but the order of members. */
export function stamped(state: ClusterMetadata, before: PartitionInfo, next: PartitionInfo, timestamp: number) {
  const members = Object.keys({ ...before, ...next }) as (keyof PartitionInfo)[];
  if (members.every((name) => JSON.stringify(before[name]) === JSON.stringify(next[name]))) return before;
  next.partitionEpoch = before.partitionEpoch + 1;
  next.modifiedAt = Math.max(before.modifiedAt, timestamp);
  return (state.partitions[`${next.topic}:${next.partition}`] = next);
}

/** Malformed requests are refused before anything is looked up. */
function requireShapes(places: readonly Place[], brokers: readonly number[] = []): void {
  require(places.every(({ partition }) => partition >= 0) && brokers.every((id) => id >= 1), 'InvalidArgument');
}

function byNumber(a: number, b: number): number {
  return a - b;
}
