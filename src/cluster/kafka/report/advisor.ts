/**
 * Turns the observations of all brokers into findings about client behaviour that Kafka allows, but that is harmful in
 * production.
 */
import { nameClient, type Findings } from '../../../kafka/broker/findings/findings.ts';
import {
  FEW_MESSAGES,
  MAX_KEY_BYTES,
  type SeenGeneration,
  type SeenKeys,
  type SeenWrite,
  type Observation,
} from '../../../kafka/broker/findings/observations.ts';
import type { DisturbedRequests } from '../faults/disturbed-requests.ts';

const MANY_PRODUCERS = 10;
/** Grace period: producers that start together have, for a moment, each written only one message. */
const SILENCE_MS = 2_000;
const MANY_REBALANCES = 5;
const REBALANCE_WINDOW_MS = 60_000;
/** Beyond these numbers, the oldest entries are forgotten. */
const MAX_KEYS = 50_000;
const MAX_CLIENTS = 1_000;
const MAX_PRODUCERS_OF_CLIENT = 100;
const MAX_GROUPS = 1_000;
const MAX_FAULTS = 100;

type Producers = Map<string, Pick<SeenWrite, 'messages' | 'unixMs'>>;

interface GroupHistory {
  readonly last: SeenGeneration;
  readonly mostMembers: number;
  /** The times of recent rebalances that neither group growth nor a fault explains. */
  readonly times: readonly number[];
  /** Changes with each injected fault. */
  readonly faults: string;
}

export class Advisor {
  readonly #keys = new Map<string, Pick<SeenKeys, 'partition' | 'clientId'>>();
  readonly #clients = new Map<string | null, Producers>();
  readonly #groups = new Map<string, GroupHistory>();
  readonly #findings: Findings;
  #injected = 0;
  #disturbed: readonly Pick<DisturbedRequests, 'hits'>[] = [];

  constructor(findings: Findings) {
    this.#findings = findings;
  }

  /**
   * Call this when the test injects a fault, which explains the next rebalances. A request fault does so with each hit.
   */
  noteFault(disturbed?: Pick<DisturbedRequests, 'hits'>): void {
    this.#injected += 1;
    if (disturbed !== undefined) this.#disturbed = [...this.#disturbed, disturbed].slice(-MAX_FAULTS);
  }

  see(observation: Observation): void {
    if (observation.kind === 'keys') this.#seeKeys(observation);
    else if (observation.kind === 'write') this.#seeWrite(observation);
    else {
      this.#checkSubscriptions(observation);
      this.#checkRebalances(observation);
    }
  }

  /** Evaluates all producers now, including those that are still in their grace period. */
  conclude(): void {
    for (const [clientId, producers] of this.#clients) this.#checkProducers(clientId, producers, Infinity);
  }

  reset(): void {
    for (const known of [this.#keys, this.#clients, this.#groups]) known.clear();
    this.#disturbed = [];
  }

  #seeKeys({ topic, topicId, partitions, partition, clientId, keys }: SeenKeys): void {
    const place = { partition, clientId };
    for (const key of keys) {
      // The partition count is part of the id: adding partitions moves keys even if all producers agree.
      const id = `${topicId} ${partitions} ${key}`;
      const first = this.#keys.get(id) ?? keep(this.#keys, id, place, MAX_KEYS);
      if (first.partition === partition) continue;
      const describe = (): string => {
        const second = first.clientId === clientId ? '' : `${nameClient(clientId)} wrote it `;
        const wrote = `${nameClient(first.clientId)} wrote key ${showKey(key)} to partition ${first.partition} of topic ${topic}`;
        return `${wrote}, and ${second}to partition ${partition}, so its messages have no order; use one partitioner in all producers`;
      };
      this.#findings.add('split-key', clientId, describe, topic);
      return;
    }
  }

  #seeWrite({ clientId, producer, messages, unixMs }: SeenWrite): void {
    const producers = this.#clients.get(clientId) ?? keep(this.#clients, clientId, new Map() as Producers, MAX_CLIENTS);
    const before = producers.get(producer)?.messages ?? 0;
    keep(producers, producer, { messages: before + messages, unixMs }, MAX_PRODUCERS_OF_CLIENT);
    this.#checkProducers(clientId, producers, unixMs - SILENCE_MS);
  }

  #checkProducers(clientId: string | null, producers: Producers, silentSince: number): void {
    const silent = [...producers.values()].filter(({ unixMs }) => unixMs <= silentSince);
    const brief = silent.filter(({ messages }) => messages <= FEW_MESSAGES).length;
    if (brief < Math.max(MANY_PRODUCERS, silent.length / 2)) return;
    this.#findings.add('producer-per-message', clientId, () => {
      const opened = `opened ${brief} connections that each wrote only one or two messages`;
      return `${nameClient(clientId)} ${opened}; each producer costs the brokers memory, so create one and share it`;
    });
  }

  #checkSubscriptions({ clientId, groupId, mixed }: SeenGeneration): void {
    if (mixed === null) return;
    const describe = (): string =>
      `one member of group ${groupId} subscribes to ${mixed[0]}, and another to ${mixed[1]}; ` +
      'each rebalances the other, and some clients leave topics unread, so give each subscription its own group';
    this.#findings.add('mixed-subscriptions', clientId, describe, groupId);
  }

  #checkRebalances(seen: SeenGeneration): void {
    const { clientId, groupId, members, unixMs } = seen;
    const known = this.#groups.get(groupId);
    if (known?.last.generation === seen.generation) return;
    const faults = `${this.#injected} ${this.#disturbed.reduce((sum, { hits }) => sum + hits, 0)}`;
    const earlier = known?.faults === faults ? timesBefore(seen, known) : [];
    const times = [...earlier, unixMs].slice(-MANY_REBALANCES);
    const mostMembers = Math.max(members, known?.mostMembers ?? 0);
    keep(this.#groups, groupId, { last: seen, mostMembers, times, faults }, MAX_GROUPS);
    // A group that only shrinks is shutting down.
    if (times.length < MANY_REBALANCES || members < (known?.last.members ?? 0)) return;
    const describe = (): string =>
      `group ${groupId} rebalanced ${MANY_REBALANCES} times within a minute without growing, which interrupts its work; ` +
      'keep consumers open, and let them poll within max.poll.interval.ms and send heartbeats within the session timeout';
    this.#findings.add('repeated-rebalances', clientId, describe, groupId);
  }
}

/** The earlier rebalances that count together with this one. None if the group has grown. */
function timesBefore({ members, scope, unixMs }: SeenGeneration, { mostMembers, last, times }: GroupHistory): number[] {
  return members > mostMembers || scope > last.scope ? [] : times.filter((at) => at > unixMs - REBALANCE_WINDOW_MS);
}

/** Sets an entry. A full map forgets its older half at once, since finding the oldest entry again and again is slow. */
function keep<Key, Value>(map: Map<Key, Value>, key: Key, value: Value, limit: number): Value {
  if (map.size >= limit && !map.has(key)) for (const old of [...map.keys()].slice(0, limit / 2)) map.delete(old);
  map.set(key, value);
  return value;
}

function showKey(key: string): string {
  const bytes = Buffer.from(key.slice(0, MAX_KEY_BYTES), 'latin1');
  const isCut = key.length > MAX_KEY_BYTES;
  // In stream mode, the decoder drops a character that the truncation has split.
  const text = new TextDecoder().decode(bytes, { stream: isCut });
  return `${/[\p{C}\uFFFD]/u.test(text) ? `0x${bytes.toString('hex')}` : JSON.stringify(text)}${isCut ? '…' : ''}`;
}
