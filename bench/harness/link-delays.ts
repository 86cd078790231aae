/** The dimension `linkDelayMs`: delays the links between the nodes, and fits the times of a benchmark to the delays. */
import { crossesRegions, type Regions } from '../../src/cluster/options/regions.ts';
import type { Cluster, ClusterOptions } from '../../src/index.ts';
import {
  DEFAULT_ELECTION_TIMEOUT_MS,
  DEFAULT_TIMEOUT_MS,
  fitElectionTimeoutMs,
  fitTimeoutMs,
} from '../../src/base/time/default-timeouts.ts';
import type { BenchmarkOptions, Load, Measurement } from './types.ts';

type Delays = Pick<BenchmarkOptions, 'linkDelayMs'>;

/** The least length of a run, in round trips at the longest delay. */
const ROUND_TRIPS_PER_RUN = 10;

export function longestRoundTripMs({ linkDelayMs = [0] }: Delays): number {
  return 2 * Math.max(...linkDelayMs);
}

export function fitRunMs(runMs: number, delays: Delays): number {
  return Math.max(runMs, ROUND_TRIPS_PER_RUN * longestRoundTripMs(delays));
}

/** Raises the timeouts that the load has not set. */
export function fitTimeouts(delays: Delays, given: ClusterOptions = {}): ClusterOptions {
  const delayMs = longestRoundTripMs(delays) / 2;
  if (delayMs === 0) return given;
  const {
    electionTimeoutMs = fitElectionTimeoutMs(delayMs),
    proposalTimeoutMs = fitTimeoutMs(DEFAULT_TIMEOUT_MS, delayMs),
  } = given;
  return { ...given, electionTimeoutMs, proposalTimeoutMs };
}

/** Empty unless `fitTimeouts` raises the election timeout for one of these loads. */
export function raisedElectionTimeout(delays: Delays, loads: readonly Load[]): Pick<Measurement, 'electionTimeoutMs'> {
  const electionTimeoutMs = fitElectionTimeoutMs(longestRoundTripMs(delays) / 2);
  const isUsed = loads.some(({ clusterOptions }) => clusterOptions?.electionTimeoutMs === undefined);
  return isUsed && electionTimeoutMs > DEFAULT_ELECTION_TIMEOUT_MS ? { electionTimeoutMs } : {};
}

/** Sets the delay of each direction of the links between regions. Other faults that the load has set stay. */
export async function delayLinks(cluster: Cluster, delayMs: number, regions: Regions = []): Promise<void> {
  const { links } = await cluster.metrics({ metadata: false });
  const selected = links.filter(({ ends }) => crossesRegions(regions, ends));
  for (const { from, to, faults } of selected.flatMap(({ directions }) => directions)) {
    const { delayMs: presentMs = 0, ...others } = faults;
    // Even a delay of 0 would count as a fault, under which a leader sends more messages.
    if (presentMs !== delayMs)
      await cluster.link(from, to).setFaults(delayMs === 0 ? others : { ...others, delayMs }, { from });
  }
}

/**
 * Makes the cluster's methods keep the delay, until the returned function is called. The delay is a fault, since other
 * builds may lack the option `linkDelayMs`. It follows each heal in the same turn, so that hardly a message passes
 * without it. The methods are replaced on the object itself, since `reset()` and `clear()` call its `heal()`.
 */
export function keepDelay(cluster: Cluster, getDelayMs: () => number, regions: Regions = []): () => void {
  const plain = {
    link: cluster.link.bind(cluster),
    heal: cluster.heal.bind(cluster),
    addNode: cluster.addNode.bind(cluster),
  };
  const isDelayed = (a: number, b: number): boolean => getDelayMs() > 0 && crossesRegions(regions, [a, b]);
  const restore = async (a: number, b: number): Promise<void> => {
    if (isDelayed(a, b)) await plain.link(a, b).setFaults({ delayMs: getDelayMs() });
  };
  const restoreToLowerIds = (a: number): Promise<void>[] =>
    cluster.nodeIds.filter((b) => b < a).map((b) => restore(a, b));
  cluster.link = (a, b) => {
    const link = plain.link(a, b);
    return {
      ...link,
      async heal() {
        await Promise.all([link.heal(), restore(a, b)]);
      },
      setFaults: (faults, options) =>
        link.setFaults(isDelayed(a, b) ? { ...faults, delayMs: faults.delayMs ?? getDelayMs() } : faults, options),
    };
  };
  cluster.heal = async () => {
    await Promise.all([plain.heal(), ...cluster.nodeIds.flatMap(restoreToLowerIds)]);
  };
  cluster.addNode = async (options) => {
    const node = await plain.addNode(options);
    await Promise.all(restoreToLowerIds(node.id));
    return node;
  };
  return () => void Object.assign(cluster, plain);
}
