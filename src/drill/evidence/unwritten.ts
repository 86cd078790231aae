/** Classifies each message that is missing from a topic: lost, still in flight, or unknown. */
import { counted } from '../../base/text/words.ts';
import { isDiscarded, isTransactional, type Write } from '../recording.ts';
import { SERVICE_LISTENER } from '../service/service.ts';
import { contentOf, type Sent, type Stored } from './account.ts';
import { naming, NOTICEABLE_MS, timeOf, type Comparison, type Evidence } from './comparison.ts';
import { isOfSameProgram, type Group, type Receipt } from './groups.ts';
import type { Backlog } from './reading.ts';
import { numbersOf, type TopicComparison } from './topics.ts';

const USE_ACKS = 'Write with acks=all, and let the producer retry each write that fails.';
/** A write error that no client retries. */
const FINAL_ERROR = 'TOPIC_AUTHORIZATION_FAILED';

/** Tracing a refused message to its input takes a pass over the run, so only this many per topic are traced. */
const MAX_FOLLOWED = 1_000;

/** A missing message as the first quiet run has it, with its attempts in this run. */
interface MissingMessage {
  readonly usual: Stored;
  readonly attempts: readonly Sent[];
}

export function ofUnwritten(
  comparison: Comparison,
  balances: readonly TopicComparison[],
  backlogs: readonly Backlog[],
): Evidence[] {
  const lost = lostByLeader(comparison, balances);
  const gone = new Set(lost.map(contentOf));
  const failed = Map.groupBy(comparison.run.account.failed, contentOf);
  // A missing message may have been replaced by a different one, such as a dead letter. Find when the last unexpected
  // message was written.
  const otherAt = balances
    .filter(({ isComparable, stored, quiet }) => isComparable || quiet.some(({ length }) => stored.length > length))
    .flatMap(({ others }) => others)
    .reduce((last, { write }) => Math.max(last, write.request.at), -Infinity);
  const elsewhere = new Set(balances.flatMap(({ repeats }) => repeats.map(({ copy }) => copy.digest)));
  const hasGivenUp = hasBegunReading(comparison);
  const outcomeOf = ({ usual, attempts }: MissingMessage, number: number): Evidence['kind'] => {
    const at = attempts[0]?.write.request.at;
    if (isStillTried(comparison, attempts)) return hasGivenUp ? 'changed' : 'delay';
    if (backlogs.some((each) => each(usual, at ?? Infinity))) return 'delay';
    if (at === undefined) return 'unproven';
    const mayBeLost = number < MAX_FOLLOWED && otherAt < at && !elsewhere.has(usual.digest);
    return mayBeLost && isInputDone(comparison, { usual, attempts }) ? 'lost' : 'changed';
  };
  const ofBalance = (balance: TopicComparison): Evidence[] => {
    const absences = balance.missing
      .filter((usual) => !gone.has(contentOf(usual)))
      .map((usual) => ({ usual, attempts: failed.get(contentOf(usual)) ?? [] }));
    const tried = absences.filter(({ attempts }) => attempts.length > 0);
    const numbers = new Map(tried.map((each, number) => [each, number]));
    const outcomes = Map.groupBy(tried, (each) => outcomeOf(each, numbers.get(each) ?? 0));
    const unsent = absences.filter(({ attempts }) => attempts.length === 0);
    // A test that fails by itself also leaves input unprocessed.
    const isChanged = backlogs.length === 0 && comparison.quiet[0].groups.size > 0;
    const kind = isChanged ? 'changed' : unsent.every((each) => outcomeOf(each, 0) === 'delay') ? 'delay' : 'unproven';
    // Whether the topic holds a prefix of the messages in the quiet runs.
    const isBeginning = balance.isComparable && balance.others.length + balance.early.length === 0;
    // A refused message with random content, such as a generated id, appears in no quiet run, so it is looked up
    // separately.
    const known = new Set([...balance.stored, ...balance.missing].map(contentOf));
    const strays = balance.isComparable
      ? []
      : balance.failed.filter((each) => !known.has(contentOf(each)) && !gone.has(contentOf(each)));
    const unknown = Array.from(Map.groupBy(strays, contentOf).values(), (attempts) => ({ attempts }));
    return [
      ...(unknown.length > 0 ? [{ ...ofFailed(comparison, balance, 'changed', unknown), isNotable: false }] : []),
      ...Array.from(outcomes, ([outcome, all]) => ofFailed(comparison, balance, outcome, all)),
      ...(unsent.length > 0 && isBeginning
        ? [{ kind, text: numbersOf(balance), isNotable: true, isPrefix: true } as const]
        : []),
    ];
  };
  const byTopic = Map.groupBy(lost, ({ topic }) => topic).values();
  return [...Array.from(byTopic, (all) => ofLeader(comparison, all)), ...balances.flatMap(ofBalance)];
}

function acksOf({ request }: Write): unknown {
  return request.request['acks'];
}

/**
 * Returns lost messages that the client considered written. If the leader was killed, only the write that the fault
 * held back is certainly lost, since the others may have been replicated.
 */
function lostByLeader({ run: { account }, hit }: Comparison, balances: readonly TopicComparison[]): Sent[] {
  const missing = new Set(balances.flatMap((each) => each.missing.map(contentOf)));
  const stored = new Set(account.stored.map(({ topic, digest }) => `${topic} ${digest}`));
  return account.failed.filter((sent) => {
    const { write, topic, digest } = sent;
    const isAcknowledged = acksOf(write) === 0 || (write.error === null && !write.request.closed);
    const isDropped = account.mistaken.has(write) || (write.request.fault === hit.faultId && isDiscarded(write, hit));
    return isAcknowledged && isDropped && (missing.has(contentOf(sent)) || !stored.has(`${topic} ${digest}`));
  });
}

