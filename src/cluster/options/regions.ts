/** The option `regions`: its checks, and which links it delays. The command and the benchmark share them. */
import { invalid } from '../../errors/errors.js';

/** The node ids of each region. */
export type Regions = readonly (readonly number[])[];

export const MAX_LINK_DELAY_MS = 5_000;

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
