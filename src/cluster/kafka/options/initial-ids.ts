/**
 * The ids of the cluster's first brokers, which coordinate groups and transactions. They are in shared memory, since a
 * cluster may add its first brokers after its nodes have started, as `conclave up` does. An unused element is 0.
 */
import { MAX_RUNNING_BROKERS } from '../../../kafka/broker/settings/catalog.ts';

export function createInitialIds(ids: readonly number[]): Uint32Array {
  const shared = new Uint32Array(new SharedArrayBuffer(MAX_RUNNING_BROKERS * Uint32Array.BYTES_PER_ELEMENT));
  shared.set(ids);
  return shared;
}

/** Call this before the broker registers, so that no thread sees it serve without its id here. */
export function addInitialId(ids: Uint32Array, id: number): void {
  const unused = ids.indexOf(0);
  if (unused >= 0 && !ids.includes(id)) Atomics.store(ids, unused, id);
}
