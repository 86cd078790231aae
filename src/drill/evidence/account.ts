/**
 * The messages of one run: which were written, and which connection got them. Names are labels, so they mean the same
 * in every run.
 */
import type { ClientRequest, DeliveredRange } from '../../kafka/broker/faults/recorded-requests.ts';
import type { NamedPartition } from '../../kafka/broker/log/partition-state.ts';
import { createLabeller, labelOf } from '../places/names.ts';
import { WRITES } from '../places/request-kinds.ts';
import { createTestFinder } from '../places/test-spans.ts';
import { labellerFor, type Namings } from '../plan/plan.ts';
import { deliveredBy, isTransactional, lastingWrites, writesOf } from '../recording.ts';
import type { Hit, Recording, Write } from '../recording.ts';

/** A message's position. `log` identifies one incarnation of one partition. */
export interface Position {
  readonly log: string;
  readonly offset: number;
}

export interface Message extends Position {
  /** Equal in two runs for the same message. */
  readonly id: string;
  readonly topic: string;
  readonly partition: number;
  /** Absent: no Kafka client wrote it, so the record has only its position. */
  readonly write?: Write;
}

/** A message in a Produce request, whether or not it was stored. */
export interface Sent {
  /** The test's label, or empty if the message was sent outside any test. */
  readonly test: string;
  readonly topic: string;
  readonly digest: string;
  readonly write: Write;
  /** The message's index in its batch. */
  readonly index: number;
}

export type Stored = Sent & Omit<Message, 'write'>;

export interface Delivery {
  readonly request: ClientRequest;
  readonly topic: string;
  readonly log: string;
  readonly messages: readonly Message[];
}

export class Account {
  readonly recording: Recording;
  /** What consumers with `read_committed` can get, in the order of each log. */
  readonly stored: readonly Stored[];
  /** Write attempts that are not in `stored`, in arrival order. */
  readonly failed: readonly Sent[];
  /** Writes that the leader mistook for duplicates, because they reused the sequence numbers of other messages. */
  readonly mistaken: ReadonlySet<Write>;
  readonly deliveries: readonly Delivery[];
  readonly topicLabel: (name: string) => string;
  readonly groupLabel: (name: string) => string;
  readonly testAt: (at: number) => string;
  readonly #namings: Namings;
  /** The end time of each reset or clear, with a name that is the same in every run. */
  readonly #wipes: { readonly at: number; readonly name: string }[];
  /** For each partition, the writes at offset 0, each of which begins a log. */
  readonly #firstWrites: ReadonlyMap<string, readonly Write[]>;

