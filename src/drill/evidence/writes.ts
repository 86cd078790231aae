/** What became of the messages that clients wrote. `written`: the lasting writes of the run. */
import {
  committedRequests,
  isDiscarded,
  lastingWrites,
  textIn,
  writesOf,
  type Aftermath,
  type Write,
} from '../traffic.js';
import { counted, seconds } from '../words.js';
import { digestsIn, hasCommittedAll, type Comparison, type Evidence } from './comparison.js';

/** Java and librdkafka pause for a second at most, and their timeouts often fall into such a pause. */
const LONG_PAUSE_MS = 1_300;
/** A client that has tried for this long has hardly given up just as the test ended. */
const LONG_EFFORT_MS = 4_000;

export function lostWrites(run: Aftermath, written: readonly Write[]): Evidence[] {
  const lost = writesOf(run).filter(
    (write) => isDiscarded(write, run.hit) && write.error === null && write.request.request['acks'] !== -1,
  );
  const [count, acks] = [absent(lost, written), Number(lost[0]?.request.request['acks'])];
  if (count === 0) return [];
  const fate = acks === 0 ? 'sent with acks=0 and lost' : 'acknowledged and lost: with acks=1, no follower had a copy';
  return [{ kind: 'harm', text: `${counted(count, 'message', 'was')} ${fate}.` }];
}

/** `isShort`: less was written than in the quiet run. Otherwise the service has made the messages again. */
export function refusedWrites(comparison: Comparison, written: readonly Write[], isShort: boolean): Evidence[] {
  const { run } = comparison;
  const { hit, endedAt } = run;
  const refused = writesOf(run).filter(
    ({ request, error, offset }) =>
      request.clientId === hit.clientId &&
      (request.at >= hit.at || request.fault === hit.faultId) &&
      offset === null &&
      (error !== null || request.closed || request.request['acks'] === 0),
  );
  const present = new Set(written.flatMap(keysOf));
  const count = absent(refused, written);
  if (count === 0 || !isShort) return [];
  const messages = `${counted(count, 'message', 'was')} refused and never sent again`;
  if (refused[0]?.request.request['acks'] === 0) {
    return [
      { kind: 'harm', text: `${messages}: with acks=0 the client gets no response.`, remedy: 'Write with acks=all.' },
    ];
  }
  const attempts = pendingAttempts(
    refused.filter((write) => keysOf(write).some((key) => !present.has(key))),
    endedAt,
  );
  if (attempts.length === 0 || hasCommittedAll(comparison)) return [{ kind: 'harm', text: `${messages}.` }];
  const [first = 0, last = 0, before = 0] = [attempts[0], attempts.at(-1), attempts.at(-2)];
  const tries = `${counted(attempts.length, 'attempt')}, the last ${seconds(endedAt - last)} before the test ended`;
  if (last - before > LONG_PAUSE_MS || last - first > LONG_EFFORT_MS) {
    return [
      { kind: 'delay', text: `The client was still trying to write ${counted(count, 'message')}, with ${tries}.` },
    ];
  }
  const doubt = 'Either the client gave up, or this is a mere delay; a test that waits longer will tell.';
  return [{ kind: 'harm', text: `${messages} after ${tries}. ${doubt}` }];
}

/** The times at which the first of these messages was sent. Empty: the client has plainly given it up. */
function pendingAttempts(writes: readonly Write[], endedAt: number): number[] {
  const [first] = writes;
  const hasIt = ({ digests }: Write): boolean => digests.includes(first?.digests[0] ?? '');
  const attempts = writes.filter(hasIt).map(({ request }) => request.at);
  const [last, before, earlier] = attempts.toReversed();
  if (last === undefined || before === undefined) return [];
  // Clients double their pauses up to a limit, and vary them by a fifth.
  const growth = earlier === undefined ? 2 : Math.min(2, Math.max(1, (last - before) / (before - earlier)));
  const dueAt = last + 1.6 * growth * (last - before) + 100;
  const others = writes.filter((write) => !hasIt(write) && write.partition === first?.partition);
  const hasMovedOn = others.length > 0 && others.every(({ request }) => request.at > last);
  return endedAt < dueAt && !hasMovedOn ? attempts : [];
}

