/**
 * Three places at which a consumer goes wrong, and which its requests show: the end of a log, its start, and a
 * tombstone.
 */
import type { ClientRequest } from '../../broker/faults/recorded-requests.js';
import type { NamedPartition } from '../../broker/log/partition-state.js';
import { counted } from '../../text/words.js';
import { isJoin } from '../recording.js';
import { depthsOf, keyOf, type Account, type Group, type Range } from './account.js';
import { nameOf, timeOf, type Comparison, type Evidence } from './comparison.js';
import { REMEDIES } from './remedies.js';

/** The timestamp by which ListOffsets asks for the end of a log. */
const LATEST = -1;

/** A request of ListOffsets, or its response. */
interface Listing {
  readonly topics?: readonly { readonly name: string; readonly partitions: readonly Listed[] }[];
}

interface Listed {
  readonly partitionIndex: number;
  readonly timestamp: number;
  readonly offset?: number;
}

export function ofStuckConsumers(comparison: Comparison): Evidence[] {
  const groups = [...comparison.run.groups.values()];
  return [
    ...groups.flatMap((group) => begunAtEnd(comparison, group)),
    ...outOfRange(comparison),
    ...atTombstone(comparison),
  ];
}

/** A member of a group without an offset has asked for the end of a log, and has got nothing before it since. */
function begunAtEnd(comparison: Comparison, group: Group): Evidence[] {
  const { run, quiet, hit } = comparison;
  const passed = passedBy(run, group).filter(({ at }) => at >= hit.at);
  const usual = quiet.map((account) => {
    const same = account.groups.get(group.name);
    return depthsOf(same && passedBy(account, same))[0] ?? 0;
  });
  const count = (depthsOf(passed)[0] ?? 0) - Math.max(...usual);
  const [first] = passed;
  if (first === undefined || count <= 0) return [];
  const hadRead = run.deliveries.get(first.topic)?.some((each) => each.at < first.at && group.parties.has(keyOf(each)));
  const text = `Group ${group.name} had no committed offset, so it began${hadRead ? ' again' : ''} at the end of topic ${first.topic}, after ${counted(count, 'message')} that it had not committed. That was ${timeOf(comparison, first.at)}.`;
  // A consumer that starts late misses messages without any fault.
  return [{ kind: hadRead || hit.ended.length > 0 ? 'harm' : 'short', text, remedy: REMEDIES.beginAtStart }];
}

/** The messages before each end from which a member has begun. */
function passedBy(account: Account, group: Group): (Range & { at: number; topic: string })[] {
  const own = account.recording.requests.filter((each) => group.parties.has(keyOf(account.partyOf(each))));
  const ends = own.filter(({ api }) => api === 'ListOffsets').flatMap(endsIn);
  // Clients also ask for the end to report their lag, and some ask for both ends before they choose.
  const fetched = new Set(own.filter(({ api }) => api === 'Fetch').flatMap(fetchOffsetsIn));
  const logOf = (where: NamedPartition, at: number): number => account.locate(where, 0, at).log;
  const commits = group.requests.toReversed().flatMap(({ commits: all, at, answer }) => {
    return all.flatMap((commit) =>
      answer === null || commit.error !== null ? [] : [[logOf(commit, at), at] as const],
    );
  });
  const committedAt = new Map(commits);
  return [...new Map(ends.map((end) => [logOf(end, end.at), end]))].flatMap(([log, { at, offset, ...where }]) => {
    const topic = account.topicLabel(where.topic);
    const to = account.locate(where, offset, at).position;
    const joinedAt = group.requests.findLast((each) => each.at <= at && isJoin(each))?.at;
    if (
      joinedAt === undefined ||
      !fetched.has(`${where.partition} ${offset}`) ||
      (committedAt.get(log) ?? Infinity) < at
    )
      return [];
    const hasGotEarlier = account.deliveries
      .get(topic)
      ?.some((each) => each.log === log && each.at >= joinedAt && each.from < to && group.parties.has(keyOf(each)));
    return hasGotEarlier === true || to === 0 ? [] : { at, topic, log, from: 0, to };
  });
}

/** Newer versions name a topic only by its id. */
function fetchOffsetsIn({ request }: ClientRequest): string[] {
  const { topics = [] } = request as { topics?: { partitions: { partition: number; fetchOffset: number }[] }[] };
  return topics.flatMap(({ partitions }) =>
    partitions.map(({ partition, fetchOffset }) => `${partition} ${fetchOffset}`),
  );
}

function endsIn({ request, answer, at }: ClientRequest): (NamedPartition & { at: number; offset: number })[] {
  const entriesOf = ({ topics = [] }: Listing): (Listed & { topic: string })[] =>
    topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ ...each, topic: name })));
  const nameOfEntry = ({ topic, partitionIndex }: Listed & { topic: string }): string => `${topic} ${partitionIndex}`;
  const asked = new Set(entriesOf(request).flatMap((each) => (each.timestamp === LATEST ? nameOfEntry(each) : [])));
  return entriesOf(answer ?? {})
    .filter((each) => asked.has(nameOfEntry(each)))
    .map(({ topic, partitionIndex, offset = 0 }) => ({ at, topic, partition: partitionIndex, offset }));
}

function ofStruckClient({ run, hit }: Comparison): ClientRequest[] {
  return run.recording.requests.filter(
    ({ clientId, listener }) => clientId === hit.clientId && listener === hit.listener,
  );
}

function outOfRange(comparison: Comparison): Evidence[] {
  const { run, hit } = comparison;
  const fetches = ofStruckClient(comparison).filter(({ api, at }) => api === 'Fetch' && at >= hit.at);
  const refused = fetches.find(({ error }) => error === 'OFFSET_OUT_OF_RANGE');
  if (refused === undefined) return [];
  const later = fetches.filter(({ at, broker }) => at > refused.at && broker === refused.broker);
  if (later.some(({ delivered }) => delivered.length > 0)) return [];
  const text = `After OFFSET_OUT_OF_RANGE, ${nameOf(run.partyOf(hit).client)} never got the messages that retention had left. The error came ${timeOf(comparison, refused.at)}.`;
  return [{ kind: later.length > 0 ? 'harm' : 'unfinished', text, remedy: REMEDIES.handleRange }];
}

function atTombstone(comparison: Comparison): Evidence[] {
  const { run, quiet, hit } = comparison;
  const own = ofStruckClient(comparison);
  const deliveries = own.flatMap(({ delivered }) => delivered.filter(({ topic }) => topic === hit.subject));
  const commits = own.flatMap((request) => request.commits.filter(({ topic }) => topic === hit.subject));
  const stuck = [...hit.tombstones].filter(
    ([at, offset]) =>
      deliveries.some(({ partition, from, to }) => partition === at && from <= offset && offset < to) &&
      !commits.some((commit) => commit.partition === at && commit.offset > offset),
  );
  const party = keyOf(run.partyOf(hit));
  const topic = run.topicLabel(hit.subject);
  const usuallyCommits = [...quiet[0].groups.values()].some(
    ({ parties, committed }) => parties.has(party) && committed.has(topic),
  );
  if (!usuallyCommits || stuck.length === 0 || (stuck.length < hit.tombstones.size && commits.length > 0)) return [];
  const text = `A tombstone of ${topic} was delivered, and nothing was committed past it.`;
  return [{ kind: 'unfinished', text, remedy: REMEDIES.expectNull }];
}
