/**
 * The record of one run, sorted by who did what: the writes of each client to each topic, the reads, and the groups. Names
 * are labels, so a key means the same in every run.
 */
import type { ClientRequest } from '../../broker/host-messages.js';
import { createLabeller, labelOf } from '../names.js';
import { labellerFor, type Namings } from '../plan.js';
import { WRITES } from '../sites.js';
import {
  committedRequests,
  deliveredBy,
  EPOCH_HEARTBEATS,
  isLeave,
  isSignOfLife,
  lastingWrites,
  textIn,
  writesOf,
} from '../traffic.js';
import type { Hit, Traffic, Write } from '../traffic.js';
import { createLocator, type Locate } from './positions.js';

/** Clients with one id are still two if they use different listeners. */
export interface Party {
  readonly client: string;
  readonly listener: string;
}

/** What one client has written to one topic. */
export interface Output extends Party {
  readonly topic: string;
  readonly attempts: Write[];
  /** Those that consumers get. */
  readonly lasting: Write[];
}

/** `from` and `to` are positions, not offsets. */
export interface Delivery extends Party {
  readonly at: number;
  readonly topic: string;
  readonly log: number;
  readonly from: number;
  readonly to: number;
}

export interface Group {
  readonly name: string;
  /** Those of its members, and not those of a test that asks for its offsets. */
  readonly requests: ClientRequest[];
  /** The keys of the parties that have joined it or committed for it. */
  readonly parties: Set<string>;
  /** By topic: how many messages it has committed, and the same with the refused commits. */
  readonly committed: Map<string, number>;
  readonly attempted: Map<string, number>;
  /** By topic for which it commits: the deliveries to its members. */
  readonly input: Map<string, Delivery[]>;
}

const MEMBER_APIS = ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', ...EPOCH_HEARTBEATS];

export function keyOf({ client, listener }: Party): string {
  return `${listener} ${client}`;
}

export class Account {
  readonly traffic: Traffic;
  readonly outputs = new Map<string, Output>();
  /** By topic: the deliveries, how many messages were written, and when the last was. */
  readonly deliveries = new Map<string, Delivery[]>();
  readonly sizes = new Map<string, number>();
  readonly writtenAt = new Map<string, number>();
  readonly groups = new Map<string, Group>();
  readonly topicLabel: (name: string) => string;
  readonly groupLabel: (name: string) => string;
  /** The requests that got an error, or no response. */
  readonly failures: ClientRequest[];
  /** The first Fetch of each connection. */
  readonly firstFetches: ClientRequest[];
  readonly isCommitted: (request: ClientRequest) => boolean;
  readonly locate: Locate;
  readonly #namings: Namings;

  constructor(traffic: Traffic & { readonly hit?: Hit }, namings: Namings) {
    this.traffic = traffic;
    this.#namings = namings;
    this.topicLabel = labellerFor(WRITES, namings, traffic);
    this.groupLabel = createLabeller(namings.group);
    const [{ requests }, lasting] = [traffic, lastingWrites(traffic)];
    this.isCommitted = committedRequests(requests);
    this.failures = requests.filter(({ error, closed }) => error !== null || closed);
    const fetches = requests.filter(({ api }) => api === 'Fetch').reverse();
    this.firstFetches = [...new Map(fetches.map((fetch) => [fetch.connection, fetch])).values()];
    this.locate = createLocator(requests, lasting);
    for (const write of writesOf(traffic)) this.#outputOf(write).attempts.push(write);
    for (const write of lasting) this.#outputOf(write).lasting.push(write);
    for (const { topic, count } of lasting) add(this.sizes, this.topicLabel(topic), count);
    for (const { topic, request } of lasting) this.writtenAt.set(this.topicLabel(topic), request.at);
    for (const request of requests) {
      for (const range of deliveredBy(request)) {
        const [at, topic] = [request.answeredAt, this.topicLabel(range.topic)];
        const [{ log, position }, end] = [this.locate(range, range.from, at), this.locate(range, range.to, at)];
        append(this.deliveries, topic, { at, topic, log, from: position, to: end.position, ...this.partyOf(request) });
      }
    }
    const byGroup = new Map<string, ClientRequest[]>();
    for (const request of requests.filter(({ commits, api }) => commits.length > 0 || MEMBER_APIS.includes(api)))
      append(byGroup, this.groupLabel(textIn(request, 'groupId')), request);
    for (const [name, own] of byGroup) this.groups.set(name, this.#groupOf(name, own));
  }

  partyOf({ clientId, listener }: Pick<ClientRequest, 'clientId' | 'listener'>): Party {
    return { client: labelOf(this.#namings.client, clientId ?? ''), listener };
  }

  #outputOf({ request, topic: name }: Write): Output {
    const [party, topic] = [this.partyOf(request), this.topicLabel(name)];
    const key = `${topic} ${keyOf(party)}`;
    const output = this.outputs.get(key) ?? { ...party, topic, attempts: [], lasting: [] };
    this.outputs.set(key, output);
    return output;
  }

  #groupOf(name: string, requests: ClientRequest[]): Group {
    const members = requests.filter((request) => request.commits.length > 0 || isSignOfLife(request));
    const parties = new Set(members.map((request) => keyOf(this.partyOf(request))));
    const done = requests.filter((request) => request.answer !== null && this.isCommitted(request));
    const [committed, attempted] = [this.#counts(done, false), this.#counts(requests, true)];
    // Another group may use the same client id before or after this one.
    const [first, last] = [requests[0], requests.at(-1)] as [ClientRequest, ClientRequest];
    const [from, to] = [first.commits.length > 0 ? 0 : first.at, isLeave(last) ? last.at : Infinity];
    const isOwn = (each: Delivery): boolean => each.at >= from && each.at <= to && parties.has(keyOf(each));
    const input = new Map([...attempted].map(([topic]) => [topic, this.deliveries.get(topic)?.filter(isOwn) ?? []]));
    return { name, requests, parties, committed, attempted, input };
  }

  /** The last commit for each log counts. */
  #counts(requests: readonly ClientRequest[], withRefused: boolean): Map<string, number> {
    const [last, byTopic] = [new Map<number, number>(), new Map<string, number>()];
    for (const { commits, at } of requests) {
      for (const commit of commits.filter(({ error }) => withRefused || error === null)) {
        const { log, position } = this.locate(commit, commit.offset, at);
        add(byTopic, this.topicLabel(commit.topic), position - (last.get(log) ?? 0));
        last.set(log, position);
      }
    }
    return byTopic;
  }
}

export function digestsOf(writes: readonly Write[] = []): string[] {
  return writes.flatMap(({ digests }) => digests);
}

/** How often each message was written. */
export function tallyOf(writes: readonly Write[] | undefined): Map<string, number> {
  const tally = new Map<string, number>();
  for (const digest of digestsOf(writes)) add(tally, digest, 1);
  return tally;
}

/** How many messages were delivered at least once, at least twice, and so on. */
export function depthsOf(deliveries: readonly Delivery[] = []): number[] {
  const edges = deliveries.flatMap(({ log, from, to }) => [[log, from, 1] as const, [log, to, -1] as const]);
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
