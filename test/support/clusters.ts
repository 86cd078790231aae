/** Helpers for tests with real threads: clusters that are always stopped, and small metadata to write to. */
import { inspect } from 'node:util';
import { startCluster, ClusterError, type Cluster, type ClusterOptions, type MetadataStore } from '../../src/index.ts';
import { must } from '../../src/base/errors/assert.ts';
import { eventually, withDeadline } from './deadline.ts';

const DEADLINE_MS = 240_000;

/** It reuses threads unless the options say otherwise, which saves most of the cost of a start. */
export const startTestCluster = ((options?: ClusterOptions) =>
  startCluster({ reuseThreads: true, ...options })) as typeof startCluster;

/** Runs a test body on its own cluster, under a deadline that names the test, and always stops the cluster. */
export async function withCluster<T>(
  name: string,
  options: ClusterOptions,
  body: (cluster: Cluster) => Promise<T>,
  deadlineMs = DEADLINE_MS,
): Promise<T> {
  const cluster = await withDeadline(`${name}: start`, deadlineMs, startTestCluster(options)).catch(rethrowPrintable);
  try {
    return await withDeadline(name, deadlineMs, body(cluster)).catch(rethrowPrintable);
  } finally {
    await withDeadline(`${name}: stop`, deadlineMs, cluster.stop());
  }
}

/** By their options. */
const shared = new Map<string, Cluster>();

/**
 * As `withCluster`, but the tests of a process that give the same options share a cluster, with a reset between them.
 * A cluster on which a test has failed is stopped, so that later tests do not fail because of it.
 */
export async function withSharedCluster<T>(
  name: string,
  options: ClusterOptions,
  body: (cluster: Cluster) => Promise<T>,
): Promise<T> {
  const key = JSON.stringify(options);
  const used = shared.get(key);
  const cluster =
    used ?? (await withDeadline(`${name}: start`, DEADLINE_MS, startTestCluster(options)).catch(rethrowPrintable));
  shared.set(key, cluster);
  cluster.unref();
  try {
    await used?.reset();
    return await withDeadline(name, DEADLINE_MS, body(cluster));
  } catch (error) {
    shared.delete(key);
    await cluster.stop();
    rethrowPrintable(error);
  }
}

/** uvu cannot print `details` that are not a text: it ends all tests of the file silently. */
export function rethrowPrintable(error: unknown): never {
  if (!(error instanceof ClusterError)) throw error;
  throw new Error(`${error.code}: ${error.message} ${inspect(error.details)}`, { cause: error });
}

export async function registerBrokers(store: MetadataStore, count: number, firstId = 1): Promise<void> {
  const ids = Array.from({ length: count }, (_, position) => firstId + position);
  await Promise.all(ids.map((id) => store.registerBroker({ id, addr: `127.0.0.1:${9091 + id}`, rack: `r${id % 3}` })));
}

/** The code of the ClusterError that a promise rejects with; '' when it resolves; throws for any other error. */
export async function codeOf(promise: Promise<unknown>): Promise<string> {
  try {
    await promise;
    return '';
  } catch (error) {
    if (error instanceof ClusterError) return error.code;
    throw error;
  }
}

/** Two nodes that do not lead, and the one that does. */
export async function leaderAndFollowers(cluster: Cluster): Promise<{ leader: number; followers: number[] }> {
  const { id } = await cluster.waitForLeader();
  return { leader: id, followers: cluster.nodeIds.filter((other) => other !== id) };
}

/** Waits until all nodes hold the same state, and returns its hash. */
export async function equalState(cluster: Cluster): Promise<string> {
  for (;;) {
    const dumps = await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).dump({ state: false })));
    const first = must(dumps[0], 'a node');
    const level = dumps.every(({ appliedIndex }) => appliedIndex === first.appliedIndex);
    if (level && dumps.every(({ stateHash }) => stateHash === first.stateHash)) return first.stateHash;
    if (level) throw new Error(`states differ at index ${first.appliedIndex}`);
    // A heartbeat carries the commit index to followers that lag.
    await cluster.waitForHealthy();
  }
}

/** Gives all nodes of an idle cluster a snapshot at the same index. */
export async function snapshotAll(cluster: Cluster): Promise<void> {
  await eventually(async () => {
    const taken = await Promise.all(cluster.nodeIds.map((id) => cluster.node(id).takeSnapshot()));
    return new Set(taken.map(({ index }) => index)).size === 1;
  }, 'snapshots at one index');
}

/** Runs `work` while 16 writers repeat `write`. */
export async function whileWriting<T>(write: () => Promise<unknown>, work: () => Promise<T>): Promise<T> {
  const done = new AbortController();
  const writers = Array.from({ length: 16 }, async () => {
    while (!done.signal.aborted) await write();
  });
  const [result] = await Promise.all([work().finally(() => done.abort()), ...writers]);
  return result;
}
