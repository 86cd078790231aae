/**
 * The in-flight messages of one share partition, from its start offset on: which member holds each, and its delivery
 * count. The rules are those of Kafka's share partitions. Pure: callers pass in batches and times.
 */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import { decodeRuns, encodeRuns, type StoredState } from '../../../metadata/groups/share/stored-deliveries.ts';
import { countBefore } from '../log/binary-search.ts';

export const Acknowledgement = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const;

/** Acquiring a whole batch may exceed the lock limit, but never this limit, so that the state can be stored. */
const MAX_OPEN_MESSAGES = 32_000;

export interface Range {
  readonly firstOffset: number;
  readonly lastOffset: number;
}

export interface Acquired extends Range {
  readonly deliveryCount: number;
}

export interface Acknowledged extends Range {
  /** Either one type for the whole range, or one for each offset. */
  readonly acknowledgeTypes: readonly number[];
}

export interface LogBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  /** The batch belongs to an aborted transaction, and the group uses read_committed. */
  readonly isSkipped: boolean;
}

/** The settings of the group, at one moment. */
export interface ShareRules {
  readonly maxDeliveries: number;
  readonly maxLocks: number;
  /** When a lock that is acquired now expires. */
  readonly lockEnd: number;
  readonly mayRenew: boolean;
  readonly hasDeadLetters: boolean;
}

export interface Wanted {
  readonly memberId: string;
  readonly maxRecords: number;
  /** New messages are acquired in ranges of about this size. */
  readonly batchSize: number;
  /** False: whole batches are acquired, even beyond `maxRecords`. */
  readonly isExact: boolean;
}

/** A range of adjacent messages in the same state. */
interface Run {
  first: number;
  last: number;
  state: StoredState | 'acquired';
  count: number;
  memberId: string;
  lockEnd: number;
  /** The range with which this run was first acquired. It is redelivered as a unit, unless it keeps failing. */
  readonly unit: Range;
}

export class Deliveries {
  #start: number;
  /** Contiguous runs, beginning at the start offset. */
  readonly #runs: Run[] = [];

  /** Restores the state that `stored` returned. */
  constructor(start: number, runs = '') {
    this.#start = start;
    for (const { length, state, count } of decodeRuns(runs)) this.#add(this.#end + length - 1, state, count);
  }

