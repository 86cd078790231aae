/** The account of what was written to one topic: lost, missing, doubled, reordered and late messages. */
import { counted } from '../../text/words.js';
import { SERVICE_LISTENER } from '../service/service.js';
import { isCommit, isDiscarded, isTransactional, textIn, type Write } from '../recording.js';
import { seconds } from '../words.js';
import { append, keyOf, type Account, type Group } from './account.js';
import type { Balance } from './balance.js';
import { nameOf, NOTICEABLE_MS, timeOf, type Comparison, type Evidence } from './comparison.js';
import { REMEDIES } from './remedies.js';

/** What the accounts of the readers add. */
export interface Reading {
  /** The groups that have committed as much as without the fault. */
  readonly finished: readonly Group[];
  /** Null: nothing was delivered again. `share`: the largest part of its input that any reader got again. */
  readonly repeated: { readonly since: number; readonly share: number; readonly remedy: string | undefined } | null;
}

interface Case extends Balance, Reading {
  readonly comparison: Comparison;
  readonly attempts: readonly Write[];
  readonly balances: ReadonlyMap<string, Balance>;
}

/** No client repeats a write after this. */
const FINAL_ERROR = 'TOPIC_AUTHORIZATION_FAILED';
/** A test may wait only some tenths of a second. */
const BRIEF_MS = 250;

export function ofWrites(comparison: Comparison, balances: ReadonlyMap<string, Balance>, reading: Reading): Evidence[] {
  return [...balances.values()].flatMap((balance): Evidence[] => {
    const attempts = comparison.run.attempts.get(balance.topic) ?? [];
    const isBlind = ({ attempts: all }: Account): boolean =>
      all.get(balance.topic)?.some(({ digests, count }) => digests.length < count) === true;
    if ([comparison.run, ...comparison.quiet].some(isBlind))
      return [{ kind: 'short', text: `The record does not have all messages of topic ${balance.topic}.` }];
    const own = { ...balance, ...reading, comparison, attempts, balances };
    return [...(lost(own) ?? missing(own) ?? surplus(own)), ...doubled(own), ...reordered(own), ...late(own)];
  });
}

function writerOf({ comparison }: Case, write: Write): string {
  return nameOf(comparison.run.partyOf(write.request).client);
}

function acksOf({ request }: Write): unknown {
  return request.request['acks'];
}

/** The client took these writes for done, and the leader died with them. */
function lost(own: Case): Evidence[] | null {
  const { hit } = own.comparison;
  const isTaken = (write: Write): boolean =>
    acksOf(write) === 0 || (acksOf(write) === 1 && write.error === null && !write.request.closed);
  const writes = own.attempts.filter((write) => isDiscarded(write, hit) && isTaken(write));
  const count = writes.flatMap(({ digests }) => digests).filter(own.lacks).length;
  const [first] = writes;
  if (count === 0 || first === undefined) return null;
  const fact = `Writes of ${writerOf(own, first)} to topic ${own.topic}: ${counted(count, 'message', 'was')}`;
  // Other writes than the one that was held may have reached a follower before the links were cut.
  if (writes.every(({ request }) => request.fault !== hit.faultId))
    return [
      {
        kind: 'unfinished',
        text: `${fact} taken without acks=all by the leader that then died.`,
        remedy: REMEDIES.useAcks,
      },
    ];
  const fate =
    acksOf(first) === 0 ? 'sent with acks=0 and lost' : 'acknowledged and lost: with acks=1, no follower had a copy';
  return [{ kind: 'lost', text: `${fact} ${fate}.`, remedy: REMEDIES.useAcks }];
}

