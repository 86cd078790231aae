/** Decides when the host moves the leadership, and where to. Pure: the caller passes the time. */
import { BLOCKED_AFTER_MS } from '../status.ts';
import { findMostApplied, isFit, type Candidate } from './fitness.ts';
import type { TransferReason } from './transfer-reason.ts';

const SHORTEST_BACKOFF_MS = 1_000;
/** The wait for one node doubles this often. */
const MAX_DOUBLINGS = 5;
/** Writes wait during an attempt, so the pause after a failed one is at least this multiple of its duration. */
const PAUSE_FACTOR = 3;
/** A transfer has also failed if its target loses the leadership within this time. */
const PROBATION_MS = 30_000;

export interface LeaderCheck {
  readonly now: number;
  readonly leaderId: number;
  readonly isLeaderBlocked: boolean;
  readonly isLeaderDiverged?: boolean;
  /** The leader runs a slow query whose caller still waits. The query would hold up the next leader too. */
  readonly isQueryRunning: boolean;
  readonly commitIndex: number;
  readonly nodes: readonly Candidate[];
}

export interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly reason: TransferReason;
}

interface Backoff {
  readonly failures: number;
  readonly endsAt: number;
}

export class TransferPolicy {
  readonly #preferred: readonly number[];
  /** By the id of the target, so that one flapping node does not keep the others from leading. */
  readonly #backoffs = new Map<number, Backoff>();
  #committedBefore = Number.POSITIVE_INFINITY;
  #pausedUntil = Number.NEGATIVE_INFINITY;
  /** Since when this preferred leader has been unfit while another preferred node was fit. */
  #lagging: { readonly id: number; readonly since: number } | null = null;
  #probation: { readonly id: number; readonly endsAt: number } | null = null;

  constructor(preferred: readonly number[]) {
    this.#preferred = preferred;
  }

  /** The commit index at the last check. Before the first one, no node has reached it. */
  get committedBefore(): number {
    return this.#committedBefore;
  }

  /** Call it at each check. Null: the leader stays. */
  decide(check: LeaderCheck): Transfer | null {
    const { now, leaderId: from } = check;
    const fit = check.nodes.filter((node) => isFit(node, this.#committedBefore));
    this.#committedBefore = check.commitIndex;
    const reason = this.#findReason(check, fit);
    if (reason === null || check.isQueryRunning || now < this.#pausedUntil) return null;
    // A diverged leader serves no command, so a target that has failed is still better.
    const isDue = (id: number): boolean => reason === 'diverged' || now >= (this.#backoffs.get(id)?.endsAt ?? now);
    const targets = fit.filter(({ id }) => id !== from && isDue(id));
    const preferred = findMostApplied(targets.filter(({ id }) => this.#preferred.includes(id)));
    const target = preferred ?? (reason === 'blocked' || reason === 'diverged' ? findMostApplied(targets) : undefined);
    return target === undefined ? null : { from, to: target.id, reason };
  }

  noteSuccess(to: number, now: number): void {
    this.#probation = { id: to, endsAt: now + PROBATION_MS };
  }

  /** Takes back the failure of a transfer whose target has become the leader after the time limit. */
  noteLateSuccess(to: number, now: number): void {
    const failures = (this.#backoffs.get(to)?.failures ?? 1) - 1;
    this.#backoffs.set(to, { failures, endsAt: now });
    this.#pausedUntil = now;
    this.noteSuccess(to, now);
  }

  /** Returns the number of failures since that node has last led for long. */
  noteFailure(to: number, tookMs: number, now: number): number {
    const pauseMs = Math.max(SHORTEST_BACKOFF_MS, PAUSE_FACTOR * tookMs);
    this.#pausedUntil = now + pauseMs;
    return this.#backOff(to, pauseMs, now);
  }

  /** Call it when the leader changes. `isIntended`: a user has moved the leadership, so the node has not failed. */
  noteLeader(id: number | null, now: number, isIntended: boolean): void {
    const probation = this.#probation;
    if (probation === null || probation.id === id) return;
    this.#probation = null;
    if (now >= probation.endsAt) this.#backoffs.delete(probation.id);
    else if (!isIntended) this.#backOff(probation.id, SHORTEST_BACKOFF_MS, now);
  }

  /** Under load, each replica is behind now and then. So a preferred leader is replaced only if that lasts. */
  #findReason(check: LeaderCheck, fit: readonly Candidate[]): TransferReason | null {
    const { now, leaderId, isLeaderBlocked, isLeaderDiverged } = check;
    const fitIds = fit.map(({ id }) => id).filter((id) => this.#preferred.includes(id));
    if (fitIds.length === 0 || fitIds.includes(leaderId)) this.#lagging = null;
    else if (this.#lagging?.id !== leaderId) this.#lagging = { id: leaderId, since: now };
    if (isLeaderDiverged === true) return 'diverged';
    if (isLeaderBlocked) return 'blocked';
    if (!this.#preferred.includes(leaderId)) return 'notPreferred';
    return this.#lagging !== null && now - this.#lagging.since >= BLOCKED_AFTER_MS ? 'lagging' : null;
  }

  #backOff(id: number, leastMs: number, now: number): number {
    const failures = this.#backoffs.get(id)?.failures ?? 0;
    this.#backoffs.set(id, { failures: failures + 1, endsAt: now + leastMs * 2 ** Math.min(failures, MAX_DOUBLINGS) });
    return failures + 1;
  }
}
