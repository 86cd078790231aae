/** Explains a start that has ended while a user's state machine was stuck in an entry of the log. */
import { ClusterError } from '../errors/errors.js';
import { contentOf } from '../offline/entry-content.js';
import type { ClusterHost } from './hosts/cluster-host.js';
import type { NodeInstance } from './hosts/node-host.js';

const READ_TIMEOUT_MS = 1_000;

/** Returns the error, with a sentence that names the entry if there is one. Call it while the nodes still run. */
export async function withStalledEntry(error: unknown, { nodes, replicas }: ClusterHost): Promise<unknown> {
  if (!(error instanceof ClusterError) || !['Timeout', 'Aborted'].includes(error.code)) return error;
  const stalled = [...nodes.values()].find(({ instance }) => instance?.record?.runningMethod === 'apply')?.instance;
  if (stalled?.record === undefined || (replicas?.describeStall() ?? null) === null) return error;
  const { runningIndex, isDefinition } = stalled.record;
  const command = isDefinition ? await readCommand(stalled, runningIndex).catch(() => undefined) : undefined;
  const what = command === undefined ? 'apply()' : `command "${command}"`;
  const stall = `The state machine's ${what} has not returned at log index ${runningIndex}. Check it for an endless loop or slow work.`;
  return new ClusterError(error.code, `${stall} ${error.message}`, error.details);
}

/** The store's thread cannot respond, so the entry comes from its Raft node. */
async function readCommand({ raft }: NodeInstance, index: number): Promise<string | undefined> {
  const [entry] = (await raft.within(READ_TIMEOUT_MS).entries(index, index)).entries;
  const { callText } = await import('../typed/call-text.js');
  return entry && callText(Buffer.from(contentOf(entry.payload).bytes ?? '', 'base64'))?.split('(', 1)[0];
}