  /** The state to persist. As in Kafka, a delivery in progress is not counted yet. */
  get stored(): { readonly offset: number; readonly runs: string } {
    const runs = this.#runs.map(({ first, last, state, count }) => {
      const isHeld = state === 'acquired';
      return { length: last - first + 1, state: isHeld ? 'available' : state, count: count - Number(isHeld) } as const;
    });
    return { offset: this.#start, runs: encodeRuns(runs) };
  }

  get #end(): number {
    return (this.#runs.at(-1)?.last ?? this.#start - 1) + 1;
  }

  /** When the next lock ends. */
  get lockEnd(): number {
    return this.#runs.reduce((end, run) => (run.state === 'acquired' ? Math.min(end, run.lockEnd) : end), Infinity);
  }

  /** The messages that wait for the dead-letter topic. */
  get dead(): Acquired[] {
    return this.#runs.filter(({ state }) => state === 'dead').map(acquiredOf);
  }

  /**
   * Returns the offset to read from, and the minimum offset to read up to. Null: all messages are locked, and the lock
   * limit is reached.
   */
  nextRead(maxRecords: number, { maxLocks }: ShareRules): Range | null {
    const end = this.#end;
    const firstOffset = this.#runs.find(({ state }) => state === 'available')?.first ?? end;
    const room = maxLocks - (end - this.#start);
    if (firstOffset === end && room <= 0) return null;
    return { firstOffset, lastOffset: end + Math.max(0, Math.min(room, maxRecords)) - 1 };
  }

  /** `batches`: the log's batches from the offset that `nextRead` returned. */
  acquire(batches: readonly LogBatch[], wanted: Wanted, rules: ShareRules): Acquired[] {
    const first = batches[0];
    const last = batches.at(-1);
    if (first === undefined || last === undefined) return [];
    this.#skipRemoved(first.baseOffset);
    const room = rules.maxLocks - (this.#end - this.#start);
    const most = room > 0 ? Math.min(wanted.maxRecords, room) : wanted.maxRecords;
    const taken: Run[] = [];
    const goesOn = this.#takeReleased(taken, { ...wanted, maxRecords: most }, batches, rules);
    const left = most - sizeOf(taken);
    if (goesOn && room > 0 && left > 0) this.#takeNew(taken, { ...wanted, maxRecords: left }, batches);
    for (const run of taken) {
      Object.assign(run, { state: 'acquired', memberId: wanted.memberId, lockEnd: rules.lockEnd });
      run.count += 1;
    }
    const ranges = rangesOf(taken);
    const skipped = batches.filter(({ isSkipped }) => isSkipped);
    return skipped.length === 0 ? ranges : this.#withoutSkipped(ranges, skipped);
  }

  /** Compaction has removed the messages that were to be read before this offset. */
  #skipRemoved(offset: number): void {
    if (offset > this.#end) this.#add(offset - 1, 'finished', 0);
    for (const run of this.#within(this.#start, offset - 1)) if (run.state === 'available') run.state = 'finished';
    this.#advance();
  }

  /**
   * Acquires released messages. Returns false if the response must contain nothing else. Messages that keep failing are
   * delivered in ever smaller groups.
   */
  #takeReleased(taken: Run[], wanted: Wanted, batches: readonly LogBatch[], { maxDeliveries }: ShareRules): boolean {
    const slowFrom = Math.max(2, Math.ceil(maxDeliveries / 2));
    for (const [unit, runs] of this.#availableUpTo(batches.at(-1)?.lastOffset ?? -1)) {
      const left = wanted.maxRecords - sizeOf(taken);
      const late = runs.find(({ count }) => count >= slowFrom);
      if (left <= 0 || (late !== undefined && taken.length > 0)) return false;
      const share = late && (unit.lastOffset - unit.firstOffset + 1) >> (late.count - slowFrom + 1);
      const most = Math.min(Math.max(1, share ?? Infinity), wanted.isExact ? left : wholeBatches(batches, runs, left));
      taken.push(...this.#takeFrom(runs, most, maxDeliveries));
      if (late !== undefined) return false;
    }
    return true;
  }

  /** The available runs up to `last`, grouped by unit. */
  #availableUpTo(last: number): Map<Range, Run[]> {
    const units = new Map<Range, Run[]>();
    for (const run of this.#within(this.#start, last))
      if (run.state === 'available' && units.get(run.unit)?.push(run) === undefined) units.set(run.unit, [run]);
    return units;
  }

  /** A message on its final delivery attempt is delivered alone. */
  #takeFrom(runs: readonly Run[], most: number, maxDeliveries: number): Run[] {
    const taken: Run[] = [];
    for (let index = 0, left = most; left > 0 && index < runs.length; index += 1) {
      const run = runs[index] as Run;
      const isLast = maxDeliveries > 2 && run.count >= maxDeliveries - 1;
      if (isLast && taken.length > 0) break;
      this.#cut(run.first + (isLast ? 1 : Math.min(left, run.last - run.first + 1)));
      taken.push(run);
      left = isLast ? 0 : left - (run.last - run.first + 1);
    }
    return taken;
  }

  #takeNew(taken: Run[], { maxRecords, batchSize, isExact }: Wanted, batches: readonly LogBatch[]): void {
    const enough = this.#end + maxRecords - 1;
    const last = Math.min(endOfBatchWith(batches, enough), this.#start + MAX_OPEN_MESSAGES - 1);
    if (last < this.#end) return;
    for (const { baseOffset } of isExact ? [] : batches) {
      if (baseOffset <= last && baseOffset - this.#end >= Math.max(1, batchSize))
        taken.push(this.#add(baseOffset - 1, 'available', 0));
    }
    taken.push(this.#add(last, 'available', 0));
    if (isExact) this.#cut(enough + 1);
  }

  #withoutSkipped(ranges: readonly Range[], skipped: readonly LogBatch[]): Acquired[] {
    for (const { baseOffset, lastOffset } of skipped)
      for (const run of this.#within(baseOffset, lastOffset)) run.state = 'finished';
    const kept = ranges.flatMap(({ firstOffset, lastOffset }) => this.#within(firstOffset, lastOffset));
    const acquired = rangesOf(kept.filter(({ state }) => state === 'acquired'));
    this.#advance();
    return acquired;
  }

  /** Applies all acknowledgements or none. */
  acknowledge(memberId: string, batches: readonly Acknowledged[], rules: ShareRules): ErrorNumber {
    const parts = batches.flatMap(splitByType).filter(({ lastOffset }) => lastOffset >= this.#start);
    const changes: (readonly [Run, number])[] = [];
    for (const { firstOffset, lastOffset, type } of parts) {
      if (this.#runs.length === 0) return ErrorCode.INVALID_RECORD_STATE;
      if (lastOffset >= this.#end) return ErrorCode.INVALID_REQUEST;
      for (const run of this.#within(firstOffset, lastOffset)) {
        const isOwn = run.state === 'acquired' && run.memberId === memberId;
        if (!isOwn || (type === Acknowledgement.renew && !rules.mayRenew)) return ErrorCode.INVALID_RECORD_STATE;
        changes.push([run, type]);
      }
    }
    for (const [run, type] of changes) settle(run, type, rules);
    this.#advance();
    return ErrorCode.NONE;
  }

  /** Releases the messages that a member holds, or those whose locks have expired. Returns whether there were any. */
  release(which: { readonly memberId: string } | { readonly now: number }, rules: ShareRules): boolean {
    const isMeant = (run: Run): boolean =>
      'now' in which ? run.lockEnd <= which.now : run.memberId === which.memberId;
    const runs = this.#runs.filter((run) => run.state === 'acquired' && isMeant(run));
    for (const run of runs) settle(run, Acknowledgement.release, rules);
    this.#advance();
    return runs.length > 0;
  }

  shortenLocks(ms: number): void {
    for (const run of this.#runs) run.lockEnd -= ms;
  }

  /** Finishes messages that were written to the dead-letter topic or are no longer in the log. */
  finish({ firstOffset, lastOffset }: Range): void {
    if (lastOffset >= this.#end) this.#add(lastOffset, 'finished', 0);
    for (const run of this.#within(firstOffset, lastOffset)) run.state = 'finished';
    this.#advance();
  }

  /** Whether the state refers to messages beyond this log end offset, which the log has lost. */
  exceeds(end: number): boolean {
    return this.#end > end;
  }

  get start(): number {
    return this.#start;
  }

  #add(last: number, state: StoredState, count: number): Run {
    const first = this.#end;
    const run = { first, last, state, count, memberId: '', lockEnd: 0, unit: { firstOffset: first, lastOffset: last } };
    this.#runs.push(run);
    return run;
  }

  /** Splits the run that contains this offset, and returns the index of the run that begins there. */
  #cut(offset: number): number {
    const index = countBefore(this.#runs, ({ last }) => last < offset);
    const run = this.#runs[index];
    if (run === undefined || run.first >= offset) return index;
    this.#runs.splice(index + 1, 0, { ...run, first: offset });
    run.last = offset - 1;
    return index + 1;
  }

  #within(first: number, last: number): Run[] {
    return last < first ? [] : this.#runs.slice(this.#cut(first), this.#cut(last + 1));
  }

  #advance(): void {
    const open = this.#runs.findIndex(({ state }) => state !== 'finished');
    const finished = this.#runs.splice(0, open === -1 ? this.#runs.length : open);
    this.#start = (finished.at(-1)?.last ?? this.#start - 1) + 1;
  }
}

function settle(run: Run, type: number, { maxDeliveries, lockEnd, hasDeadLetters }: ShareRules): void {
  const fails = type === Acknowledgement.reject || (type === Acknowledgement.release && run.count >= maxDeliveries);
  if (type === Acknowledgement.renew) run.lockEnd = lockEnd;
  else if (fails && hasDeadLetters) run.state = 'dead';
  else run.state = type === Acknowledgement.release && !fails ? 'available' : 'finished';
}

function splitByType({ firstOffset, lastOffset, acknowledgeTypes }: Acknowledged): (Range & { type: number })[] {
  const parts: { firstOffset: number; lastOffset: number; type: number }[] = [];
  for (const [index, type] of acknowledgeTypes.entries()) {
    const before = parts.at(-1);
    if (before?.type === type) continue;
    if (before !== undefined) before.lastOffset = firstOffset + index - 1;
    parts.push({ firstOffset: firstOffset + index, lastOffset, type });
  }
  return parts;
}

/**
 * Messages that a former leader never delivered do not form a unit, so they end at a batch boundary, like new messages.
 */
function wholeBatches(batches: readonly LogBatch[], [run]: readonly Run[], wanted: number): number {
  return run?.count === 0 ? endOfBatchWith(batches, run.first + wanted - 1) - run.first + 1 : Infinity;
}

function endOfBatchWith(batches: readonly LogBatch[], offset: number): number {
  return (batches.findLast(({ baseOffset }) => baseOffset <= offset) ?? batches[0])?.lastOffset ?? -1;
}

function sizeOf(runs: readonly Run[]): number {
  return runs.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** Merges adjacent runs of one unit with the same delivery count into ranges. */
function rangesOf(runs: readonly Run[]): Acquired[] {
  const ranges: Acquired[] = [];
  for (const [at, run] of runs.entries()) {
    const before = runs[at - 1];
    const joins = before?.unit === run.unit && before.count === run.count && before.last + 1 === run.first;
    ranges.push({ ...acquiredOf(run), firstOffset: (joins ? ranges.pop()?.firstOffset : undefined) ?? run.first });
  }
  return ranges;
}

function acquiredOf({ first, last, count }: Run): Acquired {
  return { firstOffset: first, lastOffset: last, deliveryCount: count };
}
