/** Disturbs and records the requests of Kafka clients at all brokers of this process, also at those started later. */
import { MAX_UNTAKEN_REQUESTS, type ClientRequest } from '../../../kafka/broker/faults/recorded-requests.ts';
import type { Disturbance, FaultNotice, FaultReply } from '../../../kafka/broker/faults/fault-messages.ts';
import { ClusterError } from '../../../base/errors/errors.ts';
import type { Until } from '../../../consensus/client/waiting.ts';
import { ActiveFault } from './active-fault.ts';
import type { DisturbedRequests, RequestFault, RequestRecord } from './disturbed-requests.ts';
import type { DisturbedCluster } from './empty-selections.ts';
import { readFault } from './request-faults.ts';

interface DisturbedBroker {
  readonly id: number;
  disturb(disturbances: readonly Disturbance[], isRecording: boolean): Promise<void>;
  takeRecord(isLast: boolean): Promise<readonly ClientRequest[]>;
}

/** Beyond this limit, a recording drops its oldest requests. */
const MAX_RECORDED = 100_000;

export class ClientDisturbances {
  readonly #brokers: () => readonly DisturbedBroker[];
  /** Sorted by id. */
  #faults: readonly ActiveFault[] = [];
  #lastId = 0;
  /** Counts the calls of `end`, which also apply to faults that are still being read. */
  #ends = 0;
  /** The requests that each active recording has collected. */
  readonly #records = new Set<ClientRequest[]>();
  readonly #cutRecords = new WeakSet<ClientRequest[]>();

  constructor(brokers: () => readonly DisturbedBroker[]) {
    this.#brokers = brokers;
  }

  async disturb(given: RequestFault, until: Until, cluster: DisturbedCluster): Promise<DisturbedRequests> {
    const ends = this.#ends;
    const checked = await readFault(given);
    if (checked.broker !== null && !this.#brokers().some(({ id }) => id === checked.broker)) {
      throw new ClusterError('BrokerNotFound', `Broker ${checked.broker} does not run in this cluster. See brokerIds.`);
    }
    (await import('./empty-selections.ts')).checkSelection(checked.given, this.#brokers().length, cluster);
    const fault = new ActiveFault(checked, (this.#lastId += 1));
    if (ends !== this.#ends) fault.end();
    this.#faults = [...this.#faults.filter(({ isOver }) => !isOver), fault];
    await this.#applyAll();
    return fault.handle(until);
  }

  get hasAny(): boolean {
    return this.#faults.some(({ isOver }) => !isOver);
  }

  inForce(until: Until): DisturbedRequests[] {
    return this.#faults.filter(({ left }) => left > 0).map((fault) => fault.handle(until));
  }

  /** See `ActiveFault.onNotice`. */
  onNotice(notice: FaultNotice, reply: (reply: FaultReply) => void): void {
    const fault = this.#faults.find(({ disturbance }) => disturbance.id === notice.fault);
    void Promise.resolve(fault?.onNotice(notice) ?? false).then((isWanted) => {
      if (notice.kind !== 'answered' && notice.ticket !== null) reply({ ticket: notice.ticket, isWanted });
    });
  }

  /** Call this when a broker's thread has ended. */
  loseBroker(id: number): void {
    for (const fault of this.#faults) fault.loseBroker(id);
  }

  async record(): Promise<Omit<RequestRecord, 'calls'>> {
    const own: ClientRequest[] = [];
    // What the brokers have recorded so far belongs only to earlier recordings.
    await Promise.all(this.#brokers().map((broker) => this.collect(broker, false)));
    this.#records.add(own);
    await this.#applyAll();
    const cut = this.#cutRecords;
    return {
      get isCut() {
        return cut.has(own);
      },
      requests: async (api) => {
        if (api !== undefined) {
          const { findApi } = await import('../../../kafka/broker/faults/known-faults.ts');
          (await import('./empty-selections.ts')).warnUnlessOffered('requests()', findApi(api));
        }
        await Promise.all(this.#brokers().map((broker) => this.collect(broker, false)));
        const wanted = api === undefined ? own : own.filter((request) => request.api === api);
        return [...wanted].sort((one, other) => one.at - other.at);
      },
      stop: async () => {
        this.#records.delete(own);
        await this.#applyAll();
      },
    };
  }

  /**
   * Collects a broker's recorded requests. Must run with `isLast` before the broker is ended, since they are lost with
   * its thread.
   */
  async collect(broker: DisturbedBroker, isLast: boolean): Promise<void> {
    if (this.#records.size === 0) return;
    const taken = await broker.takeRecord(isLast);
    for (const record of this.#records) {
      record.push(...taken);
      const forgotten = record.splice(0, Math.max(0, record.length - MAX_RECORDED));
      if (forgotten.length > 0 || taken.length >= MAX_UNTAKEN_REQUESTS) this.#cutRecords.add(record);
    }
  }

  /** Sends the active faults and recordings to a broker that has just started. */
  async restore(broker: DisturbedBroker): Promise<void> {
    if (this.#faults.length > 0 || this.#records.size > 0) await this.#apply(broker);
  }

  #apply(broker: DisturbedBroker): Promise<void> {
    const own = this.#faults.filter((fault) => fault.left > 0 && (fault.broker ?? broker.id) === broker.id);
    return broker.disturb(
      own.map(({ disturbance }) => disturbance),
      this.#records.size > 0,
    );
  }

  /** Ends all faults. Recordings continue. */
  end(): void {
    this.#ends += 1;
    for (const fault of this.#faults) fault.end();
  }

  async #applyAll(): Promise<void> {
    await Promise.all(this.#brokers().map((broker) => this.#apply(broker)));
  }
}
