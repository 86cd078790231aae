/** What became of the messages that one client wrote to one topic. */
import { isCompacted, isDiscarded, sum, textIn, type Write } from '../traffic.js';
import { counted, seconds } from '../words.js';
import { digestsOf, keyOf, tallyOf, type Output } from './account.js';
import { capital, nameOf, NOTICEABLE_MS, type Comparison, type Evidence } from './comparison.js';
import { createFinishedSources, type Sources } from './sources.js';

const USE_ACKS = 'Write with acks=all, and let the producer retry until the next leader has the message.';
const READ_REPORTS =
  'Check the result of every write. When one has failed, send it again or stop, and do not commit the input that led to it.';
const SEND_SINGLY =
  ' If the client is kafkajs, call send() once for each partition: across brokers it can drop messages without an error.';
const REWIND =
  'When the commit of a transaction fails, abort, or create a new producer if it is fenced. Then go back to the committed offsets and do the work again.';
const COMMIT_LATER = 'Commit a message only once its work is done and its output is acknowledged.';
const KEEP_ORDER =
  'Keep the order with idempotence or with one request in flight. With kafkajs, await each send before the next.';
/** No client repeats a write after this. */
const FINAL_ERROR = 'TOPIC_AUTHORIZATION_FAILED';
/** A test may wait only some tenths of a second. */
const BRIEF_MS = 250;
/** Longer than the first pause of any client before it repeats a write. */
const FIRST_PAUSE_MS = 600;

/** One output in the run with the fault. */
interface Case {
  readonly comparison: Comparison;
  readonly key: string;
  readonly output: Output;
  /** How often each message is in the log. */
  readonly stored: ReadonlyMap<string, number>;
  /** The log has it less often than both quiet runs had. Tests often send the same message many times. */
  readonly isShort: (digest: string) => boolean;
  /** The messages in the log without new duplicates, and the same for each quiet run. */
  readonly size: number;
  readonly sizes: readonly number[];
  readonly sourcesOf: Sources;
  readonly isAborted: (write: Write) => boolean;
  /** Such as "of client shop to topic orders". */
  readonly whose: string;
}

export function ofWrites(comparison: Comparison): Evidence[] {
  const { run, quiet, earlier } = comparison;
  const ends = run.traffic.requests.filter(({ api }) => api === 'EndTxn' || api === 'InitProducerId');
  const endedAt = new Map(ends.map((end) => [textIn(end, 'transactionalId'), end.at]));
  // The last commit of a run may be missing from the record, since the test can end before its response.
  const isAborted = ({ request }: Write): boolean =>
    !run.isCommitted(request) && request.at <= (endedAt.get(textIn(request, 'transactionalId')) ?? 0);
  const sourcesOf = createFinishedSources(comparison);
  return [...new Map([...quiet.outputs, ...run.outputs])].flatMap(([key, known]) => {
    const output = run.outputs.get(key) ?? { ...known, attempts: [], lasting: [] };
    // A long record keeps no digests of its later messages.
    if (output.attempts.some(({ digests, count }) => digests.length < count)) return [];
    const stored = tallyOf(output.lasting);
    const before = [quiet, earlier].map(({ outputs }) => tallyOf(outputs.get(key)?.lasting));
    const usualOf = (digest: string): number => Math.max(1, Math.min(...before.map((tally) => tally.get(digest) ?? 0)));
    const [size = 0, ...sizes] = [stored, ...before].map((tally) =>
      sum([...tally].map(([digest, count]) => Math.min(count, usualOf(digest)))),
    );
    const isShort = (digest: string): boolean => (stored.get(digest) ?? 0) < usualOf(digest);
    const whose = `of ${nameOf(output.client)} to topic ${output.topic}`;
    const own = { comparison, key, output, stored, isShort, size, sizes, sourcesOf, isAborted, whose };
    const gaps = [...lost(own), ...unwritten(own)];
    return [...(gaps.length > 0 ? gaps : [...shortfall(own), ...late(own)]), ...overtaken(own)];
  });
}

/** The messages of these writes that are not in the log. */
function absentIn(writes: readonly Write[], { stored }: Case): Set<string> {
  return new Set(digestsOf(writes).filter((digest) => !stored.has(digest)));
}

function acksOf({ request }: Write): unknown {
  return request.request['acks'];
}

function lost(own: Case): Evidence[] {
  const { hit } = own.comparison;
  const isTaken = (write: Write): boolean =>
    acksOf(write) === 0 || (acksOf(write) === 1 && write.error === null && !write.request.closed);
  const writes = own.output.attempts.filter((write) => isDiscarded(write, hit) && isTaken(write));
  const [{ length }, [first]] = [digestsOf(writes).filter(own.isShort), writes];
  if (length === 0 || first === undefined) return [];
  const fact = `Writes ${own.whose}: ${counted(length, 'message', 'was')}`;
  // Other writes than the one that was held may have reached a follower before the links were cut.
  if (writes.every(({ request }) => request.fault !== hit.faultId))
    return [{ kind: 'doubt', text: `${fact} taken without acks=all by the leader that then died.`, remedy: USE_ACKS }];
  const fate =
    acksOf(first) === 0 ? 'sent with acks=0 and lost' : 'acknowledged and lost: with acks=1, no follower had a copy';
  return [{ kind: 'harm', text: `${fact} ${fate}.`, remedy: USE_ACKS }];
}

