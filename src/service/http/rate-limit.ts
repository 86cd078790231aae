/** Limits the requests of each client address with a token bucket. */
import { setNewest } from '../../base/collections/recent-map.ts';
import type { ServiceLimits } from '../limits.ts';

interface Bucket {
  requests: number;
  atMs: number;
}

type RateLimits = Pick<ServiceLimits, 'burstRequests' | 'requestsPerSecond' | 'addresses'>;

export interface RateLimit {
  /** Whether one more request from this address is allowed. */
  readonly take: (address: string) => boolean;
  /** Undoes the `take` that has just succeeded. */
  readonly refund: (address: string) => void;
}

export function createRateLimit(limits: RateLimits, nowMs: () => number): RateLimit {
  const { burstRequests, requestsPerSecond, addresses } = limits;
  /** Keyed by address. The one that was used last comes at the end. */
  const buckets = new Map<string, Bucket>();
  return {
    take(address) {
      const now = nowMs();
      const { requests, atMs } = buckets.get(address) ?? { requests: burstRequests, atMs: now };
      const available = Math.min(burstRequests, requests + ((now - atMs) * requestsPerSecond) / 1_000);
      const isWithin = available >= 1;
      setNewest(buckets, address, { requests: isWithin ? available - 1 : available, atMs: now }, addresses);
      return isWithin;
    },
    refund(address) {
      const bucket = buckets.get(address);
      if (bucket !== undefined) bucket.requests += 1;
    },
  };
}
