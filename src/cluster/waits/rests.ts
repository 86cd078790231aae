/** The pauses between the looks of one wait. Each ends as soon as something happens on a broker. */
import type { Clock } from '../../time/clock.js';
import type { BrokerSet } from '../hosts/broker-set.js';

/** Not everything shows on a broker, such as a limit that passes. The longer a wait lasts, the less often it looks. */
const SHORTEST_SILENCE_MS = 10;
const LONGEST_SILENCE_MS = 50;
/** Steady traffic must not keep the host looking. */
const LONGEST_GAP_MS = 10;

export interface RestingCluster {
  readonly brokers: Pick<BrokerSet, 'stirredSince'>;
  readonly clock: Clock;
  /** It may end earlier. Rejects once the cluster has stopped. */
  readonly sleep: (ms: number) => Promise<void>;
}

/** `limitMs`: nothing can change before then without showing on a broker. */
export type Rest = (limitMs?: number) => Promise<void>;

/** Call this before the first look. */
export function createRest({ brokers, clock, sleep }: RestingCluster): Rest {
  const beganMs = clock.now();
  let lookedAt = clock.unixMs();
  return async (limitMs) => {
    const waitedMs = clock.now() - beganMs;
    const silenceMs = limitMs ?? Math.min(Math.max(waitedMs / 2, SHORTEST_SILENCE_MS), LONGEST_SILENCE_MS);
    const gapMs = Math.min(waitedMs / 10, LONGEST_GAP_MS);
    const stirred = Promise.all([brokers.stirredSince(lookedAt), gapMs < 1 ? null : sleep(gapMs)]);
    await Promise.race([stirred, sleep(silenceMs)]);
    lookedAt = clock.unixMs();
  };
}