/** Messages that were refused or aborted, and are not in the log. If the topic has enough others, the client has replaced them. */
function unwritten(own: Case): Evidence[] {
  const [{ output, stored, size, sizes, isAborted }, { hit, remedy = REWIND }] = [own, own.comparison];
  const isFailed = ({ request, error, offset }: Write): boolean =>
    (request.at >= hit.at || request.fault === hit.faultId) &&
    offset === null &&
    (error !== null || (hit.ended.length === 0 && (request.closed || request.request['acks'] === 0)));
  const isOpen = (write: Write): boolean => write.digests.some((digest) => !stored.has(digest));
  const aborted = output.attempts.filter((write) => write.offset !== null && isAborted(write) && isOpen(write));
  const writes = aborted.length > 0 ? aborted : output.attempts.filter(isFailed).filter(isOpen);
  const [first] = writes;
  if (first === undefined || size >= Math.min(...sizes)) return [];
  const messages = `Writes ${own.whose}: ${counted(absentIn(writes, own).size, 'message', 'was')}`;
  if (aborted.length > 0) {
    const fact = `${messages} in a transaction that was not committed`;
    const open: Evidence = { kind: 'doubt', text: `${fact}. The record ends before they were written again.` };
    return [givenUp(own, writes, `${fact},`, remedy) ?? open];
  }
  const how = first.error === null ? 'left unanswered' : 'refused';
  if (acksOf(first) !== 0) return [afterRefusal(own, writes, `${messages} ${how}`)];
  const text = `${messages} refused and never sent again: with acks=0 the client gets no response.`;
  return [{ kind: 'harm', text, remedy: USE_ACKS }];
}

function afterRefusal(own: Case, writes: readonly Write[], fact: string): Evidence {
  const [digest = ''] = absentIn(writes, own);
  const times = writes.filter(({ digests }) => digests.includes(digest)).map(({ request }) => request.at);
  const isFinal = writes.at(-1)?.error === FINAL_ERROR;
  const isPartial = writes.some(({ error }) => error === 'NOT_LEADER_OR_FOLLOWER');
  const shown = givenUp(own, writes, fact, READ_REPORTS + (isPartial ? SEND_SINGLY : ''));
  if (shown !== null) return shown;
  const [attempts, { endedAt }] = [counted(times.length, 'attempt'), own.comparison.run.traffic];
  const trying = `${fact}, and the client was still trying ${seconds(endedAt - (times.at(-1) ?? 0))} before the record ends, after ${attempts}. If the test's output has an error of that write, that attempt was the last.`;
  if (!isFinal && times.length > 1 && endedAt < nextAttemptAfter(times)) return { kind: 'delay', text: trying };
  const text = isFinal
    ? `${fact} and never sent again. The record does not show whether the service noticed that.`
    : `${fact}, with ${attempts}. The record does not show whether the client gave up or the test closed it.`;
  return { kind: 'doubt', text };
}

/** The latest time for it. Clients double their pauses up to a limit, and vary them by a fifth. */
function nextAttemptAfter(times: readonly number[]): number {
  const [last = 0, before, earlier] = times.toReversed();
  if (before === undefined) return last + FIRST_PAUSE_MS;
  const growth = earlier === undefined ? 2 : Math.min(2, Math.max(1, (last - before) / (before - earlier)));
  return last + 1.6 * growth * (last - before) + 100;
}

/** What followed the last attempt. Null: the client may only have been stopped too early. */
function givenUp(own: Case, writes: readonly Write[], fact: string, remedy: string): Evidence | null {
  const { run, quiet, hasHung } = own.comparison;
  const times = [...new Set(writes.map(({ request }) => request.at))];
  const lastAt = times.at(-1) ?? 0;
  const detour = detourOf(own, lastAt);
  if (detour !== '') return { kind: 'doubt', text: `${fact} and never sent again.${detour}` };
  const harm = (proof: string): Evidence => ({ kind: 'harm', text: `${fact} and never sent again, ${proof}.`, remedy });
  const { done, isSure } = own.sourcesOf(own.key);
  if (isSure) return harm(`although ${done}`);
  if (hasMovedOn(own, writes)) return harm('although the client wrote later messages to the same partition');
  if (hasHung && run.traffic.endedAt >= nextAttemptAfter(times)) return harm('however long the drill waited');
  // A test that comes to look for the messages takes the writing for finished.
  const readers = new Set(quiet.deliveries.get(own.output.topic)?.map(keyOf));
  const reader = run.firstFetches.find((fetch) => fetch.at > lastAt && readers.has(keyOf(run.partyOf(fetch))));
  if (reader === undefined) return null;
  const text = `${fact} and not sent again before ${nameOf(run.partyOf(reader).client)} came to read them.`;
  return { kind: 'doubt', text, remedy };
}

