/**
 * What the brokers saw in a run with a fault, compared with a quiet run. A real bug and a harmless delay often end a
 * test with the same message, and only the requests tell them apart.
 */
import type { ClientRequest } from '../broker/host-messages.js';
import {
  committedRequests,
  isCommit,
  isDiscarded,
  isLeave,
  isSignOfLife,
  lastingWrites,
  lastProgressAt,
  laterInGroup,
  succeeded,
  sum,
  writesOf,
  type Aftermath,
  type Traffic,
  type Write,
} from './traffic.js';
import { counted, seconds } from './words.js';

export interface Evidence {
  /** At-least-once delivery permits `duplicates` and a `delay`. A `note` speaks neither for nor against the service. */
  readonly kind: 'harm' | 'duplicates' | 'delay' | 'note';
  readonly text: string;
}

export interface Comparison {
  readonly run: Aftermath;
  readonly quiet: Traffic;
  /** The topic of the quiet run that corresponds to one of this run. */
  readonly counterpartOf: (topic: string) => string | undefined;
}

/** A client that does nothing for this long has stopped. The usual pauses, such as between commits, are 5 s. */
const SILENCE_MS = 6_000;
/** A consumer that leaves this long before the end does not leave because the test cleans up. */
const CLEAN_UP_MS = 1_500;
const NOTICEABLE_MS = 1_000;

export function evidenceIn(comparison: Comparison): Evidence[] {
  const { run } = comparison;
  const written = lastingWrites(run);
  const missing = shortTopics(comparison, written);
  const seen = [
    ...lostWrites(run, written),
    ...refusedWrites(comparison, written, missing.length > 0),
    ...abortedWrites(run, written, missing.length > 0),
    ...overtaken(run, written),
    ...writtenTwice(comparison, written),
    ...deliveredAgain(comparison),
    ...memberFate(comparison),
  ];
  const all = [...seen, ...shortfall(comparison, missing, seen)];
  return all.some(({ kind }) => kind !== 'note') ? all : [...all, ...delay(run)];
}

/** The messages of these writes that no lasting write has. */
function absent(writes: readonly Write[], written: readonly Write[]): number {
  const present = new Set(written.flatMap(keysOf));
  return new Set(writes.flatMap(keysOf).filter((key) => !present.has(key))).size;
}

function keysOf({ topic, digests }: Write): string[] {
  return digests.map((digest) => `${topic} ${digest}`);
}

function lostWrites(run: Aftermath, written: readonly Write[]): Evidence[] {
  const lost = writesOf(run).filter(
    (write) => isDiscarded(write, run.hit) && write.error === null && write.request.request['acks'] !== -1,
  );
  const [count, acks] = [absent(lost, written), Number(lost[0]?.request.request['acks'])];
  if (count === 0) return [];
  const fate = acks === 0 ? 'sent with acks=0 and lost' : 'acknowledged and lost: with acks=1, no follower had a copy';
  return [{ kind: 'harm', text: `${counted(count, 'message', 'was')} ${fate}.` }];
}

