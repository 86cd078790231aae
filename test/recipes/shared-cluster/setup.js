/**
 * Starts one cluster for all test files, and serves it. Node runs each file in a process of its own, which finds the
 * cluster by a variable. Nothing is reset between tests, so each file uses its own keys.
 */
import { startCluster } from 'conclave';
import { serve } from 'conclave/serve';

let cluster;

export async function globalSetup() {
  cluster = await startCluster({ stateMachine: new URL('../locks.js', import.meta.url) });
  process.env.CONCLAVE_URL = (await serve(cluster)).url;
}

export async function globalTeardown() {
  await cluster.stop();
}