function missing(own: Case): Evidence[] | null {
  const { comparison, topic, size, usual, tally } = own;
  if (own.missing === 0) return null;
  const counts = size < usual ? `it has ${size}, and ${usual} without the fault` : 'it has others in their place';
  const fact = `Topic ${topic} lacks ${counted(own.missing, 'message')}: ${counts}.`;
  // A write that dies with its service has not failed.
  const hasFailed = ({ digests, error }: Write): boolean =>
    (error !== null || comparison.hit.ended.length === 0) && digests.some((digest) => !tally.has(digest));
  const failed = own.attempts.filter(hasFailed);
  if (failed.length > 0) return afterFailure(own, failed, fact);
  const source = finishedSourceOf(own);
  const { run, hit } = comparison;
  const group = source ?? own.finished.find(({ name }) => hit.group !== null && name === run.groupLabel(hit.group));
  if (group === undefined) return [{ kind: 'short', text: fact }];
  const text = `${fact} Group ${group.name} has committed all its input.`;
  // How often a service writes a running total depends on its timing.
  if (run.compacted.has(topic) || hasDetour(own)) return [{ kind: 'short', text }];
  return [source === undefined ? { kind: 'unfinished', text } : { kind: 'harm', text, remedy: REMEDIES.commitLater }];
}

function afterFailure(own: Case, failed: readonly Write[], fact: string): Evidence[] {
  const last = failed.at(-1) as Write;
  const absent = new Set(failed.flatMap(({ digests }) => digests).filter((digest) => !own.tally.has(digest)));
  const writes = `Writes of ${writerOf(own, last)} to topic ${own.topic}: ${counted(absent.size, 'message', 'was')} ${fateOf(last)}`;
  const when = `The last attempt ${last.error === null ? 'came' : `got ${last.error},`} ${timeOf(own.comparison, last.request.at)}.`;
  if (isStillTried(own, failed, absent)) {
    const trying: Evidence = { kind: 'delay', text: `${writes}, and the client was still trying. ${when}` };
    return own.missing > absent.size ? [{ kind: 'short', text: fact }, trying] : [trying];
  }
  if (acksOf(last) === 0)
    return [
      {
        kind: 'harm',
        text: `${writes} and never sent again: with acks=0 the client gets no response.`,
        remedy: REMEDIES.useAcks,
      },
    ];
  const proof = proofOfMovingOn(own, failed, absent);
  if (proof === null || hasDetour(own))
    return [{ kind: 'unfinished', text: `${writes} and not sent again. ${when} ${fact}` }];
  const remedy = isTransactional(last) ? REMEDIES.rewind : REMEDIES.checkWrites;
  return [{ kind: 'harm', text: `${writes} and never sent again, although ${proof}. ${when} ${fact}`, remedy }];
}

/** A service may rightly put a message aside, as in a topic for dead letters. */
function hasDetour({ balances }: Case): boolean {
  return [...balances.values()].some(({ usual, size }) => usual === 0 && size > 0);
}

function fateOf(write: Write): string {
  if (write.error !== null) return 'refused';
  if (write.offset !== null && isTransactional(write)) return 'in a transaction that was not committed';
  return acksOf(write) === 0 ? 'refused' : 'left unanswered';
}

/**
 * A finished group of the topic's writer, which in both quiet runs is at work when the topic gets its first message.
 */
function finishedSourceOf({ comparison: { quiet }, topic, finished }: Case): Group | undefined {
  const leadsTo = (account: Account, name: string): boolean => {
    const group = account.groups.get(name);
    const first = account.stored.get(topic)?.[0]?.write.request;
    if (group === undefined || first === undefined || group.input.has(topic)) return false;
    const committedAt = group.requests.findLast(isCommit)?.at ?? 0;
    // A service is one program, so its write may also follow the last commit.
    const slackMs = first.listener === SERVICE_LISTENER ? NOTICEABLE_MS : 0;
    const isAtWork = [...group.input.values()].some(([delivery]) => delivery !== undefined && delivery.at <= first.at);
    return isAtWork && first.at <= committedAt + slackMs && group.includes(account.partyOf(first));
  };
  return finished.find(({ name }) => quiet.every((account) => leadsTo(account, name)));
}

