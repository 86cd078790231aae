/** What the test helpers have done to each simulated message, and the checks that the logs agree with that. */
import { must } from '../../base/errors/assert.ts';
import type { Leadership } from '../../kafka/broker/replication/leadership.ts';
import type { Replica } from '../../kafka/broker/replication/replica.ts';
import { readStoredRecords } from '../../kafka/protocol/stored-records.ts';
import { demand } from '../checks/violation.ts';
import { batchesOf } from './batches.ts';
import type { Instance } from './broker-world.ts';

/** The retention time of messages and of tombstones. It is far longer than a run. */
export const RETENTION_MS = 1_000_000_000;

export interface Outcome {
  /** The message's number is also its timestamp, since a tombstone has no value that could identify it. */
  readonly number: number;
  /** The most that the message may have aged: the sum of the `age()` calls that had not ended when it was sent. */
  mostMs: number;
  /** Whether a call of `clear()` had not ended when the message was sent. */
  mayBeCleared: boolean;
  isAcknowledged: boolean;
}

interface Stored {
  readonly outcome: Outcome;
  readonly offset: number;
  readonly key: string;
  readonly isTombstone: boolean;
}

interface Seen {
  /** A fingerprint that stays the same as long as the log has not changed. */
  readonly shape: string;
  readonly messages: readonly Stored[];
}

/** A call of `age()` that has ended, with the messages that were acknowledged before it began. */
interface EndedAge {
  readonly ms: number;
  readonly index: number;
  readonly outcomes: ReadonlySet<Outcome>;
  readonly leaderships: ReadonlySet<Leadership>;
}

const decoder = new TextDecoder();

export class MessageOutcomes {
  acknowledged = 0;
  readonly #all: Outcome[] = [];
  readonly #seen = new WeakMap<Leadership, Seen>();
  #leaderships = new Set<Leadership>();
  #running = { ms: 0, clears: false };
  /** Null if no `age()` has ended, or a clear has removed its marks. */
  #lastAge: EndedAge | null = null;

  create(): Outcome {
    const { ms, clears } = this.#running;
    const outcome = { number: this.#all.length, mostMs: ms, mayBeCleared: clears, isAcknowledged: false };
    this.#all.push(outcome);
    return outcome;
  }

  acknowledge(outcome: Outcome): void {
    outcome.isAcknowledged = true;
    this.acknowledged += 1;
  }

  /** Records the start of `age()`. Call the returned function at its end, with a metadata index that has the marks. */
  beginAge(ms: number): (index: number) => void {
    for (const outcome of this.#all) outcome.mostMs += ms;
    this.#running = { ms, clears: false };
    const outcomes = new Set(this.#all.filter(({ isAcknowledged }) => isAcknowledged));
    const leaderships = new Set(this.#leaderships);
    return (index) => {
      this.#running = { ms: 0, clears: false };
      this.#lastAge = { ms, index, outcomes, leaderships };
    };
  }

  beginClear(): () => void {
    for (const outcome of this.#all) outcome.mayBeCleared = true;
    this.#running = { ms: 0, clears: true };
    this.#lastAge = null;
    return () => {
      this.#running = { ms: 0, clears: false };
    };
  }

  checkCleared({ log, state }: Replica, end: number): void {
    demand(
      log.startOffset >= end,
      'cleared message is gone',
      () => `${state.key} begins at ${log.startOffset}, before ${end}`,
    );
  }

  /** Checks a broker's logs against their earlier contents, since a leader loses messages only by its own decision. */
  watch({ broker }: Instance): void {
    for (const replica of broker.replicas) {
      const { leadership, log } = replica;
      if (leadership === null) continue;
      this.#leaderships.add(leadership);
      const before = this.#seen.get(leadership);
      const shape = `${log.startOffset} ${log.endOffset} ${log.bytes} ${broker.imageIndex} ${this.#lastAge?.index ?? 0}`;
      if (before?.shape === shape) continue;
      const messages = this.#messagesOf(replica);
      this.#seen.set(leadership, { shape, messages });
      checkGone(replica, before?.messages ?? [], messages);
      for (const message of messages) this.#checkAge(replica, message, broker.imageIndex);
    }
  }

  #checkAge({ log, state, leadership }: Replica, { outcome, offset }: Stored, imageIndex: number): void {
    const agedMs = log.agedMs(offset);
    const describe = (): string =>
      `${state.key}: message ${outcome.number} at offset ${offset} is older by ${agedMs} ms`;
    demand(agedMs <= outcome.mostMs, 'later message is young', () => `${describe()}, and not by ${outcome.mostMs}`);
    const age = this.#lastAge;
    // Another leader may have messages that the one at the time of the call had lost.
    if (
      age === null ||
      imageIndex < age.index ||
      !age.outcomes.has(outcome) ||
      !age.leaderships.has(must(leadership, 'a leader'))
    )
      return;
    demand(agedMs >= age.ms, 'earlier message is aged', () => `${describe()}, after a call with ${age.ms}`);
  }

  #messagesOf({ log }: Replica): Stored[] {
    const records = [...batchesOf(log, log.startOffset, log.endOffset)].flatMap(({ batch }) =>
      readStoredRecords(batch),
    );
    return records.map(({ offset, key, value, timestamp }) => {
      const outcome = must(this.#all[timestamp], 'a message that was sent');
      return { outcome, offset, key: decoder.decode(key ?? undefined), isTombstone: value === null };
    });
  }
}

function checkGone({ state }: Replica, before: readonly Stored[], after: readonly Stored[]): void {
  const kept = new Set(after.map(({ offset }) => offset));
  for (const { outcome, offset, key, isTombstone } of before.filter((each) => !kept.has(each.offset))) {
    const isCompacted = state.compaction !== null;
    const isReplaced = isCompacted && [...before, ...after].some((each) => each.key === key && each.offset > offset);
    const hasExpired = outcome.mostMs > RETENTION_MS && (isTombstone || !isCompacted);
    const describe = (): string => `${state.key}: message ${outcome.number} at offset ${offset} is gone`;
    demand(outcome.mayBeCleared || isReplaced || hasExpired, 'helpers take only what they may', describe);
  }
}
