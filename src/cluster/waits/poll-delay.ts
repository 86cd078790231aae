/** The delays between the polls of one wait. Each ends as soon as there is activity on a broker. */
import type { Clock } from '../../time/clock.js';
import type { BrokerSet } from '../hosts/broker-set.js';

/**
 * The shortest poll interval. Some changes, such as an expiring time limit, cause no broker activity, so a wait polls
 * anyway: less often the longer it lasts.
 */
const SHORTEST_SILENCE_MS = 10;
const LONGEST_SILENCE_MS = 50;
/** The longest enforced gap between polls, which keeps steady traffic from making the host poll continuously. */
const LONGEST_GAP_MS = 10;

export interface PolledCluster {
  readonly brokers: Pick<BrokerSet, 'activitySince'>;
  readonly clock: Clock;
  /** May end early. Rejects once the cluster has stopped. */
  readonly sleep: (ms: number) => Promise<void>;
}

/** Waits until the next poll. `limitMs`: for this long, nothing can change without activity on a broker. */
export type PollDelay = (limitMs?: number) => Promise<void>;

/** Call this before the first poll. */
export function createPollDelay({ brokers, clock, sleep }: PolledCluster): PollDelay {
  const beganMs = clock.now();
  let polledAt = clock.unixMs();
  return async (limitMs) => {
    const waitedMs = clock.now() - beganMs;
    const silenceMs = limitMs ?? Math.min(Math.max(waitedMs / 2, SHORTEST_SILENCE_MS), LONGEST_SILENCE_MS);
    const gapMs = Math.min(waitedMs / 10, LONGEST_GAP_MS);
    const activitySeen = Promise.all([brokers.activitySince(polledAt), gapMs < 1 ? null : sleep(gapMs)]);
    await Promise.race([activitySeen, sleep(silenceMs)]);
    polledAt = clock.unixMs();
  };
}
