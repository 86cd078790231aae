/** What became of the messages that clients wrote. `written`: the lasting writes of the run. */
import { committedRequests, isDiscarded, lastingWrites, writesOf, type Aftermath, type Write } from '../traffic.js';
import { counted, seconds } from '../words.js';
import { digestsIn, hasCommittedAll, type Comparison, type Evidence } from './comparison.js';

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
      (error !== null || request.closed),
  );
  const count = absent(refused, written);
  if (count === 0 || !isShort) return [];
  const messages = `${counted(count, 'message', 'was')} refused and never sent again`;
  const attempts = attemptsOf(refused.filter((write) => absent([write], written) > 0));
  const [last = 0, before] = attempts.toReversed();
  // Clients double their pause after each attempt.
  const mayTryAgain = before !== undefined && endedAt - last < 2.6 * (last - before) + 200;
  if (!mayTryAgain || hasCommittedAll(comparison)) return [{ kind: 'harm', text: `${messages}.` }];
  const tries = `${counted(attempts.length, 'attempt')}, the last ${seconds(endedAt - last)} before the test ended`;
  if (hit.overAt !== null) {
    return [
      { kind: 'delay', text: `The client was still trying to write ${counted(count, 'message')}, with ${tries}.` },
    ];
  }
  const doubt = 'Either the client gave up, or this is a mere delay and the test waits less long than the fault lasts.';
  return [{ kind: 'harm', text: `${messages} after ${tries}. ${doubt}` }];
}

/** The times at which the first of these messages was sent. */
function attemptsOf(writes: readonly Write[]): number[] {
  const first = writes[0]?.digests[0] ?? '';
  return writes.filter(({ digests }) => digests.includes(first)).map(({ request }) => request.at);
}

export function abortedWrites(run: Aftermath, written: readonly Write[], isShort: boolean): Evidence[] {
  const isCommitted = committedRequests(run.requests);
  const aborted = writesOf(run).filter(({ request, offset }) => offset !== null && !isCommitted(request));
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
  const usual = lastingWrites(quiet);
  return [...new Set(written.map(({ topic }) => topic))].flatMap((topic) => {
    const [now, before] = [digestsIn(written, topic), digestsIn(usual, counterpartOf(topic))];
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
function surplus(topic: string, count: number, usual: number): Evidence[] {
  if (count <= usual) return [];
  return [{ kind: 'note', text: `${topic} got ${counted(count, 'message')}, and ${usual} without the fault.` }];
}

/** The messages of these writes that no lasting write has. */
function absent(writes: readonly Write[], written: readonly Write[]): number {
  const present = new Set(written.flatMap(keysOf));
  return new Set(writes.flatMap(keysOf).filter((key) => !present.has(key))).size;
}

function keysOf({ topic, digests }: Write): string[] {
  return digests.map((digest) => `${topic} ${digest}`);
}
