/** The brokers that tests register in a cluster with `brokers: 0`. They are only records, which a clear keeps. */
import { isDeepStrictEqual } from 'node:util';
import { invalid } from '../../../base/errors/errors.js';
import { warn } from '../../../base/errors/warn.js';
import type { BrokerInfo, MetadataStore } from '../../../index.js';
import type { Hooks } from '../isolation/isolation.js';
import type { TestClusterOptions } from '../client/test-cluster.js';

/** The fields of a broker that a test can set. */
type Registration = Pick<BrokerInfo, 'addr' | 'rack' | 'status' | 'resources'>;

/** Whether registered brokers are removed, or get a warning. Throws `InvalidArgument`. */
export function needsTracking({ brokers, betweenTests, keepRegisteredBrokers = false }: TestClusterOptions): boolean {
  if (typeof keepRegisteredBrokers !== 'boolean') throw invalid('keepRegisteredBrokers must be true or false.');
  if (keepRegisteredBrokers && brokers !== 0) throw invalid('keepRegisteredBrokers: true needs brokers: 0.');
  return brokers === 0 && betweenTests !== 'keep' && !keepRegisteredBrokers;
}

export class RegisteredBrokers {
  readonly #store: MetadataStore;
  readonly #ofSetUp = new Map<number, Registration>();
  #hasWarned = false;

  constructor(store: MetadataStore) {
    this.#store = store;
  }

  /** Resolves with a function that keeps for later tests whatever has changed since this call. */
  async watchChanges(hooks: Hooks): Promise<() => Promise<void>> {
    const before = await this.#list();
    return async () => {
      const after = await this.#list();
      for (const id of before.keys()) if (!after.has(id)) this.#ofSetUp.delete(id);
      for (const [id, broker] of after) {
        const mayStay = hooks === 'set-up' || this.#ofSetUp.has(id);
        if (mayStay && !isDeepStrictEqual(broker, before.get(id))) this.#ofSetUp.set(id, broker);
      }
    };
  }

  /** Leaves only the brokers of the set-up, as it left them. Resolves with whether anything had to change. */
  async restore(): Promise<boolean> {
    const found = await this.#list();
    for (const id of found.keys()) if (!this.#ofSetUp.has(id)) await this.#store.unregisterBroker(id);
    for (const [id, broker] of this.#ofSetUp) {
      if (!found.has(id)) await this.#store.registerBroker({ id, addr: broker.addr });
      if (!isDeepStrictEqual(broker, found.get(id))) await this.#store.updateBroker(id, broker);
    }
    return !isDeepStrictEqual(found, this.#ofSetUp);
  }

  async warnOfLeftovers(): Promise<void> {
    if (this.#hasWarned) return;
    const left = [...(await this.#list()).keys()].find((id) => !this.#ofSetUp.has(id));
    if (left === undefined) return;
    this.#hasWarned = true;
    warn(
      `A test has registered broker ${left}, and later tests will see it. Pass keepRegisteredBrokers: false to testCluster() to remove such brokers, or true to keep them without this warning. With testStore(), nothing reaches the next test.`,
    );
  }

  async #list(): Promise<Map<number, Registration>> {
    const brokers = await this.#store.listBrokers();
    return new Map(brokers.map(({ id, addr, rack, status, resources }) => [id, { addr, rack, status, resources }]));
  }
}
