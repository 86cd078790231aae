/**
 * Reads the state of a log in etcd without taking part in it: the newest snapshot and the entries after it, up to the
 * end of the log at one moment. Its processes continue to write in the meantime.
 */
import { createReplicatedState, type ReplicatedState } from '../../consensus/state-machine/exactly-once.js';
import type { HostedStateMachine } from '../../consensus/state-machine/state-machine.js';
import { createMetadataMachine } from '../../metadata/metadata-state-machine.js';
import { refuseState } from '../../offline/stored-state.js';
import type { EtcdKeys } from './etcd-keys.js';
import { batchFrom, listBatchesUpTo } from '../log/containing-batch.js';
import type { KeyValue, KvOperation } from '../log/kv.js';
import { get, unconditional } from '../log/kv.js';
import {
  chunkKey,
  decodeBatch,
  decodeController,
  decodeHead,
  decodeSnapshotRecord,
  keys,
  logKey,
  noMembers,
  UnreadableLog,
  type Head,
  type LogBatch,
  type SnapshotRecord,
} from '../log/layout.js';

export interface StateInEtcd<Machine> {
  /** The end of the log. Its index is 0 if there is no log. */
  readonly head: Head;
  /** A process that was the controller at that moment and had not resigned. Null if there was none. */
  readonly controller: string | null;
  readonly state: ReplicatedState;
  readonly machine: Machine;
}

/** Creates an empty state machine for each attempt. */
export interface MachineSource<Machine> {
  /** The name of a user's state machine. Absent for the metadata. */
  readonly name?: string;
  create(): Machine | Promise<Machine>;
}

export const METADATA: MachineSource<ReturnType<typeof createMetadataMachine>> = { create: createMetadataMachine };

const BATCHES_PER_READ = 32;
/** The number of attempts, since the log may be trimmed during each. */
const ATTEMPTS = 5;

/** Rejects with `NoLeader` if etcd does not respond, and with `CorruptLog` if the prefix contains other data. */
export async function readStateInEtcd<Machine extends HostedStateMachine>(
  etcd: EtcdKeys,
  source: MachineSource<Machine>,
): Promise<StateInEtcd<Machine>> {
  try {
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const read = await tryToRead(etcd, source);
      if (read !== null) return read;
    }
  } catch (error) {
    if (error instanceof UnreadableLog) throw error.toClusterError();
    throw error;
  }
  throw new UnreadableLog('entries are missing between its snapshot and its end').toClusterError();
}

/** Null if a newer snapshot has replaced the one being read. */
async function tryToRead<Machine extends HostedStateMachine>(
  etcd: EtcdKeys,
  source: MachineSource<Machine>,
): Promise<StateInEtcd<Machine> | null> {
  const [heads, snapshots, controllers] = await find(etcd, get(keys.head), get(keys.snapshot), get(keys.controller));
  const head = decodeHead(heads, source.name);
  const snapshot = decodeSnapshotRecord(snapshots);
  const machine = await source.create();
  const state = createReplicatedState(machine, noMembers);
  if (snapshot !== null) {
    const bytes = await readChunks(etcd, snapshot);
    if (bytes === null) return null;
    if (!state.restore(bytes, { ...snapshot, configuration: noMembers }, refuseState)) {
      throw new UnreadableLog(`this state machine cannot restore the snapshot at ${snapshot.index}`);
    }
  }
  if (!(await applyUpTo(etcd, state, head.index, source.name))) return null;
  return { head, controller: controllerIn(controllers), state, machine };
}

function controllerIn(found: readonly KeyValue[] | undefined): string | null {
  const [stored] = found ?? [];
  const record = stored === undefined ? null : decodeController(stored);
  return record === null || record.resigned ? null : record.writer;
}

async function readChunks(etcd: EtcdKeys, snapshot: SnapshotRecord): Promise<Uint8Array | null> {
  const { index, chunks, bytes } = snapshot;
  const parts: Uint8Array[] = [];
  for (let chunk = 0; chunk < chunks; chunk += 1) {
    const [found = []] = await find(etcd, get(chunkKey(snapshot, chunk)));
    const [stored] = found;
    if (stored === undefined) return null;
    parts.push(stored.value);
  }
  const content = Buffer.concat(parts);
  if (content.length === bytes) return content;
  throw new UnreadableLog(`the snapshot at ${index} has ${content.length} bytes, not ${bytes}`);
}

/** Returns false if entries are missing. */
async function applyUpTo(etcd: EtcdKeys, state: ReplicatedState, last: number, name?: string): Promise<boolean> {
  const rest = state.appliedIndex < last ? await readBatchFrom(etcd, state.appliedIndex + 1, name) : null;
  if (rest !== null) state.applyRuns([rest]);
  while (state.appliedIndex < last) {
    const next = state.appliedIndex + 1;
    const [found = []] = await find(etcd, get(logKey(next), { to: logKey(last + 1), limit: BATCHES_PER_READ }));
    const batches = found.map((stored) => decodeBatch(stored, name)).filter(({ firstIndex }) => firstIndex <= last);
    for (const batch of batches) {
      if (batch.firstIndex !== state.appliedIndex + 1) return false;
      state.applyRuns([batch]);
    }
    if (batches.length === 0) return false;
  }
  return true;
}

/** The entries from `index` to the end of their batch. Null if that was trimmed. */
export async function readBatchFrom(etcd: EtcdKeys, index: number, name?: string): Promise<LogBatch | null> {
  const key = (await find(etcd, listBatchesUpTo(index)))[0]?.at(-1)?.key;
  const stored = key === undefined ? undefined : (await find(etcd, get(key)))[0]?.[0];
  return stored === undefined ? null : batchFrom(decodeBatch(stored, name), index);
}

async function find(etcd: EtcdKeys, ...gets: KvOperation[]): Promise<readonly (readonly KeyValue[])[]> {
  return (await etcd.txn(unconditional(...gets))).found;
}
