/** The delays between the polls of one wait. Each ends as soon as there is activity on a broker. */
import type { Clock } from '../../../base/time/clock.ts';
import type { BrokerSet } from '../hosts/broker-set.ts';
import { MAX_POLL_MS, MIN_POLL_MS } from '../../../kafka/broker/wait-durations.ts';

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
    const silenceMs = limitMs ?? Math.min(Math.max(waitedMs / 2, MIN_POLL_MS), MAX_POLL_MS);
    const gapMs = Math.min(waitedMs / 10, MIN_POLL_MS);
    const activitySeen = Promise.all([brokers.activitySince(polledAt), gapMs < 1 ? null : sleep(gapMs)]);
    await Promise.race([activitySeen, sleep(silenceMs)]);
    polledAt = clock.unixMs();
  };
}
