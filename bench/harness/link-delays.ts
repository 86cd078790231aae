/** The dimension `linkDelayMs`: delays the links between the nodes, and fits the times of a benchmark to the delays. */
import type { Cluster, ClusterOptions } from '../../src/index.js';
import { DEFAULT_ELECTION_TIMEOUT_MS, DEFAULT_TIMEOUT_MS } from '../../src/time/default-timeouts.js';
import type { BenchmarkOptions } from './types.js';

type Delays = Pick<BenchmarkOptions, 'linkDelayMs'>;

/** The least length of each time, in round trips at the longest delay. A call's timeout outlasts an election. */
const ROUND_TRIPS = { electionTimeout: 5, callTimeout: 20, run: 10 };

export function longestRoundTripMs({ linkDelayMs = [0] }: Delays): number {
  return 2 * Math.max(...linkDelayMs);
}

export function fitRunMs(runMs: number, delays: Delays): number {
  return Math.max(runMs, ROUND_TRIPS.run * longestRoundTripMs(delays));
}

/** Raises the timeouts that the load has not set. */
export function fitTimeouts(delays: Delays, given: ClusterOptions = {}): ClusterOptions {
  const roundTripMs = longestRoundTripMs(delays);
  if (roundTripMs === 0) return given;
  const {
    electionTimeoutMs = Math.max(DEFAULT_ELECTION_TIMEOUT_MS, ROUND_TRIPS.electionTimeout * roundTripMs),
    proposalTimeoutMs = Math.max(DEFAULT_TIMEOUT_MS, ROUND_TRIPS.callTimeout * roundTripMs),
  } = given;
  return { ...given, electionTimeoutMs, proposalTimeoutMs };
}

/** Sets the delay of each direction of every link. Other faults that the load has set stay. */
export async function delayLinks(cluster: Cluster, delayMs: number): Promise<void> {
  const { links } = await cluster.metrics({ metadata: false });
  for (const { from, to, faults } of links.flatMap(({ directions }) => directions)) {
    const { delayMs: presentMs = 0, ...others } = faults;
    // Even a delay of 0 would count as a fault, under which a leader sends more messages.
    if (presentMs !== delayMs)
      await cluster.link(from, to).setFaults(delayMs === 0 ? others : { ...others, delayMs }, { from });
  }
}
