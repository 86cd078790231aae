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
  isSignOfLife,
  lastingWrites,
  sum,
  textIn,
  writesOf,
  type Hit,
  type Traffic,
  type Write,
} from '../traffic.js';
import { append } from './comparison.js';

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

export interface Delivery extends Party {
  readonly at: number;
  readonly topic: string;
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

export interface Group {
  readonly name: string;
  /** Those of its members, and not those of a test that asks for its offsets. */
  readonly requests: ClientRequest[];
  /** The keys of the parties that have joined it or committed for it. */
  readonly parties: Set<string>;
  /** By topic: the sum of the offsets that it has committed, and the same with the refused commits. */
  readonly committed: Map<string, number>;
  readonly attempted: Map<string, number>;
}

const MEMBER_APIS = ['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'ConsumerGroupHeartbeat'];

export function keyOf({ client, listener }: Party): string {
  return `${listener} ${client}`;
}

export class Account {
  readonly traffic: Traffic;
  readonly outputs = new Map<string, Output>();
  readonly deliveries: Delivery[] = [];
  readonly groups = new Map<string, Group>();
  readonly topicLabel: (name: string) => string;
  readonly groupLabel: (name: string) => string;
  readonly #namings: Namings;

  constructor(traffic: Traffic & { readonly hit?: Hit }, namings: Namings) {
    this.traffic = traffic;
    this.#namings = namings;
    this.topicLabel = labellerFor(WRITES, namings, traffic);
    this.groupLabel = createLabeller(namings.group);
    for (const write of writesOf(traffic)) this.#outputOf(write).attempts.push(write);
    for (const write of lastingWrites(traffic)) this.#outputOf(write).lasting.push(write);
    for (const request of traffic.requests.filter(({ closed }) => !closed)) {
      for (const range of request.delivered)
        this.deliveries.push({
          ...this.partyOf(request),
          ...range,
          at: request.answeredAt,
          topic: this.topicLabel(range.topic),
        });
    }
    this.#addGroups();
  }

  partyOf({ clientId, listener }: Pick<ClientRequest, 'clientId' | 'listener'>): Party {
    return { client: labelOf(this.#namings.client, clientId ?? ''), listener };
  }

  /** The deliveries to the members of a group, from the topics for which it commits. */
  inputOf({ parties, attempted }: Group): Delivery[] {
    return this.deliveries.filter((delivery) => attempted.has(delivery.topic) && parties.has(keyOf(delivery)));
  }

  #outputOf({ request, topic: name }: Write): Output {
    const [party, topic] = [this.partyOf(request), this.topicLabel(name)];
    const key = `${topic} ${keyOf(party)}`;
    const output = this.outputs.get(key) ?? { ...party, topic, attempts: [], lasting: [] };
    this.outputs.set(key, output);
    return output;
  }

  #addGroups(): void {
    const { requests } = this.traffic;
    const isCommitted = committedRequests(requests);
    const byGroup = new Map<string, ClientRequest[]>();
    for (const request of requests) {
      if (request.commits.length > 0 || MEMBER_APIS.includes(request.api))
        append(byGroup, this.groupLabel(textIn(request, 'groupId')), request);
    }
    for (const [name, own] of byGroup) {
      const members = own.filter((request) => request.commits.length > 0 || isSignOfLife(request));
      const done = own.filter(isCommitted).flatMap(({ commits }) => commits.filter(({ error }) => error === null));
      this.groups.set(name, {
        ...{ name, requests: own, parties: new Set(members.map((request) => keyOf(this.partyOf(request)))) },
        committed: this.#sums(done),
        attempted: this.#sums(own.flatMap(({ commits }) => commits)),
      });
    }
  }

  /** The last offset of each partition counts. */
  #sums(commits: ClientRequest['commits']): Map<string, number> {
    const last = new Map(commits.map((commit) => [`${commit.topic} ${commit.partition}`, commit]));
    const byTopic = new Map<string, number[]>();
    for (const { topic, offset } of last.values()) append(byTopic, this.topicLabel(topic), offset);
    return new Map([...byTopic].map(([topic, offsets]) => [topic, sum(offsets)]));
  }
}

export function digestsOf(writes: readonly Write[] = []): string[] {
  return writes.flatMap(({ digests }) => digests);
}

export function distinctIn(writes: readonly Write[] | undefined): number {
  return new Set(digestsOf(writes)).size;
}
