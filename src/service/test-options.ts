/** The defaults of a served cluster's clear and its wait for idleness. A cluster does not say which it has. */
import type { Cluster, TestOptions } from '../index.js';

const known = new WeakMap<Cluster, TestOptions>();

/** Throws `InvalidArgument`. */
export function useTestOptions(cluster: Cluster, options: TestOptions): void {
  cluster.setTestOptions(options);
  known.set(cluster, options);
}

export function testOptionsOf(cluster: Cluster): TestOptions {
  return known.get(cluster) ?? {};
}
