/**
 * Stores on one prefix of a real etcd, each set up like one in a separate process. Clients use them in place of a
 * cluster's nodes. A closed store refuses calls until it is opened again.
 */
import { must } from '../../src/base/errors/assert.ts';
import { ClusterError, connectStore, type ConnectedStore } from '../../src/index.ts';
import { eventually } from '../support/deadline.ts';
import { startRelay, type Relay } from '../support/etcd/relay.ts';
import type { AskedStore } from './attempt.ts';
import type { AskedNodes } from './clients.ts';

const CONTROLLER_TIMEOUT_MS = 400;
const SNAPSHOT_ENTRIES = 300;
const TRAILING_ENTRIES = 50;
const PATIENCE_MS = 30_000;
/** The process that reaches etcd through relays. */
export const RELAYED_PROCESS = 1;

export interface EtcdProcessesOptions {
  readonly endpoints: readonly string[];
  readonly prefix: string;
  readonly processes: number;
  /** The consistency that all reads get, whatever they request. */
  readonly readsAre: 'linearizable' | 'local';
}

export class EtcdProcesses implements AskedNodes, AsyncDisposable {
  readonly nodeIds: readonly number[];
  readonly #options: EtcdProcessesOptions;
  readonly #relays: readonly Relay[];
  readonly #stores = new Map<number, ConnectedStore>();

  static async open(options: EtcdProcessesOptions): Promise<EtcdProcesses> {
    const relays = await Promise.all(options.endpoints.map((endpoint) => startRelay(endpoint)));
    const processes = new EtcdProcesses(options, relays);
    await Promise.all(processes.nodeIds.map((id) => processes.reopen(id)));
    return processes;
  }

  private constructor(options: EtcdProcessesOptions, relays: readonly Relay[]) {
    this.#relays = relays;
    this.#options = options;
    this.nodeIds = Array.from({ length: options.processes }, (_, place) => place + 1);
  }

  /** Without a node, returns any open store. */
  store(options?: { node: number }): AskedStore {
    const { readsAre } = this.#options;
    const asked = (): ConnectedStore => {
      const [any] = this.#stores.values();
      const store = options === undefined ? any : this.#stores.get(options.node);
      if (store === undefined) throw new ClusterError('Stopped', 'it is closed');
      return store;
    };
    return {
      propose: async (operation, given) => asked().propose(operation, given),
      query: async (query, given) => asked().query(query, { ...given, consistency: readsAre }),
      close: () => Promise.resolve(),
    };
  }

  /** Holds back what etcd sends to the relayed process, until the returned function is called. */
  holdResponses(): () => void {
    const releases = this.#relays.map((relay) => relay.holdResponses());
    return () => releases.forEach((release) => release());
  }

  async close(id: number): Promise<void> {
    const store = this.#stores.get(id);
    this.#stores.delete(id);
    await store?.close();
  }

  async reopen(id: number): Promise<void> {
    const { endpoints, prefix } = this.#options;
    const store = await connectStore({
      engine: 'etcd',
      endpoints: id === RELAYED_PROCESS ? this.#relays.map(({ endpoint }) => endpoint) : endpoints,
      prefix,
      startTimeoutMs: PATIENCE_MS,
      proposalTimeoutMs: PATIENCE_MS,
      controllerTimeoutMs: CONTROLLER_TIMEOUT_MS,
      snapshotEntries: SNAPSHOT_ENTRIES,
      trailingEntries: TRAILING_ENTRIES,
    });
    this.#stores.set(id, store);
  }

  /** The process with the current controller; null where none is known. */
  async controller(): Promise<number | null> {
    for (const [id, store] of this.#stores) {
      const { writer, controller } = await store.status();
      if (writer === controller) return id;
    }
    return null;
  }

  /** Waits until all have applied the same entries. Rejects if states differ at one index. */
  async equalState(): Promise<void> {
    await eventually(
      async () => {
        const dumps = await Promise.all([...this.#stores.values()].map((store) => store.dump({ state: false })));
        const first = must(dumps[0], 'a store');
        if (!dumps.every(({ appliedIndex }) => appliedIndex === first.appliedIndex)) return false;
        if (dumps.every(({ stateHash }) => stateHash === first.stateHash)) return true;
        throw new Error(`states differ at index ${first.appliedIndex}`);
      },
      'equal states',
      PATIENCE_MS,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodeIds.map((id) => this.close(id)));
    for (const relay of this.#relays) relay[Symbol.dispose]();
  }
}