/** `isShort`: less was written than in the quiet run. Otherwise the service has made the messages again. */
function refusedWrites(comparison: Comparison, written: readonly Write[], isShort: boolean): Evidence[] {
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

function abortedWrites(run: Aftermath, written: readonly Write[], isShort: boolean): Evidence[] {
  const isCommitted = committedRequests(run.requests);
  const aborted = writesOf(run).filter(({ request, offset }) => offset !== null && !isCommitted(request));
  const count = absent(aborted, written);
  if (count === 0 || !isShort) return [];
  const text = `${counted(count, 'message', 'was')} in a transaction that was not committed, and never sent again.`;
  return [{ kind: 'harm', text }];
}

function overtaken(run: Aftermath, written: readonly Write[]): Evidence[] {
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

function writtenTwice({ quiet, counterpartOf }: Comparison, written: readonly Write[]): Evidence[] {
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

function digestsIn(writes: readonly Write[], topic: string | undefined): string[] {
  return writes.filter((write) => write.topic === topic).flatMap(({ digests }) => digests);
}

function deliveredAgain({ run, quiet, counterpartOf }: Comparison): Evidence[] {
  const topics = new Set(run.requests.flatMap(({ delivered }) => delivered.map(({ topic }) => topic)));
  return [...topics].flatMap((topic) => {
    const count = repeatedIn(run, topic) - repeatedIn(quiet, counterpartOf(topic));
    if (count <= 0) return [];
    const text = `${count === 1 ? 'A message' : 'Messages'} of ${topic} ${count === 1 ? 'was' : 'were'} delivered again${count === 1 ? '' : `, ${count} times in all`}.`;
    return [{ kind: 'duplicates', text }];
  });
}

/** How many deliveries were of a message that some client had already got. */
function repeatedIn({ requests }: Traffic, name: string | undefined): number {
  const ends = new Map<number, number>();
  const deliveries = requests.flatMap(({ delivered }) => delivered.filter(({ topic }) => topic === name));
  return sum(
    deliveries.map(({ partition, from, to }) => {
      const end = ends.get(partition) ?? 0;
      ends.set(partition, Math.max(end, to));
      return Math.max(0, Math.min(end, to) - from);
    }),
  );
}

/** What became of the disturbed member of a group. */
function memberFate(comparison: Comparison): Evidence[] {
  const { run } = comparison;
  const { hit, endedAt } = run;
  if (hit.group === null || hasCommittedAll(comparison)) return [];
  const later = laterInGroup(run).filter(({ fault }) => fault !== hit.faultId);
  const isAlive = (request: ClientRequest): boolean =>
    isSignOfLife(request) || (isCommit(request) && succeeded(request));
  const aliveAt = later.findLast(isAlive)?.at;
  const leftAt = later.find((request) => isLeave(request) && request.at >= (aliveAt ?? 0))?.at ?? endedAt;
  const refusal = run.requests.find((request) => request.fault === hit.faultId && isCommit(request))?.error ?? null;
  const hasLeft = endedAt - (aliveAt ?? hit.at) > SILENCE_MS || endedAt - leftAt > CLEAN_UP_MS;
  if (hasLeft || (refusal !== null && aliveAt === undefined)) {
    const cause = refusal === null ? 'The consumer' : `After its commit got ${refusal}, the consumer`;
    return [{ kind: 'harm', text: `${cause} left the group and never returned.` }];
  }
  if (refusal === null || later.some((request) => isCommit(request) && succeeded(request))) return [];
  return [
    { kind: 'delay', text: `The commit got ${refusal} and was not repeated, while the consumer stayed in its group.` },
  ];
}

/** The sum of the offsets that all groups have committed. */
function committedIn({ requests }: Traffic): number {
  const isCommitted = committedRequests(requests);
  const offsets = new Map<string, number>();
  for (const request of requests.filter(isCommitted)) {
    for (const { topic, partition, offset, error } of request.commits) {
      if (error === null) offsets.set(`${String(request.request['groupId'])} ${topic} ${partition}`, offset);
    }
  }
  return sum([...offsets.values()]);
}

function hasCommittedAll({ run, quiet }: Comparison): boolean {
  const usual = committedIn(quiet);
  return usual > 0 && committedIn(run) >= usual;
}

function shortTopics({ run, quiet, counterpartOf }: Comparison, written: readonly Write[]): string[] {
  const usual = lastingWrites(quiet);
  return [...new Set(run.topics.map(({ name }) => name))].flatMap((topic) => {
    const [count, expected] = [digestsIn(written, topic), digestsIn(usual, counterpartOf(topic))].map(
      (digests) => new Set(digests).size,
    ) as [number, number];
    return count < expected
      ? [`${topic} got ${counted(count, 'different message')}, and ${expected} without the fault`]
      : [];
  });
}

/** `seen`: the evidence so far, which may explain why messages are missing. */
function shortfall(comparison: Comparison, missing: readonly string[], seen: readonly Evidence[]): Evidence[] {
  const { run, quiet } = comparison;
  const [committed, usual] = [committedIn(run), committedIn(quiet)];
  if (missing.length > 0 && hasCommittedAll(comparison)) {
    return missing.map((text) => ({ kind: 'harm', text: `${text}, although all input was committed as done.` }));
  }
  const silentMs = run.endedAt - Math.max(lastProgressAt(run.requests), run.hit.overAt ?? run.endedAt);
  const isExplained = seen.some(({ kind }) => kind === 'harm' || kind === 'delay');
  const notes = missing.map((text): Evidence => ({ kind: 'note', text: `${text}.` }));
  if (isExplained || (missing.length === 0 && committed >= usual) || silentMs < 2 * NOTICEABLE_MS) return notes;
  const behind = committed < usual ? `, with ${counted(usual - committed, 'message')} uncommitted` : '';
  const text = `Nothing new was written or committed in the last ${seconds(silentMs)}${behind}.`;
  return [...notes, { kind: missing.length > 0 || silentMs > SILENCE_MS ? 'harm' : 'note', text }];
}

function delay({ hit, requests, endedAt }: Aftermath): Evidence[] {
  if (hit.overAt === null) {
    if (endedAt - hit.at < NOTICEABLE_MS) return [];
    return [
      { kind: 'delay', text: `The test ended ${seconds(endedAt - hit.at)} into the fault, before that was over.` },
    ];
  }
  const progressAt = lastProgressAt(requests);
  if (progressAt - hit.at < NOTICEABLE_MS || endedAt - progressAt > CLEAN_UP_MS) return [];
  return [
    {
      kind: 'delay',
      text: `The clients were still making progress ${seconds(progressAt - hit.at)} after the fault began.`,
    },
  ];
}