  constructor(recording: Recording & { readonly hit?: Hit }, namings: Namings) {
    this.recording = recording;
    this.#namings = namings;
    this.topicLabel = labellerFor(WRITES, namings, recording);
    this.groupLabel = createLabeller(namings.group);
    this.testAt = createTestFinder(recording, namings.test);
    const wipeNumber = createCounter();
    this.#wipes = (recording.calls ?? []).flatMap(({ name, endedAt: at }) => {
      if (at === null || (name !== 'reset' && name !== 'clear')) return [];
      const next = recording.tests?.find(({ endedAt }) => endedAt > at);
      return { at, name: wipeNumber(this.testAt(Math.max(at, next?.startedAt ?? 0))) };
    });
    const writes = writesOf(recording);
    const numbered = lastingWrites(recording, writes);
    const taken = new Set(numbered.flat());
    const lasting = numbered.map(([first]) => first);
    this.mistaken = new Set(
      numbered.flatMap(([first, ...rest]) => rest.filter(({ digests }) => digests.join() !== first.digests.join())),
    );
    const firsts = lasting.filter(({ offset }) => offset === 0);
    this.#firstWrites = Map.groupBy(firsts, ({ topic, partition }) => `${topic} ${partition}`);
    this.stored = this.#storedIn(lasting);
    this.failed = writes.flatMap((write) => (taken.has(write) && !this.mistaken.has(write) ? [] : this.#sentIn(write)));
    this.deliveries = this.#deliveriesOf(
      new Set(
        writesOf(recording)
          .filter(isTransactional)
          .map(({ topic }) => topic),
      ),
    );
  }

  /** Names a request's client for the report, such as "client billing". */
  nameOf({ clientId }: Pick<ClientRequest, 'clientId'>): string {
    const label = labelOf(this.#namings.client, clientId ?? '');
    return label === '' ? 'a client without an id' : `client ${label}`;
  }

  /** Identifies the partition's log at time `at`. A reset, a clear or re-creating the topic begins a new log. */
  logOf({ topic, partition }: NamedPartition, at: number): string {
    const wipe = this.#wipeAt(at);
    const firstWrites = this.#firstWrites.get(`${topic} ${partition}`) ?? [];
    const incarnations = firstWrites.filter(({ request }) => request.at >= wipe.at && request.at <= at).length;
    return `${this.topicLabel(topic)} ${partition} ${Math.max(1, incarnations)} ${wipe.name}`;
  }

  #wipeAt(at: number): { at: number; name: string } {
    return this.#wipes.findLast((each) => each.at <= at) ?? { at: -Infinity, name: '' };
  }

  #sentIn(write: Write): Sent[] {
    const where = { test: this.testAt(write.request.at), topic: this.topicLabel(write.topic) };
    return write.digests.map((digest, index) => ({ ...where, digest, write, index }));
  }

  #storedIn(lasting: readonly Write[]): Stored[] {
    const numbered = createCounter();
    const logs = Map.groupBy(
      lasting.toSorted((one, other) => one.partition - other.partition),
      (write) => this.logOf(write, write.request.at),
    );
    return [...logs].flatMap(([log, writes]) =>
      writes
        .sort((one, other) => Number(one.offset) - Number(other.offset))
        .flatMap((write) => this.#sentIn(write))
        .map((sent) => {
          const { partition, offset } = sent.write;
          return { ...sent, id: numbered(contentOf(sent)), log, partition, offset: Number(offset) + sent.index };
        }),
    );
  }

  /**
   * Lists the deliveries. In the topics `withMarkers`, an offset may hold a transaction marker instead of a message.
   */
  #deliveriesOf(withMarkers: ReadonlySet<string>): Delivery[] {
    const known = new Map<string, Message>(this.stored.map((each) => [`${each.offset} ${each.log}`, each]));
    const deliveryOf = (request: ClientRequest, range: DeliveredRange): Delivery => {
      const where = { log: this.logOf(range, request.answeredAt), topic: this.topicLabel(range.topic) };
      const messages: Message[] = [];
      for (let offset = range.from; offset < range.to; offset += 1) {
        const id = `${offset} ${where.log}`;
        if (!known.has(id) && !withMarkers.has(range.topic))
          known.set(id, { id, ...where, partition: range.partition, offset });
        const message = known.get(id);
        if (message !== undefined) messages.push(message);
      }
      return { request, ...where, messages };
    };
    return this.recording.requests
      .flatMap((request) => deliveredBy(request).map((range) => deliveryOf(request, range)))
      .sort((one, other) => one.request.answeredAt - other.request.answeredAt);
  }
}

/** Returns a key that is equal for equal messages of one test and topic. */
export function contentOf({ test, topic, digest }: Sent): string {
  return `${digest} ${topic} ${test}`;
}

/** Returns a function that appends to a string the number of times it has been called with that string. */
function createCounter(): (text: string) => string {
  const counts = new Map<string, number>();
  return (text) => `${text} #${add(counts, text, 1)}`;
}

/** Returns the new count. */
export function add<Key>(counts: Map<Key, number>, key: Key, count: number): number {
  const total = (counts.get(key) ?? 0) + count;
  counts.set(key, total);
  return total;
}
