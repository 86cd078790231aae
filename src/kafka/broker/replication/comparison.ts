/**
 * Chooses which replica's log should lead after a leader has loaded its own from disk. The files may have been
 * truncated, changed or replaced, and followers truncate whatever their leader lacks. So the leader serves no clients
 * until it has compared the logs.
 */
import type { Registration } from './leadership.ts';
import type { LogBounds } from '../log/log-recovery.ts';
import type { LogPosition } from './peer-messages.ts';

/** How long a leader waits for an unresponsive replica that should be running, if an in-sync log seems intact. */
const PATIENCE_MS = { inSync: 30_000, other: 2_000 };

export type Candidate = LogPosition & Registration;

export interface Comparison {
  /** The leader comes first. */
  readonly candidates: readonly [Candidate, ...Candidate[]];
  /** What the leader's log contained according to its checkpoint. */
  readonly expected: Omit<LogBounds, 'startOffset'>;
  readonly isr: readonly number[];
  /** The replicas that have not described their logs. */
  readonly silent: readonly { readonly id: number; readonly isUp: boolean }[];
  readonly waitedMs: number;
  /** The topic prefers data loss to having no leader: `unclean.leader.election.enable`. */
  readonly allowsLoss: boolean;
}

export type Verdict =
  | { readonly awaited: readonly number[] }
  /** `lost`: the number of offsets that were committed, as far as any replica knows, and that the best log lacks. */
  | { readonly best: Candidate; readonly isr: readonly Candidate[]; readonly lost: number };

export function compareLogs({ candidates, expected, isr, silent, waitedMs, allowsLoss }: Comparison): Verdict {
  const [own] = candidates;
  // An unclean election may have discarded messages that a replica in an older epoch considers committed.
  const witnesses = candidates.filter((each) => each === own || each.lastEpoch >= own.lastEpoch);
  const committed = Math.max(...witnesses.map(({ highWatermark }) => highWatermark));
  const lacks = ({ holes, offset }: Candidate): number => holes + Math.max(0, committed - offset);
  const isWhole = (each: Candidate): boolean => each.condition !== 'damaged' && lacks(each) === 0;
  const hasAll = (each: Candidate): boolean =>
    isWhole(each) && each.lastEpoch === expected.lastEpoch && each.offset >= expected.endOffset;
  const inSync = candidates.filter((each) => isr.includes(each.id) && isWhole(each));
  const proven = inSync.length > 0 ? inSync : candidates.filter(hasAll);
  const needsAll = proven.length === 0 && !allowsLoss;
  const awaited = silent.filter(
    ({ id, isUp }) => needsAll || (isUp && waitedMs < PATIENCE_MS[isr.includes(id) ? 'inSync' : 'other']),
  );
  if (awaited.length > 0) return { awaited: awaited.map(({ id }) => id) };
  const [best = own] = (proven.length > 0 ? proven : candidates).toSorted(
    (a, b) => lacks(a) - lacks(b) || b.lastEpoch - a.lastEpoch || b.offset - a.offset,
  );
  return { best, isr: inSync.length > 0 ? inSync : [best], lost: lacks(best) };
}