/** A service may rightly put a message that has failed aside, as in a dead-letter topic. Returns a sentence, or nothing. */
function detourOf({ comparison: { run, quiet }, output }: Case, since: number): string {
  const found = [...run.outputs].find(
    ([key, { lasting, client }]) =>
      !quiet.outputs.has(key) && client === output.client && (lasting.at(-1)?.request.at ?? 0) > since,
  );
  return found ? ` The client then wrote to topic ${found[1].topic}, which it does not without the fault.` : '';
}

/** After its last attempt to write a missing message, the client wrote another one to that partition, and not a replacement. */
function hasMovedOn(own: Case, writes: readonly Write[]): boolean {
  const [{ output, size, sizes, comparison, key }, absent] = [own, absentIn(writes, own)];
  const usual = tallyOf(comparison.quiet.outputs.get(key)?.lasting);
  if (![...absent].every((digest) => usual.has(digest)) && size + absent.size < Math.min(...sizes)) return false;
  const byDigest = (all: readonly Write[]): Map<string, Write> =>
    new Map(all.flatMap((write) => write.digests.map((digest) => [digest, write])));
  const [lasts, firsts] = [byDigest(writes), byDigest(output.attempts.toReversed())];
  const newest = new Map<number, number>();
  for (const [digest, { partition }] of byDigest(output.lasting))
    newest.set(partition, Math.max(newest.get(partition) ?? 0, firsts.get(digest)?.request.at ?? 0));
  const isPassed = ({ partition, request }: Write): boolean => (newest.get(partition) ?? 0) > request.answeredAt;
  return [...lasts].some(([digest, write]) => absent.has(digest) && isPassed(write));
}

/** Fewer messages than in the quiet runs, of which the brokers have refused none. */
function shortfall(own: Case): Evidence[] {
  const [{ key, output, size, sizes }, { run, hit, remedy = COMMIT_LATER }] = [own, own.comparison];
  if (size >= Math.min(...sizes)) return [];
  const fact = `${capital(nameOf(output.client))} wrote ${counted(size, 'message')} to topic ${output.topic}, and ${Math.min(...sizes)} without the fault`;
  const { done, isSure } = own.sourcesOf(key);
  if (done === '') return [{ kind: 'note', text: `${fact}.` }];
  const detour = detourOf(own, hit.at);
  const text = `${fact}, although ${done}.${detour}`;
  // How often a service writes a running total may depend on its timing.
  const isTable = run.traffic.topics.some((topic) => isCompacted(topic) && run.topicLabel(topic.name) === output.topic);
  const isProven = isSure && !isTable && sizes[0] === sizes[1] && detour === '';
  return [isProven ? { kind: 'harm', text, remedy } : { kind: 'doubt', text }];
}

/** The message that the fault struck is in the log, but came late. */
function late(own: Case): Evidence[] {
  const [{ output, whose }, { hit }] = [own, own.comparison];
  const digest = output.attempts.find(({ request }) => request.fault === hit.faultId)?.digests[0];
  if (digest === undefined || own.isShort(digest)) return [];
  const later = output.attempts.filter((write) => write.request.at >= hit.at && !isDiscarded(write, hit));
  const accepted = later.find(({ digests, error, request }) => digests.includes(digest) && !error && !request.closed);
  const lateMs = (accepted?.request.answeredAt ?? 0) - hit.at;
  const text = `The write ${whose} succeeded ${seconds(lateMs)} after its first attempt.`;
  return lateMs < BRIEF_MS ? [] : [{ kind: lateMs < NOTICEABLE_MS ? 'note' : 'delay', text }];
}

function overtaken({ comparison: { hit }, output }: Case): Evidence[] {
  const { attempts, lasting } = output;
  const refused = attempts.find(({ request, error }) => request.fault === hit.faultId && error !== null);
  if (refused === undefined) return [];
  const earlier = new Set(digestsOf(attempts.slice(0, attempts.indexOf(refused) + 1)));
  const beside = lasting.filter(({ partition }) => partition === refused.partition);
  const log = digestsOf(beside.sort((one, other) => (one.offset ?? 0) - (other.offset ?? 0)));
  const before = log.slice(0, Math.max(0, log.indexOf(refused.digests[0] ?? '')));
  const count = before.filter((digest) => !earlier.has(digest)).length;
  if (count === 0) return [];
  const text = `The order changed: in partition ${refused.partition} of ${output.topic}, ${counted(count, 'later message')} overtook the refused one.`;
  return [{ kind: 'harm', text, remedy: refused.producerId === -1 ? KEEP_ORDER : undefined }];
}
