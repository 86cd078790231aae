/** Sends heartbeats for the brokers that `up` registers without running them, as often as Kafka's brokers do. */
import { setTimeout as delay } from 'node:timers/promises';
import { ClusterError } from '../../index.ts';
import type { BrokerInfo, MetadataStore } from '../../index.ts';

/** Kafka's `broker.heartbeat.interval.ms`. */
const INTERVAL_MS = 2_000;

/** For a cluster that is started only for one task, and must not fence brokers for silence. */
export const WITHOUT_HEARTBEATS = { brokerSessionTimeoutMs: 2_147_483_647 };

type BeatingStore = Pick<MetadataStore, 'heartbeat'>;
type BeatingBroker = Pick<BrokerInfo, 'id' | 'brokerEpoch'>;

export class Heartbeats {
  readonly #stop = new AbortController();
  #beating: Promise<unknown> = Promise.resolve();

  begin(store: BeatingStore, brokers: readonly BeatingBroker[]): void {
    this.#beating = beatOn(this.#stop.signal, store, brokers);
  }

  /** Resolves once no heartbeat is in progress. */
  async end(): Promise<void> {
    this.#stop.abort();
    await this.#beating;
  }
}

/** Sends all heartbeats together, so that they share one wait: a signal allows only ten listeners. */
async function beatOn(signal: AbortSignal, store: BeatingStore, brokers: readonly BeatingBroker[]): Promise<void> {
  let own = brokers;
  while (own.length > 0 && !signal.aborted) {
    const nextAtMs = performance.now() + INTERVAL_MS;
    const stillOwn = await Promise.all(own.map((broker) => beat(signal, store, broker)));
    own = own.filter((_, index) => stillOwn[index]);
    await delay(Math.max(0, nextAtMs - performance.now()), undefined, { signal }).catch(() => undefined);
  }
}

/**
 * Returns false if the broker was registered again or unregistered, since it then no longer belongs to this command.
 */
async function beat(signal: AbortSignal, store: BeatingStore, { id, brokerEpoch }: BeatingBroker): Promise<boolean> {
  try {
    await store.heartbeat({ brokerId: id, brokerEpoch }, { signal, timeoutMs: INTERVAL_MS });
  } catch (error) {
    // After any other error, the next heartbeat may succeed.
    return !(error instanceof ClusterError && ['StaleEpoch', 'BrokerNotFound'].includes(error.code));
  }
  return true;
}