export function abortedWrites(run: Aftermath, written: readonly Write[], isShort: boolean): Evidence[] {
  const isCommitted = committedRequests(run.requests);
  // The last commit of a run may be missing from the record, since the test can end before its response.
  const ends = run.requests.filter(({ api }) => api === 'EndTxn' || api === 'InitProducerId');
  const endedAt = new Map(ends.map((end) => [textIn(end, 'transactionalId'), end.at]));
  const aborted = writesOf(run).filter(
    ({ request, offset }) =>
      offset !== null && !isCommitted(request) && request.at <= (endedAt.get(textIn(request, 'transactionalId')) ?? 0),
  );
  const count = absent(aborted, written);
  if (count === 0 || !isShort) return [];
  const text = `${counted(count, 'message', 'was')} in a transaction that was not committed, and never sent again.`;
  return [{ kind: 'harm', text }];
}

export function overtaken(run: Aftermath, written: readonly Write[]): Evidence[] {
  const sent = writesOf(run).filter(({ request }) => request.clientId === run.hit.clientId);
  const refused = sent.find(({ request, error }) => request.fault === run.hit.faultId && error !== null);
  if (refused === undefined) return [];
  const isBeside = ({ topic, partition }: Write): boolean => topic === refused.topic && partition === refused.partition;
  const earlier = new Set(sent.slice(0, sent.indexOf(refused) + 1).flatMap(({ digests }) => digests));
  const log = written
    .filter((write) => isBeside(write) && write.request.clientId === run.hit.clientId)
    .sort((one, other) => (one.offset ?? 0) - (other.offset ?? 0))
    .flatMap(({ digests }) => digests);
  const before = log.slice(0, Math.max(0, log.indexOf(refused.digests[0] ?? '')));
  const count = before.filter((digest) => !earlier.has(digest)).length;
  if (count === 0) return [];
  const place = `partition ${refused.partition} of ${refused.topic}`;
  return [
    {
      kind: 'harm',
      text: `The order changed: in ${place}, ${counted(count, 'later message')} overtook the refused one.`,
    },
  ];
}

export function writtenTwice({ quiet, counterpartOf }: Comparison, written: readonly Write[]): Evidence[] {
  const baseline = lastingWrites(quiet);
  return [...new Set(written.map(({ topic }) => topic))].flatMap((topic) => {
    const [now, before] = [digestsIn(written, topic), digestsIn(baseline, counterpartOf(topic))];
    const count = now.length - new Set(now).size - (before.length - new Set(before).size);
    if (count <= 0) return surplus(topic, now.length, before.length);
    const isPlain = written.some(({ topic: name, producerId }) => name === topic && producerId === -1);
    const text = `${counted(count, 'message', 'was')} written twice to ${topic}`;
    if (written.some((write) => write.topic === topic && write.request.request['transactionalId'])) {
      return [{ kind: 'harm', text: `${text}, in transactions that were all committed.` }];
    }
    return [{ kind: 'duplicates', text: `${text}${isPlain ? ', by a producer without idempotence' : ''}.` }];
  });
}

/** Messages with a time or a random id differ when they are made again. */
function surplus(topic: string, count: number, baseline: number): Evidence[] {
  if (count <= baseline) return [];
  return [
    { kind: 'note', text: `Topic ${topic} got ${counted(count, 'message')}, and ${baseline} without the fault.` },
  ];
}

/** The messages of these writes that no lasting write has. */
function absent(writes: readonly Write[], written: readonly Write[]): number {
  const present = new Set(written.flatMap(keysOf));
  return new Set(writes.flatMap(keysOf).filter((key) => !present.has(key))).size;
}

function keysOf({ topic, digests }: Write): string[] {
  return digests.map((digest) => `${topic} ${digest}`);
}