/**
 * Each missing message is still under way: the run ended during the fault, within two of the client's pauses after an
 * attempt, and before anyone came to read.
 */
function isStillTried(
  { comparison: { run, hit } }: Case,
  failed: readonly Write[],
  absent: ReadonlySet<string>,
): boolean {
  if (hit.overAt !== null || failed.some(({ error }) => error === null || error === FINAL_ERROR)) return false;
  const attempts = new Map<string, number[]>();
  for (const { digests, request } of failed) for (const digest of digests) append(attempts, digest, request.at);
  const lastAt = failed.at(-1)?.request.at ?? 0;
  const reads = [...run.firstFetches, ...(run.recording.calls ?? []).filter(({ name }) => name === 'messages')];
  if (reads.some(({ at }) => at > lastAt)) return false;
  return [...absent].every((digest) => {
    const times = attempts.get(digest) ?? [];
    const longest = times.reduce((most, at, index) => Math.max(most, at - (times[index - 1] ?? at)), 0);
    return run.recording.endedAt - (times.at(-1) ?? 0) < 2 * longest;
  });
}

/** What the client did after the last failure of a missing message. Null: nothing. */
function proofOfMovingOn(own: Case, failed: readonly Write[], absent: ReadonlySet<string>): string | null {
  const { attempts, tally } = own;
  const group = finishedSourceOf(own);
  if (group !== undefined) return `group ${group.name} committed all its input`;
  const byDigest = (writes: readonly Write[]): Map<string, Write> =>
    new Map(writes.flatMap((write) => write.digests.map((digest) => [digest, write])));
  const newest = new Map<number, number>();
  for (const [digest, { partition, request }] of byDigest(attempts.toReversed())) {
    if (tally.has(digest)) newest.set(partition, Math.max(newest.get(partition) ?? 0, request.at));
  }
  const isPassed = [...byDigest(failed)].some(
    ([digest, { partition, request }]) => absent.has(digest) && (newest.get(partition) ?? 0) > request.answeredAt,
  );
  return isPassed ? 'the client wrote later messages to the same partition' : null;
}

/** Work that is done twice makes new messages if they have a time or a random id, and these can hide missing ones. */
function surplus({ comparison, topic, size, usual, isMatched, repeated, attempts }: Case): Evidence[] {
  const fact = `Topic ${topic} has ${counted(size, 'message')}, and ${usual} without the fault.`;
  const hasRedone = repeated !== null && attempts.some(({ request }) => request.at >= repeated.since);
  const most = Math.max(...comparison.quiet.map(({ stored }) => stored.get(topic)?.length ?? 0));
  if (isMatched || !hasRedone) return size > most ? [{ kind: 'note', text: fact }] : [];
  const text = `Topic ${topic} got ${counted(size - most, 'more message')} than without the fault.`;
  const more: Evidence[] = size > most ? [{ kind: 'duplicates', text }] : [];
  if (size >= usual + Math.ceil(usual * repeated.share)) return more;
  const reason = 'They differ from run to run, so the record cannot tell a repeated message from a missing one.';
  // A test that fails by itself leaves no surplus, so with one the failure is not flaky.
  return [{ kind: size > most ? 'unfinished' : 'short', text: `${fact} ${reason}` }, ...more];
}

function doubled(own: Case): Evidence[] {
  const { topic, copies, balances, comparison } = own;
  const isUnanswered = ({ original: { request, error } }: (typeof copies)[number]): boolean =>
    comparison.hit.ended.length === 0 && (request.closed || error !== null);
  const copy = copies.find(isUnanswered) ?? copies[0];
  if (copy === undefined) return [];
  const { original, write } = copy;
  const fact = `${counted(copies.length, 'message', 'was')} written twice to ${topic} by ${writerOf(own, write)}`;
  const [cause, remedy] = isUnanswered(copy) ? afterLostResponse(original, write) : afterResponse(own, original, write);
  // A transactional service rightly handles both copies of a message that another client has written twice.
  const hasOtherCause = [...balances.values()].some((other) =>
    other.copies.some((each) => !isTransactional(each.write)),
  );
  if (isTransactional(write) && !hasOtherCause)
    return [{ kind: 'harm', text: `${fact}, in transactions that were all committed.`, remedy }];
  return [{ kind: 'duplicates', text: `${fact}${cause}.`, remedy }];
}

