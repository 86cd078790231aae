/** The two halves of a run: a deployment changes the cluster, and a workload compares calls with its model. */
import type { MachineClientOptions, MachineWatchOptions } from '../../src/definitions/client/machine-clients.ts';
import type { StateMachineClient, StateMachineWatcher } from '../../src/definitions/definition.ts';
import type { MetadataStore } from '../../src/index.ts';
import type { Accounts } from '../support/machines/accounts-machine.ts';

/** A place that takes calls: a cluster, one of its nodes, or a process on etcd. */
export interface Endpoint {
  /** Null for a single node, which has no service. */
  readonly url: string | null;
  store(): MetadataStore;
  client(options: MachineClientOptions): StateMachineClient<Accounts>;
  watch(options: MachineWatchOptions): StateMachineWatcher<Accounts>;
}

export type Steps = Readonly<Record<string, () => Promise<void>>>;

export interface Deployment {
  /** Runs a round while errors are injected into its calls. Only Raft clusters can do that. */
  withDisturbedCalls?(round: () => Promise<void>): Promise<void>;
  /** They follow the leader. */
  writers(): readonly Endpoint[];
  /** The writers, and each node that runs. */
  readers(): readonly Endpoint[];
  /** They run beside the calls of a workload. */
  readonly faults: Steps;
  /** They replace endpoints or need a state at rest, so they run between the calls. */
  interludes(workload: Workload): Steps;
  start(): Promise<void>;
  /** Repairs all faults, and checks every replica. */
  finish(workload: Workload): Promise<void>;
  close(): Promise<void>;
}

export type Consistency = 'linearizable' | 'local';

export interface Workload {
  /** Each makes concurrent calls, and leaves none with an unknown outcome. */
  readonly rounds: Steps;
  /** The endpoint must have every acknowledged write. */
  checkState(endpoint: Endpoint, consistency: Consistency): Promise<void>;
  /** No write or linearizable read may succeed at this endpoint, and each must end at its own timeout. */
  checkCutOff(endpoint: Endpoint): Promise<void>;
  /** Writes enough that a replay takes several batches. */
  lengthenLog(): Promise<void>;
  /** Applies an upgrade to the model. */
  migrate(): void;
}