function ofLeader({ run }: Comparison, lost: readonly Sent[]): Evidence {
  const { write, topic } = lost[0] as Sent;
  const isMistaken = run.account.mistaken.has(write);
  const why = isMistaken
    ? 'the producer had used that sequence number for another write'
    : 'with acks=1, no follower had a copy';
  const outcome = acksOf(write) === 0 ? 'sent with acks=0 and lost' : `acknowledged and lost: ${why}`;
  const text = `Writes of ${run.account.nameOf(write.request)} to topic ${topic}: ${counted(lost.length, 'message', 'was')} ${outcome}.`;
  return { kind: 'lost', text: `${text} ${naming(lost)}`, remedy: isMistaken ? undefined : USE_ACKS };
}

function ofFailed(
  comparison: Comparison,
  { subject }: TopicComparison,
  kind: Evidence['kind'],
  all: readonly Pick<MissingMessage, 'attempts'>[],
): Evidence {
  const lasts = all.map(({ attempts }) => attempts.at(-1) as Sent);
  const { write } = lasts.reduce((one, other) => (other.write.request.at > one.write.request.at ? other : one));
  const writers = new Set(lasts.map((each) => comparison.run.account.nameOf(each.write.request)));
  const isUncommitted = write.error === null && write.offset !== null && isTransactional(write);
  const isRefused = lasts.every((each) => each.write.error !== null);
  const how = isRefused ? 'refused' : isUncommitted ? 'in a transaction that was not committed' : 'sent';
  const tried = all.every(({ attempts }) => isStillTried(comparison, attempts))
    ? ', and the client was still trying'
    : ' and had not been stored when the run ended';
  const end = kind === 'lost' ? ' and never stored, although the input was committed' : tried;
  const when = `The last attempt ${write.error === null ? 'came' : `got ${write.error},`} ${timeOf(comparison, write.request)}.`;
  const text = `Writes of ${[...writers].join(' and ')} to topic ${subject}: ${counted(all.length, 'message', 'was')} ${how}${end}. ${naming(lasts)} ${when}`;
  return { kind, text, remedy: acksOf(write) === 0 && kind !== 'delay' ? USE_ACKS : undefined, isNotable: true };
}

/**
 * Whether the client may still have been retrying: the run ended during the fault, within two backoffs of an attempt.
 */
function isStillTried({ run, hit }: Comparison, attempts: readonly Sent[]): boolean {
  if (hit.overAt !== null || attempts.some(({ write }) => write.error === null || write.error === FINAL_ERROR))
    return false;
  const times = attempts.map(({ write }) => write.request.at);
  const longest = times.reduce((most, at, index) => Math.max(most, at - (times[index - 1] ?? at)), 0);
  return run.account.recording.endedAt - (times.at(-1) ?? 0) < 2 * longest;
}

/** Whether the test has begun to read. It has then stopped waiting for its producer, which may have given up. */
function hasBegunReading({ run: { account } }: Comparison): boolean {
  const { requests, calls = [] } = account.recording;
  const lastAt = account.failed.at(-1)?.write.request.at ?? 0;
  const fetches = requests.filter(({ api }) => api === 'Fetch');
  const earlier = new Set(fetches.filter(({ at }) => at <= lastAt).map(({ connection }) => connection));
  return (
    fetches.some(({ connection }) => !earlier.has(connection)) ||
    calls.some(({ name, at }) => name === 'messages' && at > lastAt)
  );
}

/**
 * Whether the input of a missing message is finished: each group that was active when the first quiet run wrote the
 * message has committed all that it received before the first attempt, and not all of that was delivered again after
 * the last.
 */
function isInputDone({ run, quiet }: Comparison, { usual, attempts }: MissingMessage): boolean {
  const first = (attempts[0] as Sent).write.request;
  const last = (attempts.at(-1) as Sent).write.request;
  const { request } = usual.write;
  const inputOf = (group: Group | undefined, at: number): Receipt[] =>
    [...(group?.receipts.values() ?? [])].filter(
      ({ message, times }) => message.topic !== usual.topic && times[0] <= at,
    );
  const atWork = (slackMs: number): Group[] =>
    [...quiet[0].groups.values()].filter((group) =>
      inputOf(group, request.at).some(({ committedAt }) => committedAt >= request.at - slackMs),
    );
  // The group may be unrelated to the writer, and then its commits say nothing about a writer that is still waiting.
  const hasGoneOn = run.account.stored.some(
    ({ write }) => write.request.clientId === last.clientId && write.request.at > last.answeredAt,
  );
  // A program that commits first writes a little later.
  const slackMs = hasGoneOn || request.listener === SERVICE_LISTENER ? NOTICEABLE_MS : 0;
  const own = atWork(slackMs).filter((group) => isOfSameProgram(group, request));
  const sources = own.length === 0 && hasGoneOn ? atWork(0) : own;
  const inputs = sources.map(({ name }) => inputOf(run.groups.get(name), first.at));
  const isCommitted = (input: readonly Receipt[]): boolean =>
    input.length > 0 && input.every(({ committedAt }) => committedAt < Infinity);
  return inputs.every(isCommitted) && inputs.flat().some(({ times }) => times.every((at) => at <= last.at));
}
