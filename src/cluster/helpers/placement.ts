/** What brings partitions back to the replicas of the baseline, all in sync, and to their preferred leaders. Pure. */
import type { NamedPartition } from '../../broker/host-messages.js';
import type { MetadataBaseline } from '../../metadata/baseline.js';
import type { PartitionInfo } from '../../metadata/model.js';

export interface PlacementPlan {
  readonly leaderless: NamedPartition[];
  readonly reassignments: (NamedPartition & { readonly replicas: readonly number[] })[];
  readonly ledByOthers: NamedPartition[];
  /** These three, and those whose replicas are still copying. */
  readonly unfinished: NamedPartition[];
}

/** `running`: the ids of brokers. Replicas on any other are not waited for. */
export function planPlacement(
  partitions: readonly PartitionInfo[],
  baseline: MetadataBaseline | undefined,
  running: readonly number[],
): PlacementPlan {
  const plan: PlacementPlan = { leaderless: [], reassignments: [], ledByOthers: [], unfinished: [] };
  const places = new Map(baseline?.topics.map(({ name, replicas }) => [name, replicas]));
  const runs = (id: number): boolean => running.includes(id);
  for (const { topic, partition, leader, isr, replicas, removingReplicas = [] } of partitions) {
    const named = { topic, partition };
    const target = replicas.filter((id) => !removingReplicas.includes(id));
    const first = places.get(topic)?.[partition] ?? [];
    const wanted = first.length > 0 && first.every(runs) ? first : target;
    if (!replicas.some(runs)) continue;
    if (leader === 0) plan.leaderless.push(named);
    else if (wanted.join() !== target.join()) plan.reassignments.push({ ...named, replicas: wanted });
    else if (target.filter(runs).every((id) => isr.includes(id))) {
      const [preferred = leader] = replicas;
      if (preferred === leader || !runs(preferred)) continue;
      plan.ledByOthers.push(named);
    }
    plan.unfinished.push(named);
  }
  return plan;
}
