/** The Raft node of this thread. Node holds it, since the actor and the user's module each load a copy of this file. */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const KEY = 'conclave.nodeId';

/**
 * The id of the node on which this state machine runs. Use it only for log lines, since state and results must be the
 * same on all nodes. Null on etcd, in the simulator, and in the thread of your test.
 */
export function currentNodeId(): number | null {
  const id = getEnvironmentData(KEY);
  return typeof id === 'number' ? id : null;
}

export function setCurrentNodeId(id: number): void {
  setEnvironmentData(KEY, id);
}
