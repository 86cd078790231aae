/** Recognizes a network partition in the cuts of the links, however they were made. */
import { hasFaultsBesideCuts, type FaultInForce } from '../../cluster/kafka/faults/faults-in-force.ts';
import type { ClusterMetrics } from '../../index.ts';

/** The groups of nodes between which every link is cut in both directions. Null if there is only one. */
export function partitionIn({ nodes, links }: ClusterMetrics): number[][] | null {
  const isCut = (a: number, b: number): boolean =>
    links.some(({ ends, directions }) => ends.includes(a) && ends.includes(b) && directions.every(({ cut }) => cut));
  const left = new Set(nodes.map(({ node }) => node).sort((one, other) => one - other));
  const groups: number[][] = [];
  for (const first of left) {
    const group = [first];
    left.delete(first);
    // The loop also visits the nodes that it adds.
    for (const member of group) for (const id of left) if (!isCut(member, id) && left.delete(id)) group.push(id);
    groups.push(group.sort((one, other) => one - other));
  }
  return groups.length > 1 ? groups : null;
}

/** The ends of the links between different groups, the lower id first. */
export function linksBetween(groups: readonly (readonly number[])[]): (readonly [number, number])[] {
  return groups.flatMap((group, at) => {
    const others = groups.slice(at + 1).flat();
    return group.flatMap((a) => others.map((b) => [Math.min(a, b), Math.max(a, b)] as const));
  });
}

/** Replaces the cuts that make up a partition with one fault. A link that has other faults too stays listed. */
export function withPartitionAsOne(faults: readonly FaultInForce[], metrics: ClusterMetrics): readonly FaultInForce[] {
  const groups = partitionIn(metrics);
  if (groups === null) return faults;
  const cuts = new Set(linksBetween(groups).map(([a, b]) => `/v1/links/${a}/${b}`));
  for (const { ends } of metrics.links.filter(hasFaultsBesideCuts)) cuts.delete(`/v1/links/${ends.join('/')}`);
  const text = `the network is partitioned: ${groups.map((group) => group.join(', ')).join(' | ')}`;
  return [{ text, path: '/v1/partition', remedy: 'heal' }, ...faults.filter(({ path }) => !cuts.has(path))];
}
