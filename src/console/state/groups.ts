/** The groups of a network partition, in force or planned, and the links that it cuts. */

export const GROUP_NAMES = ['A', 'B', 'C', 'D', 'E', 'F', 'G', 'H', 'I'] as const;
const USUAL_GROUPS = 4;
export type GroupName = (typeof GROUP_NAMES)[number];

/** Nodes that are not listed are in group A. */
export type Groups = ReadonlyMap<number, GroupName>;

export const oneGroup: Groups = new Map();

/** The groups of the dashboard's `partition`. */
export function groupsFrom(partition: readonly (readonly number[])[] | null): Groups {
  return new Map(partition?.flatMap((nodes, at) => nodes.map((node) => [node, GROUP_NAMES[at] ?? 'A'] as const)));
}

/** A partition from another source can have more groups than the form usually offers. */
export function offeredNames(groups: Groups): readonly GroupName[] {
  const used = [...groups.values()].map((name) => GROUP_NAMES.indexOf(name) + 1);
  return GROUP_NAMES.slice(0, Math.max(USUAL_GROUPS, ...used));
}

export function groupOf(groups: Groups, node: number): GroupName {
  return groups.get(node) ?? 'A';
}

export function assign(groups: Groups, nodes: readonly number[], name: GroupName): Groups {
  return new Map([...groups, ...nodes.map((node) => [node, name] as const)]);
}

/** In the form that the service expects: only groups with members. */
export function groupLists(groups: Groups, nodes: readonly number[]): number[][] {
  return GROUP_NAMES.map((name) => nodes.filter((node) => groupOf(groups, node) === name)).filter(
    (members) => members.length > 0,
  );
}

export function isSplit(groups: Groups, nodes: readonly number[]): boolean {
  return groupLists(groups, nodes).length > 1;
}

/** The pairs of nodes that would be separated. */
export function cutsOf(groups: Groups, nodes: readonly number[]): [number, number][] {
  return nodes.flatMap((a, index) =>
    nodes
      .slice(index + 1)
      .flatMap((b): [number, number][] => (groupOf(groups, a) === groupOf(groups, b) ? [] : [[a, b]])),
  );
}

/** The first empty group other than A. Nodes that are selected together go there. */
export function nextGroup(groups: Groups, nodes: readonly number[]): GroupName {
  const taken = new Set(nodes.map((node) => groupOf(groups, node)));
  return GROUP_NAMES.slice(1).find((name) => !taken.has(name)) ?? 'B';
}

/**
 * Describes cuts that are no partition, since other nodes still connect their ends. A node that is added during a
 * partition does that.
 */
export function describeBridgedCuts(cuts: readonly (readonly [number, number])[], nodes: readonly number[]): string {
  const separatedFrom = (node: number): number[] =>
    nodes.filter((other) => other !== node && cuts.some((ends) => ends.includes(node) && ends.includes(other)));
  const bridges = nodes.filter((node) => separatedFrom(node).length === 0);
  const others = nodes.filter((node) => !bridges.includes(node));
  const groups = [...Map.groupBy(others, (node) => separatedFrom(node).join()).values()];
  const isPartition = groups.every((group) =>
    group.every((node) => group.length + separatedFrom(node).length === others.length),
  );
  if (!isPartition)
    return `No partition is in force, but these links are cut: ${cuts.map((ends) => ends.join('–')).join(', ')}.`;
  const names = groups.map((group) => group.join(', ')).join(' | ');
  const bridging = bridges.length === 1 ? `node ${bridges.join()} reaches` : `nodes ${bridges.join(', ')} reach`;
  return `The groups ${names} are cut off from each other, but ${bridging} them all.`;
}
