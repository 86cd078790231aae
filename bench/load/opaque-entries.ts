/** The cheapest write: 128 bytes that a state machine ignores, so that only replication is measured. */
import { startCluster, type Cluster, type ClusterOptions } from '../../src/index.ts';

export const opaqueEntry = new Uint8Array(128).fill(0x78);
export const noOpMachine = new URL('./no-op-machine.ts', import.meta.url);

export async function startOpaqueCluster(options: ClusterOptions): Promise<Cluster> {
  return startCluster({ nodes: 3, stateMachine: noOpMachine, ...options });
}
