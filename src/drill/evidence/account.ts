/**
 * The record of one run, sorted by topic and group: what was written, delivered and committed. Names are labels, so
 * they mean the same in every run.
 */
import type { ClientRequest, DeliveredRange } from '../../broker/faults/recorded-requests.js';
import { createLabeller, labelOf } from '../places/names.js';
import { labellerFor, type Namings } from '../plan/plan.js';
import { SERVICE_LISTENER } from '../service/service.js';
import { WRITES } from '../places/request-kinds.js';
import {
  committedRequests,
  deliveredBy,
  isCompacted,
  isLeave,
  isSignOfLife,
  lastingWrites,
  textIn,
  writesOf,
  type Hit,
  type Recording,
  type Write,
} from '../recording.js';
import { MEMBER_APIS } from '../../kafka/protocol/member-apis.js';
import { createLocator, type Locate } from './positions.js';

/** Clients with one id are still two if they use different listeners. */
export interface Party {
  readonly client: string;
  readonly listener: string;
}

/** A message that consumers get. */
export interface Stored {
  readonly digest: string;
  readonly write: Write;
  readonly log: number;
  readonly position: number;
}

/** `from` and `to` are positions, not offsets. */
export interface Range {
  readonly log: number;
  readonly from: number;
  readonly to: number;
}

export interface Delivery extends Party, Range {
  readonly at: number;
  readonly topic: string;
}

export interface Group {
  readonly name: string;
  /** Those of its members, and not those of a test that asks for its offsets. */
  readonly requests: ClientRequest[];
  /** The keys of the parties that have joined it or committed for it. */
  readonly parties: Set<string>;
  /** By topic: the messages that it has committed, and the same with the refused commits. */
  readonly committed: Map<string, Range[]>;
  readonly attempted: Map<string, Range[]>;
  /** By topic for which it commits: the deliveries to its members. */
  readonly input: Map<string, Delivery[]>;
  /** Whether the client is part of the same program: it has the id of a member, or both belong to the service. */
  includes(party: Party): boolean;
}

export function keyOf({ client, listener }: Party): string {
  return `${listener} ${client}`;
}

export class Account {
  readonly recording: Recording;
  /** These three are by topic, and in the order of the requests. */
  readonly attempts = new Map<string, Write[]>();
  readonly stored = new Map<string, Stored[]>();
  readonly deliveries = new Map<string, Delivery[]>();
  readonly groups = new Map<string, Group>();
  readonly compacted: ReadonlySet<string>;
  readonly topicLabel: (name: string) => string;
  readonly groupLabel: (name: string) => string;
  /** The first Fetch of each connection. */
  readonly firstFetches: ClientRequest[];
  readonly locate: Locate;
  readonly #namings: Namings;

