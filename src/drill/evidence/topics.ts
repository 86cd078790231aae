/** Compares the messages of each test and topic with the quiet runs, key by key. */
import { counted } from '../../base/text/words.ts';
import { isTransactional, textIn } from '../recording.ts';
import type { Sent, Stored } from './account.ts';
import { naming, type Comparison, type Evidence } from './comparison.ts';

const BE_IDEMPOTENT =
  'Make the producer idempotent (enable.idempotence=true, or idempotent: true in kafkajs), and leave retries to it.';
const GIVE_KEYS =
  'Give each message a key: without one, the client repeats it in another partition, where idempotence cannot help.';
const NAME_MEMBER = "Send the offsets of a transaction with the consumer's current group metadata, to fence zombies.";

export interface TopicComparison {
  /** Such as "bills", or "bills in the test one". */
  readonly subject: string;
  readonly stored: readonly Stored[];
  readonly failed: readonly Sent[];
  readonly quiet: readonly [readonly Stored[], readonly Stored[]];
  /** The quiet runs have the same messages, in the same order for each key. */
  readonly isComparable: boolean;
  /** Messages that both quiet runs have and this run lacks, as the first quiet run stored them. */
  readonly missing: readonly Stored[];
  /** Messages that no quiet run has. */
  readonly others: readonly Stored[];
  readonly repeats: readonly { readonly original: Stored; readonly copy: Stored }[];
  /** Messages stored before an earlier message with the same key, or without that earlier message. */
  readonly early: readonly Stored[];
}

export function balancesOf({ run, quiet }: Comparison): TopicComparison[] {
  const keyOf = ({ test, topic }: Sent): string => `${topic} ${test}`;
  const all = [run, ...quiet].map(({ account }) => Map.groupBy(account.stored, keyOf));
  const failed = Map.groupBy(run.account.failed, keyOf);
  const hasTests = new Set([run, ...quiet].flatMap(({ account }) => account.stored.map(({ test }) => test))).size > 1;
  return Array.from(new Set(all.flatMap((each) => [...each.keys()])), (key) => {
    const [stored = [], one = [], other = []] = all.map((each) => each.get(key));
    const { test, topic } = (stored[0] ?? one[0] ?? other[0]) as Stored;
    const subject = `${topic}${hasTests && test !== '' ? ` in the test ${test}` : ''}`;
    return { subject, failed: failed.get(key) ?? [], ...balanceOf(stored, one, other) };
  });
}

function balanceOf(stored: Stored[], one: Stored[], other: Stored[]): Omit<TopicComparison, 'subject' | 'failed'> {
  const [now, first, second] = [stored, one, other].map((all) => Map.groupBy(all, ({ digest }) => digest));
  const countIn = (run: typeof now, { digest }: Stored): number => run?.get(digest)?.length ?? 0;
  // Identifies the sequence in which a message must keep its order. Messages without a key have one only if they share
  // a partition in all three runs.
  const laneOf = ({ digest, write, index }: Stored): string =>
    write.keyDigests?.[index] ??
    [now, first, second].map((run) => (run?.get(digest) ?? first?.get(digest))?.[0]?.partition).join();
  const [ids, idsOfOther] = [stored, other].map((all) => new Set(all.map(({ id }) => id)));
  const usual = new Set([...one, ...other].map(({ id }) => id));
  const known = stored.filter((each) => countIn(first, each) > 0);
  const repeats = stored.flatMap((copy) => {
    const original = now?.get(copy.digest)?.[0] ?? copy;
    return original === copy || usual.has(copy.id) ? [] : { original, copy };
  });
  return {
    stored,
    quiet: [one, other],
    isComparable: usual.size === one.length && usual.size === other.length && earlyIn(other, one, laneOf).length === 0,
    missing: one.filter(({ id }) => idsOfOther?.has(id) && !ids?.has(id)),
    others: [...(now?.values() ?? [])].flatMap(([each]) => (usual.has(each.id) ? [] : each)),
    repeats,
    early: earlyIn(known, one, laneOf),
  };
}

/**
 * Finds out-of-order messages. A message is in order if it is the next for its key or partition, or repeats one that
 * was.
 */
