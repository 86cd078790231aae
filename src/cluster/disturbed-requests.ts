/** Disturbs and records the requests of Kafka clients at all brokers of this process, also at those started later. */
import type { ClientRequest, Disturbance } from '../broker/host-messages.js';
import { ClusterError, invalid } from '../errors.js';
import { refuseUnknown } from '../known-names.js';
import { integer, textOption } from '../store/start-options.js';

export interface RequestFault {
  /** Kafka's name, such as 'Produce' or 'OffsetCommit'. Default: any. */
  api?: string;
  broker?: number;
  topic?: string;
  partition?: number;
  /** Kafka's name of an error, such as 'NOT_ENOUGH_REPLICAS', or its number. Default: the request is answered. */
  error?: string | number;
  /** The broker begins with the request only after this time. */
  delayMs?: number;
  /** How many requests. Default: 1. `Infinity`: all until `end()`. */
  count?: number;
}

export interface DisturbedRequests {
  /** How many requests are still to be disturbed. */
  readonly left: number;
  /** The brokers answer as usual again. */
  end(): void;
}

export interface RequestRecord {
  /** The requests that were answered since the recording began, in the order of their arrival. */
  requests(api?: string): Promise<ClientRequest[]>;
  stop(): Promise<void>;
}

interface DisturbedBroker {
  readonly id: number;
  disturb(disturbances: readonly Disturbance[], isRecording: boolean): Promise<void>;
  takeRecord(): Promise<readonly ClientRequest[]>;
}

const FAULT: readonly (keyof RequestFault)[] = ['api', 'broker', 'topic', 'partition', 'error', 'delayMs', 'count'];
const MAX_DELAY_MS = 600_000;
/** Beyond this, a record forgets its oldest requests. */
const MAX_RECORDED = 100_000;
const MAX_REQUESTS = 2 ** 31 - 1;
const ANY_NUMBER = [0, MAX_REQUESTS] as const;

interface Entry extends Disturbance {
  readonly broker: number | null;
}

export class ClientDisturbances {
  readonly #brokers: () => readonly DisturbedBroker[];
  #entries: readonly Entry[] = [];
  /** Counts the calls of `end`, which also apply to faults that are still being read. */
  #ends = 0;
  /** What each running record has collected. */
  readonly #records = new Set<ClientRequest[]>();

  constructor(brokers: () => readonly DisturbedBroker[]) {
    this.#brokers = brokers;
  }

  async disturb(given: RequestFault): Promise<DisturbedRequests> {
    const ends = this.#ends;
    const entry = await readFault(given);
    if (entry.broker !== null && !this.#brokers().some(({ id }) => id === entry.broker)) {
      throw new ClusterError('BrokerNotFound', `no broker ${entry.broker} runs here: see brokerIds`);
    }
    if (ends !== this.#ends) Atomics.store(entry.left, 0, 0);
    this.#entries = [...this.#entries.filter(({ left }) => Atomics.load(left, 0) > 0), entry];
    await this.#applyAll();
    return {
      get left() {
        return Atomics.load(entry.left, 0);
      },
      end() {
        Atomics.store(entry.left, 0, 0);
      },
    };
  }

  async record(): Promise<RequestRecord> {
    const own: ClientRequest[] = [];
    this.#records.add(own);
    await this.#applyAll();
    return {
      requests: async (api) => {
        if (api !== undefined) (await import('../broker/connection/known-faults.js')).findApi(api, false);
        await Promise.all(this.#brokers().map((broker) => this.collect(broker)));
        const wanted = api === undefined ? own : own.filter((request) => request.api === api);
        return [...wanted].sort((one, other) => one.at - other.at);
      },
      stop: async () => {
        this.#records.delete(own);
        await this.#applyAll();
      },
    };
  }

  /** Must also run before a broker is killed, since its record ends with its thread. */
  async collect(broker: DisturbedBroker): Promise<void> {
    if (this.#records.size === 0) return;
    const taken = await broker.takeRecord();
    for (const record of this.#records) {
      record.push(...taken);
      record.splice(0, Math.max(0, record.length - MAX_RECORDED));
    }
  }

  /** For a broker that has just started, and knows of nothing. */
  async restore(broker: DisturbedBroker): Promise<void> {
    if (this.#entries.length > 0 || this.#records.size > 0) await this.#apply(broker);
  }

  #apply(broker: DisturbedBroker): Promise<void> {
    const own = this.#entries.filter((entry) => entry.broker === null || entry.broker === broker.id);
    return broker.disturb(own, this.#records.size > 0);
  }

  /** Ends all disturbances. Records go on. */
  end(): void {
    this.#ends += 1;
    for (const { left } of this.#entries) Atomics.store(left, 0, 0);
  }

  async #applyAll(): Promise<void> {
    await Promise.all(this.#brokers().map((broker) => this.#apply(broker)));
  }
}

async function readFault(given: unknown): Promise<Entry> {
  if (typeof given !== 'object' || given === null) throw invalid('a fault must be an object, such as { error, count }');
  refuseUnknown(given, FAULT, 'member of a fault');
  const fault = given as RequestFault;
  const number = (name: 'broker' | 'partition'): number | null =>
    fault[name] === undefined ? null : integer(fault[name], name, 0, ANY_NUMBER);
  const left = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  left[0] = fault.count === Infinity ? MAX_REQUESTS : integer(fault.count, 'count', 1, ANY_NUMBER);
  if (fault.error === undefined && fault.delayMs === undefined) throw invalid('a fault needs an error or a delayMs');
  const { findApi, findError } = await import('../broker/connection/known-faults.js');
  const [topic, partition] = [textOption(fault.topic, 'topic') ?? null, number('partition')];
  if (topic === '') throw invalid('topic must be the name of a topic');
  const namesPartition = topic !== null || partition !== null;
  return {
    api: fault.api === undefined ? null : findApi(fault.api, namesPartition),
    broker: number('broker'),
    topic,
    partition,
    errorCode: fault.error === undefined ? null : findError(fault.error),
    delayMs: integer(fault.delayMs, 'delayMs', 0, [0, MAX_DELAY_MS]),
    left,
  };
}