  constructor(recording: Recording & { readonly hit?: Hit }, namings: Namings) {
    const { requests } = recording;
    const lasting = lastingWrites(recording);
    this.recording = recording;
    this.#namings = namings;
    this.topicLabel = labellerFor(WRITES, namings, recording);
    this.groupLabel = createLabeller(namings.group);
    this.compacted = new Set(recording.topics.filter(isCompacted).map(({ name }) => this.topicLabel(name)));
    const fetches = requests.filter(({ api }) => api === 'Fetch').reverse();
    this.firstFetches = [...new Map(fetches.map((fetch) => [fetch.connection, fetch])).values()];
    this.locate = createLocator(requests, lasting);
    for (const write of writesOf(recording)) append(this.attempts, this.topicLabel(write.topic), write);
    for (const write of lasting) {
      const { log, position } = this.locate(write, Number(write.offset), write.request.at);
      for (const [index, digest] of write.digests.entries())
        append(this.stored, this.topicLabel(write.topic), { digest, write, log, position: position + index });
    }
    for (const request of requests) {
      for (const range of deliveredBy(request)) {
        const { answeredAt: at } = request;
        const topic = this.topicLabel(range.topic);
        append(this.deliveries, topic, { at, topic, ...this.rangeOf(range, at), ...this.partyOf(request) });
      }
    }
    const byGroup = new Map<string, ClientRequest[]>();
    for (const request of requests.filter(
      ({ commits, api }) => commits.length > 0 || MEMBER_APIS.has(api) || api === 'LeaveGroup',
    ))
      append(byGroup, this.groupLabel(textIn(request, 'groupId')), request);
    const isCommitted = committedRequests(requests);
    for (const [name, own] of byGroup) this.groups.set(name, this.#groupOf(name, own, isCommitted));
  }

  partyOf({ clientId, listener }: Pick<ClientRequest, 'clientId' | 'listener'>): Party {
    return { client: labelOf(this.#namings.client, clientId ?? ''), listener };
  }

  rangeOf(range: DeliveredRange, at: number): Range {
    const { log, position } = this.locate(range, range.from, at);
    return { log, from: position, to: this.locate(range, range.to, at).position };
  }

  #groupOf(name: string, requests: ClientRequest[], isCommitted: (request: ClientRequest) => boolean): Group {
    const members = requests.filter((request) => request.commits.length > 0 || isSignOfLife(request));
    const parties = new Set(members.map((request) => keyOf(this.partyOf(request))));
    const done = requests.filter((request) => request.answer !== null && isCommitted(request));
    const committed = this.#rangesOf(done, false);
    // The offsets of a transaction that is not committed are as void as its messages.
    const attempted = this.#rangesOf(requests.filter(isCommitted), true);
    // Another group may use the same client id before or after this one.
    const first = requests[0] as ClientRequest;
    const last = requests.at(-1) as ClientRequest;
    const beganAt = first.commits.length > 0 ? 0 : first.at;
    const endedAt = isLeave(last) ? last.at : Infinity;
    const isOwn = (each: Delivery): boolean => each.at >= beganAt && each.at <= endedAt && parties.has(keyOf(each));
    const topics = new Set(requests.flatMap(({ commits }) => commits.map(({ topic }) => this.topicLabel(topic))));
    const input = new Map([...topics].map((topic) => [topic, this.deliveries.get(topic)?.filter(isOwn) ?? []]));
    const isOfService = members.some(({ listener }) => listener === SERVICE_LISTENER);
    const includes = (party: Party): boolean =>
      parties.has(keyOf(party)) || (isOfService && party.listener === SERVICE_LISTENER);
    return { name, requests, parties, committed, attempted, input, includes };
  }

  /** The last commit for each log counts. */
  #rangesOf(requests: readonly ClientRequest[], withRefused: boolean): Map<string, Range[]> {
    const last = new Map<number, { topic: string; to: number }>();
    for (const { commits, at } of requests) {
      for (const commit of commits.filter(({ error }) => withRefused || error === null)) {
        const { log, position } = this.locate(commit, commit.offset, at);
        last.set(log, { topic: this.topicLabel(commit.topic), to: position });
      }
    }
    const byTopic = new Map<string, Range[]>();
    for (const [log, { topic, to }] of last) append(byTopic, topic, { log, from: 0, to });
    return byTopic;
  }
}

/** How often each message was written. */
export function tallyOf(messages: readonly Stored[]): Map<string, number> {
  const tally = new Map<string, number>();
  for (const { digest } of messages) add(tally, digest, 1);
  return tally;
}

/** How many messages the ranges have at least once, at least twice, and so on. */
export function depthsOf(ranges: readonly Range[] = []): number[] {
  const edges = ranges.flatMap(({ log, from, to }) => [[log, from, 1] as const, [log, to, -1] as const]);
  const depths: number[] = [];
  let depth = 0;
  // Each depth begins where an edge rises to it, and ends where one falls from it.
  for (const [, position, change] of edges.sort((a, b) => a[0] - b[0] || a[1] - b[1] || b[2] - a[2])) {
    const level = change > 0 ? depth++ : --depth;
    depths[level] = (depths[level] ?? 0) - change * position;
  }
  return depths.filter(Boolean);
}

/** Returns the new count. */
export function add<Key>(counts: Map<Key, number>, key: Key, count: number): number {
  const total = (counts.get(key) ?? 0) + count;
  counts.set(key, total);
  return total;
}

/** Adds to the list under a key. */
export function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}
