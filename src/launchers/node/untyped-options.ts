/** Options of the type `any`, as from a JSON file, may start either kind of cluster. */
import type { MachineTestCluster } from './machine-cluster.js';
import type { TestCluster } from './test-cluster.js';

/** Only `any` is assignable to this. */
export interface UntypedOptions {
  readonly [Symbol.species]: never;
}

export type UntypedCluster = TestCluster & MachineTestCluster & PromiseLike<TestCluster & MachineTestCluster>;
