/**
 * Tracks how often a fault has fired and when it ends. The host shares this memory with all brokers, or with the
 * registry. So a count holds for the whole cluster, and a fault ends without a message.
 */

export type FaultCounts = BigInt64Array;

const HITS = 0;
const LIMIT = 1;
/** Unix ms. 0: the fault has no duration, or has not fired yet. */
const ENDS_AT = 2;

export function createCounts(limit: number): FaultCounts {
  const counts = new BigInt64Array(new SharedArrayBuffer(3 * BigInt64Array.BYTES_PER_ELEMENT));
  counts[LIMIT] = BigInt(limit);
  return counts;
}

export function hitsOf(counts: FaultCounts): number {
  return Number(Atomics.load(counts, HITS));
}

export function leftOf(counts: FaultCounts, unixMs: number): number {
  const endsAt = Number(Atomics.load(counts, ENDS_AT));
  if (endsAt > 0 && unixMs >= endsAt) return 0;
  return Math.max(0, Number(Atomics.load(counts, LIMIT)) - hitsOf(counts));
}

/** Returns the number of this hit, beginning with 1. Null: the fault has ended. */
export function takeHit(counts: FaultCounts, unixMs: number, durationMs: number | null): number | null {
  for (;;) {
    const hits = Atomics.load(counts, HITS);
    if (leftOf(counts, unixMs) === 0) return null;
    if (Atomics.compareExchange(counts, HITS, hits, hits + 1n) !== hits) continue;
    if (hits === 0n && durationMs !== null) Atomics.store(counts, ENDS_AT, BigInt(unixMs + durationMs));
    return Number(hits) + 1;
  }
}

export function endCounts(counts: FaultCounts): void {
  Atomics.store(counts, LIMIT, 0n);
}
