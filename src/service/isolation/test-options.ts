/** Remembers a served cluster's defaults for `clear()` and `waitForIdle()`, since a cluster does not expose them. */
import type { Cluster, TestOptions } from '../../index.ts';

const known = new WeakMap<Cluster, TestOptions>();

/** Throws `InvalidArgument`. */
export function useTestOptions(cluster: Cluster, options: TestOptions): void {
  cluster.setTestOptions(options);
  known.set(cluster, options);
}

export function testOptionsOf(cluster: Cluster): TestOptions {
  return known.get(cluster) ?? {};
}