function earlyIn(
  messages: readonly Stored[],
  expected: readonly Stored[],
  laneOf: (message: Stored) => string,
): Stored[] {
  const lanes = Map.groupBy(expected.toReversed(), laneOf);
  const seen = new Set<string>();
  const early = messages.filter((message) => {
    const lane = lanes.get(laneOf(message));
    if (lane?.at(-1)?.digest !== message.digest) return !seen.has(message.digest);
    lane.pop();
    seen.add(message.digest);
    return false;
  });
  // A message that came too early looks like a duplicate if an equal one exists. Its key's sequence then stops
  // advancing, so report the message at which it is stuck.
  const stuck = new Set([...lanes.values()].flatMap((lane) => lane.at(-1)?.id ?? []));
  return early.length > 0 ? early : messages.filter(({ id }) => stuck.has(id));
}

export function numbersOf({ subject, stored, repeats, quiet }: TopicComparison): string {
  const size = `${counted(stored.length - repeats.length, 'message')}${repeats.length > 0 ? ' apart from repeats' : ''}`;
  return `Topic ${subject} has ${size}, and ${[...new Set(quiet.map(({ length }) => length))].join(' or ')} without the fault.`;
}

/** Reports where the topic's messages are not even a prefix of those in the quiet runs. */
export function ofTopic(comparison: Comparison, balance: TopicComparison): Evidence[] {
  const { subject, stored, quiet, others, missing, early } = balance;
  const numbers = numbersOf(balance);
  const changed = (text: string, remedy?: string): Evidence[] => [{ kind: 'changed', text, remedy, isNotable: true }];
  if (!balance.isComparable) {
    const text = `The runs cannot be compared, since the messages of topic ${subject} or their order differ between the quiet runs.`;
    const isNotable = quiet.every(({ length }) => length !== stored.length);
    return [{ kind: 'unproven', text: isNotable ? `${numbers} ${text}` : text, isNotable }];
  }
  if (others.length > 0) return changed(`${numbers} No quiet run has ${others.length} of them.`);
  const [first] = early;
  if (first === undefined) return [];
  if (missing.length > 0) return changed(`${numbers} They are not the first ones of the quiet runs.`);
  const lane = first.write.keyDigests?.[first.index] ? 'with its key' : 'of its partition';
  const text = `The order changed in topic ${subject}: a message came before an earlier one ${lane}.`;
  return changed(`${text} ${naming([first])}`, remedyForOrder(comparison, first));
}

/** Suggests a fix for reordering if a non-idempotent write was in flight together with a refused one. */
function remedyForOrder({ run }: Comparison, first: Stored): string | undefined {
  const { request, producerId, partition } = first.write;
  const wasInFlight = run.account.failed.some(
    ({ write: { request: refused, ...where } }) =>
      where.partition === partition &&
      refused.connection === request.connection &&
      refused.at <= request.at &&
      request.at < refused.answeredAt,
  );
  return wasInFlight && producerId === -1
    ? 'Keep the order with idempotence, or with one request in flight.'
    : undefined;
}

export function ofRepeats(
  { run: { account }, hit }: Comparison,
  { subject, repeats }: TopicComparison,
  all: readonly TopicComparison[],
): Evidence[] {
  if (repeats.length === 0) return [];
  const writers = new Set(repeats.map(({ copy }) => account.nameOf(copy.write.request)));
  const fact = `${counted(repeats.length, 'message', 'was')} written twice to ${subject} by ${[...writers].join(' and ')}`;
  // A transactional service rightly handles both copies of a message that another client has written twice.
  if (all.every((balance) => balance.repeats.every(({ copy }) => isTransactional(copy.write)))) {
    const isNameless = account.recording.requests.some(
      (each) => each.api === 'TxnOffsetCommit' && textIn(each, 'memberId') === '',
    );
    const remedy = isNameless ? NAME_MEMBER : undefined;
    return [{ kind: 'changed', text: `${fact}, in transactions that were all committed.`, remedy, isNotable: true }];
  }
  const unanswered = repeats.find(({ original: { write } }) => write.request.closed || write.error !== null);
  const [end, remedy] =
    unanswered && hit.ended.length === 0 && writers.size === 1 ? afterLostResponse(unanswered) : [''];
  return [{ kind: 'duplicates', text: `${fact}${end}.`, remedy, isNotable: true }];
}

function afterLostResponse({ original, copy }: TopicComparison['repeats'][number]): [end: string, remedy?: string] {
  if (original.write.producerId === -1) return [', which writes without idempotence', BE_IDEMPOTENT];
  const isAstray = original.partition !== copy.partition && !copy.write.keyDigests?.[copy.index];
  return isAstray ? [', in two partitions', GIVE_KEYS] : [', as a new write of an idempotent producer'];
}