/** Returns the end of a sentence, and the remedy. */
function afterLostResponse(first: Write, second: Write): [string, string] {
  if (first.producerId === -1) return [', which writes without idempotence', REMEDIES.beIdempotent];
  if (first.partition !== second.partition) return [', in two partitions', REMEDIES.giveKeys];
  return [', as a new write of an idempotent producer', REMEDIES.leaveRetries];
}

function afterResponse(
  { comparison: { run }, repeated }: Case,
  first: Write,
  second: Write,
): [string, string | undefined] {
  const between = run.recording.requests.filter(({ at }) => at >= first.request.at && at <= second.request.at);
  if (between.some(({ api, closed }) => api === 'EndTxn' && closed)) return ['', REMEDIES.commitAgain];
  const isNameless = run.recording.requests.some(
    (each) => each.api === 'TxnOffsetCommit' && textIn(each, 'memberId') === '',
  );
  if (isNameless) return ['', REMEDIES.nameMember];
  const isAfterDelivery = repeated !== null && repeated.since <= second.request.at;
  return isAfterDelivery ? [', after its input was delivered again', repeated.remedy] : ['', undefined];
}

/** Messages that the client sent after a refused one are before it in the log. */
function reordered({ comparison: { run, hit }, attempts, topic }: Case): Evidence[] {
  const at = attempts.findIndex(({ request, error }) => request.fault === hit.faultId && error !== null);
  const refused = attempts[at];
  if (refused === undefined) return [];
  const earlier = new Set(attempts.slice(0, at + 1).flatMap(({ digests }) => digests));
  const writer = keyOf(run.partyOf(refused.request));
  const log = (run.stored.get(topic) ?? [])
    .filter(({ write }) => write.partition === refused.partition && keyOf(run.partyOf(write.request)) === writer)
    .sort((one, other) => one.log - other.log || one.position - other.position);
  const end = log.findIndex(({ digest }) => digest === refused.digests[0]);
  const ahead = log.slice(0, Math.max(0, end)).filter(({ digest }) => !earlier.has(digest));
  if (ahead.length === 0) return [];
  const text = `The order changed: in partition ${refused.partition} of ${topic}, ${counted(ahead.length, 'later message')} overtook the refused one.`;
  const wasInFlight = ahead.some(({ write }) => write.request.at < refused.request.answeredAt);
  if (!wasInFlight) return [{ kind: 'harm', text, remedy: REMEDIES.stopAtFailure }];
  return [{ kind: 'harm', text, remedy: refused.producerId === -1 ? REMEDIES.keepOrder : undefined }];
}

/** The message that the fault struck is in the log, but came late. That explains no test that hung long afterwards. */
function late(own: Case): Evidence[] {
  const { hit, hasHung } = own.comparison;
  const struck = own.attempts.find(({ request }) => request.fault === hit.faultId);
  const digest = struck?.digests[0];
  if (struck === undefined || digest === undefined || own.lacks(digest) || hit.ended.length > 0) return [];
  const later = own.attempts.filter((write) => write.request.at >= hit.at && !isDiscarded(write, hit));
  const accepted = later.find(({ digests, error, request }) => digests.includes(digest) && !error && !request.closed);
  const lateMs = (accepted?.request.answeredAt ?? 0) - hit.at;
  const text = `The write of ${writerOf(own, struck)} to topic ${own.topic} was acknowledged ${seconds(lateMs)} after its first attempt.`;
  return lateMs < BRIEF_MS ? [] : [{ kind: lateMs < NOTICEABLE_MS || hasHung ? 'note' : 'delay', text }];
}
