/** Finds the cluster's regions in the delays of its links. */
import type { DashboardState } from '../../service/live/dashboard-state.ts';

/** The regions that a new node can join. If all nodes share one, no link shows it. */
export function regionsToJoin(dashboard: Pick<DashboardState, 'nodes' | 'links'>): number[][] {
  const regions = regionsOf(dashboard);
  const isOne = regions.length === 0 && dashboard.nodes.some(({ region }) => region !== undefined);
  return isOne ? [dashboard.nodes.map(({ id }) => id)] : regions;
}

/** The node ids of each region, in ascending order. Empty if no link lies between regions. */
export function regionsOf({ nodes, links }: Pick<DashboardState, 'nodes' | 'links'>): number[][] {
  const far = links.filter(({ directions }) => directions.some(({ regionDelayMs }) => regionDelayMs !== undefined));
  if (far.length === 0) return [];
  const isNear = (a: number, b: number): boolean => !far.some(({ ends }) => ends.includes(a) && ends.includes(b));
  const regions: number[][] = [];
  for (const id of nodes.map((node) => node.id).sort((a, b) => a - b)) {
    const region = regions.find((ids) => ids.every((other) => isNear(id, other)));
    if (region === undefined) regions.push([id]);
    else region.push(id);
  }
  return regions;
}
