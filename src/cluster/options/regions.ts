/** The option `regions`: its checks, and which links it delays. The command and the benchmark share them. */
import { invalid } from '../../base/errors/errors.ts';

/** The node ids of each region. */
export type Regions = readonly (readonly number[])[];

export const MAX_LINK_DELAY_MS = 5_000;
const MAX_SHOWN_IDS = 10;

/** Returns a checked copy. */
export function checkRegions(given: unknown): Regions {
  const isRegion = (ids: unknown): ids is number[] =>
    Array.isArray(ids) && Array.from(ids).every((id) => Number.isSafeInteger(id) && id > 0);
  if (!Array.isArray(given) || !Array.from(given).every(isRegion))
    throw invalid('regions must be arrays of node ids, such as [[1, 2], [3, 4, 5]].');
  const regions = (given as Regions).map((ids) => [...ids]);
  const seen = new Set<number>();
  for (const id of regions.flat()) {
    if (seen.has(id)) throw invalid(`Node ${id} is listed twice in the regions. Each node belongs to one region.`);
    seen.add(id);
  }
  return regions;
}

/** A node that is not listed is its own region. */
export function crossesRegions(regions: Regions, [a, b]: readonly [number, number]): boolean {
  return !regions.some((ids) => ids.includes(a) && ids.includes(b));
}

/** Puts a node into the region of the node `regionOf`, or else into a new one. A returning node keeps its region. */
export function joinRegion(regions: Regions, id: number, regionOf = id): Regions {
  const known = regions.some((ids) => ids.includes(regionOf)) ? regions : [...regions, [regionOf]];
  return known.map((ids) => (ids.includes(regionOf) && !ids.includes(id) ? [...ids, id] : ids));
}

interface Distances {
  readonly regions: Regions;
  readonly linkDelayMs: number;
  readonly electionTimeoutMs: number;
}

/** The warnings of a start, for settings that work but are probably a mistake. */
export function describeDoubtfulRegions(
  { regions, linkDelayMs, electionTimeoutMs }: Distances,
  nodeIds: readonly number[],
): string[] {
  const missing = regions.flat().filter((id) => !nodeIds.includes(id));
  const more = missing.length > MAX_SHOWN_IDS ? ` and ${missing.length - MAX_SHOWN_IDS} more` : '';
  if (missing.length > 0)
    return [
      `The regions list ${missing.slice(0, MAX_SHOWN_IDS).join(', ')}${more}, but the cluster has only the nodes ${nodeIds.join(', ')}. ` +
        'Correct the list, or start it with more nodes. A node that is added later is its own region unless it gets regionOf.',
    ];
  if (regions.some((ids) => ids.length === nodeIds.length))
    return ['All nodes are in one region, so no link is delayed. List two regions or more.'];
  if (2 * linkDelayMs < electionTimeoutMs) return [];
  return [
    `A round trip between regions takes ${2 * linkDelayMs} ms, but the election timeout is only ${electionTimeoutMs} ms. ` +
      'A majority that spans regions cannot keep a leader. Leave out the election timeout, so that it grows to fit.',
  ];
}
