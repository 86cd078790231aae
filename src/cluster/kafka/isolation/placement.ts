/**
 * Plans the steps that return partitions to the baseline's replicas, all in sync, and to their preferred leaders. Pure.
 */
import type { NamedPartition } from '../../../kafka/broker/log/partition-state.ts';
import type { MetadataBaseline } from '../../../metadata/baseline.ts';
import type { PartitionInfo } from '../../../metadata/model.ts';

export interface PlacementPlan {
  readonly leaderless: NamedPartition[];
  readonly reassignments: (NamedPartition & { readonly replicas: readonly number[] })[];
  readonly ledByOthers: NamedPartition[];
  /** The partitions in the three lists above, and those whose replicas are still catching up. */
  readonly unfinished: NamedPartition[];
}

/** `running`: the ids of the running brokers. Replicas on other brokers are not waited for. */
export function planPlacement(
  partitions: readonly PartitionInfo[],
  baseline: MetadataBaseline | undefined,
  running: readonly number[],
): PlacementPlan {
  const plan: PlacementPlan = { leaderless: [], reassignments: [], ledByOthers: [], unfinished: [] };
  const places = new Map(baseline?.topics.map(({ name, replicas }) => [name, replicas]));
  const runs = (id: number): boolean => running.includes(id);
  for (const info of partitions.filter(({ replicas }) => replicas.some(runs))) {
    const { topic, partition } = info;
    const first = places.get(topic)?.[partition] ?? [];
    const step = nextStep(info, first.every(runs) ? first : [], runs);
    if (step !== 'none') plan.unfinished.push({ topic, partition });
    if (step === 'elect') plan.leaderless.push({ topic, partition });
    if (step === 'reassign') plan.reassignments.push({ topic, partition, replicas: first });
    if (step === 'prefer') plan.ledByOthers.push({ topic, partition });
  }
  return plan;
}

/** `wanted` is empty if the partition keeps the replicas that it has, or is moving to. */
function nextStep(
  { leader, isr, replicas, removingReplicas = [] }: PartitionInfo,
  wanted: readonly number[],
  runs: (id: number) => boolean,
): 'elect' | 'reassign' | 'wait' | 'prefer' | 'none' {
  const target = replicas.filter((id) => !removingReplicas.includes(id));
  const [preferred = leader] = replicas;
  if (leader === 0) return 'elect';
  if (wanted.length > 0 && wanted.join() !== target.join()) return 'reassign';
  if (!target.filter(runs).every((id) => isr.includes(id))) return 'wait';
  return preferred !== leader && runs(preferred) ? 'prefer' : 'none';
}
