/** What became of the messages that one client wrote to one topic. */
import { committedRequests, isDiscarded, textIn, type Write } from '../traffic.js';
import { counted, seconds } from '../words.js';
import { digestsOf, distinctIn, type Output } from './account.js';
import { capital, nameOf, NOTICEABLE_MS, type Comparison, type Evidence } from './comparison.js';
import { finishedSourcesOf } from './sources.js';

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
/** No client repeats a write after these. */
const FINAL_ERRORS = ['TOPIC_AUTHORIZATION_FAILED'];
/** Longer than the first pause of any client before it repeats a write. */
const FIRST_PAUSE_MS = 600;

/** One output in the run with the fault. */
interface Case {
  readonly comparison: Comparison;
  readonly key: string;
  readonly output: Output;
  readonly stored: ReadonlySet<string>;
  /** How many different messages both quiet runs had at least. */
  readonly expected: number;
  /** Such as "of client shop to topic orders". */
  readonly whose: string;
}

export function ofWrites(comparison: Comparison): Evidence[] {
  const { run, quiet, earlier } = comparison;
  const silent = [...quiet.outputs].map(([key, output]): [string, Output] => [
    key,
    { ...output, attempts: [], lasting: [] },
  ]);
  return [...new Map<string, Output>([...silent, ...run.outputs])].flatMap(([key, output]) => {
    const expected = Math.min(...[quiet, earlier].map(({ outputs }) => distinctIn(outputs.get(key)?.lasting)));
    const whose = `of ${nameOf(output.client)} to topic ${output.topic}`;
    const own = { comparison, key, output, expected, whose, stored: new Set(digestsOf(output.lasting)) };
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
  const writes = own.output.attempts.filter(
    (write) => isDiscarded(write, hit) && write.error === null && acksOf(write) !== -1,
  );
  const [{ size }, [first]] = [absentIn(writes, own), writes];
  if (size === 0 || first === undefined) return [];
  const fate =
    acksOf(first) === 0 ? 'sent with acks=0 and lost' : 'acknowledged and lost: with acks=1, no follower had a copy';
  return [{ kind: 'harm', text: `Writes ${own.whose}: ${counted(size, 'message', 'was')} ${fate}.`, remedy: USE_ACKS }];
}

/** Messages that were refused or aborted, and are not in the log. If the topic has enough others, they were made anew. */
function unwritten(own: Case): Evidence[] {
  const { output, comparison, stored, expected } = own;
  const { hit, run } = comparison;
  const isFailed = ({ request, error, offset }: Write): boolean =>
    (request.at >= hit.at || request.fault === hit.faultId) &&
    offset === null &&
    (error !== null || request.closed || request.request['acks'] === 0);
  const isOpen = (write: Write): boolean => write.digests.some((digest) => !stored.has(digest));
  const aborted = abortedIn(run.traffic.requests, output.attempts).filter(isOpen);
  const writes = aborted.length > 0 ? aborted : output.attempts.filter(isFailed).filter(isOpen);
  const [first] = writes;
  if (first === undefined || stored.size >= expected) return [];
  const messages = `Writes ${own.whose}: ${counted(absentIn(writes, own).size, 'message', 'was')}`;
  if (aborted.length > 0) return [afterAbort(own, aborted, `${messages} in a transaction that was not committed`)];
  if (acksOf(first) !== 0) return [afterRefusal(own, writes, `${messages} refused`)];
  return [
    {
      kind: 'harm',
      text: `${messages} refused and never sent again: with acks=0 the client gets no response.`,
      remedy: USE_ACKS,
    },
  ];
}

/** The last commit of a run may be missing from the record, since the test can end before its response. */
function abortedIn(requests: readonly Write['request'][], attempts: readonly Write[]): Write[] {
  if (attempts.every(({ request }) => textIn(request, 'transactionalId') === '')) return [];
  const isCommitted = committedRequests(requests);
  const ends = requests.filter(({ api }) => api === 'EndTxn' || api === 'InitProducerId');
  const endedAt = new Map(ends.map((end) => [textIn(end, 'transactionalId'), end.at]));
  return attempts.filter(
    ({ request, offset }) =>
      offset !== null && !isCommitted(request) && request.at <= (endedAt.get(textIn(request, 'transactionalId')) ?? 0),
  );
}

function afterAbort(own: Case, writes: readonly Write[], fact: string): Evidence {
  const proof = proofOfGivingUp(own, writes);
  if (proof === null) return { kind: 'doubt', text: `${fact}. The record ends before they were written again.` };
  return { kind: 'harm', text: `${fact}, and never sent again, ${proof}.`, remedy: REWIND };
}

function afterRefusal(own: Case, writes: readonly Write[], fact: string): Evidence {
  const { endedAt } = own.comparison.run.traffic;
  const [digest = ''] = absentIn(writes, own);
  const times = writes.filter(({ digests }) => digests.includes(digest)).map(({ request }) => request.at);
  const isFinal = FINAL_ERRORS.includes(writes.at(-1)?.error ?? '');
  const isPending = !isFinal && endedAt < nextAttemptAfter(times);
  const proof = isPending && times.length > 1 && !hasMovedOn(own, writes) ? null : proofOfGivingUp(own, writes);
  if (proof !== null) {
    const isPartial = writes.some(({ error }) => error === 'NOT_LEADER_OR_FOLLOWER');
    return {
      kind: 'harm',
      text: `${fact} and never sent again, ${proof}.`,
      remedy: READ_REPORTS + (isPartial ? SEND_SINGLY : ''),
    };
  }
  const attempts = counted(times.length, 'attempt');
  if (isPending && times.length > 1)
    return { kind: 'delay', text: `${fact}, and the client was still trying when the record ends, after ${attempts}.` };
  if (isFinal)
    return {
      kind: 'doubt',
      text: `${fact} and never sent again. The client went no further, so it may have stopped on purpose.`,
    };
  return {
    kind: 'doubt',
    text: `${fact}, with ${attempts}. The record does not show whether the client gave up or the test closed it.`,
  };
}

/** The latest time for it. Clients double their pauses up to a limit, and vary them by a fifth. */
function nextAttemptAfter(times: readonly number[]): number {
  const [last = 0, before, earlier] = times.toReversed();
  if (before === undefined) return last + FIRST_PAUSE_MS;
  const growth = earlier === undefined ? 2 : Math.min(2, Math.max(1, (last - before) / (before - earlier)));
  return last + 1.6 * growth * (last - before) + 100;
}

/** Null: the client may only have been stopped too early. */
function proofOfGivingUp(own: Case, writes: readonly Write[]): string | null {
  const groups = finishedSourcesOf(own.comparison, own.key);
  if (groups.length > 0) return `although group ${groups.join(' and ')} committed all its input as done`;
  if (hasMovedOn(own, writes)) return 'although the client wrote later messages to the same partition';
  return own.comparison.hasHung && !isPendingAtEnd(own, writes) ? 'however long the drill waited' : null;
}

function isPendingAtEnd({ comparison }: Case, writes: readonly Write[]): boolean {
  return comparison.run.traffic.endedAt < nextAttemptAfter([...new Set(writes.map(({ request }) => request.at))]);
}

/** A new message has followed the last attempt of an absent one into its partition, and is not that one made anew. */
function hasMovedOn(own: Case, writes: readonly Write[]): boolean {
  const { output, stored, expected, comparison, key } = own;
  const absent = absentIn(writes, own);
  const usual = new Set(digestsOf(comparison.quiet.outputs.get(key)?.lasting));
  if (![...absent].every((digest) => usual.has(digest)) && stored.size + absent.size < expected) return false;
  const lastAt = new Map<string, Write>();
  for (const write of writes) for (const digest of write.digests) if (absent.has(digest)) lastAt.set(digest, write);
  const firstAt = new Map<string, number>();
  for (const { digests, request } of output.attempts.toReversed())
    for (const digest of digests) firstAt.set(digest, request.at);
  const newest = new Map<number, number>();
  for (const { partition, digests } of output.lasting) {
    for (const digest of digests) newest.set(partition, Math.max(newest.get(partition) ?? 0, firstAt.get(digest) ?? 0));
  }
  return [...lastAt.values()].some(({ partition, request }) => (newest.get(partition) ?? 0) > request.at);
}

/** Fewer messages than in the quiet runs, of which the brokers have refused none. */
function shortfall({ comparison, key, output, stored, expected }: Case): Evidence[] {
  if (stored.size >= expected) return [];
  const text = `${capital(nameOf(output.client))} wrote ${counted(stored.size, 'different message')} to topic ${output.topic}, and ${expected} without the fault`;
  const groups = finishedSourcesOf(comparison, key);
  if (groups.length === 0) return [{ kind: 'note', text: `${text}.` }];
  const remedy = comparison.remedy ?? COMMIT_LATER;
  return [
    { kind: 'harm', text: `${text}, although group ${groups.join(' and ')} committed all its input as done.`, remedy },
  ];
}

/** The message that the fault struck is in the log, but came late. */
function late({ comparison: { hit }, output, whose }: Case): Evidence[] {
  const struck = output.attempts.find(({ request }) => request.fault === hit.faultId);
  const [digest] = struck?.digests ?? [];
  const accepted = output.attempts.find(
    (write) =>
      write.digests.includes(digest ?? '') && write.error === null && !write.request.closed && !isDiscarded(write, hit),
  );
  const lateMs = (accepted?.request.answeredAt ?? 0) - hit.at;
  if (digest === undefined || lateMs < NOTICEABLE_MS) return [];
  return [{ kind: 'delay', text: `The write ${whose} succeeded ${seconds(lateMs)} after its first attempt.` }];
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
