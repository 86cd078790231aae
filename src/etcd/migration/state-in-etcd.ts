/**
 * Reads the state of a log in etcd without taking part in it: the newest snapshot and the entries after it, up to the
 * end of the log at one moment. Its processes continue to write in the meantime.
 */
import { lastIndexOf } from '../../consensus/raft/entries.ts';
import { createReplicatedState, type ReplicatedState } from '../../consensus/state-machine/exactly-once.ts';
import type { ResultDifference } from '../../consensus/state-machine/result-difference.ts';
import type { HostedStateMachine } from '../../consensus/state-machine/state-machine.ts';
import { createMetadataMachine } from '../../metadata/metadata-state-machine.ts';
import { hashEntries } from '../../consensus/node/hashed-entries.ts';
import { PublishedHashes } from '../../consensus/node/published-hashes.ts';
import { ResultCheck } from '../../consensus/node/result-check.ts';
import { refuseState } from '../../offline/stored-state.ts';
import { CompactedRevision, type EtcdKeys } from './etcd-keys.ts';
import { batchFrom, listBatchesUpTo } from '../log/containing-batch.ts';
import type { KeyValue, KvOperation, TxnResult } from '../log/kv.ts';
import { get, unconditional } from '../log/kv.ts';
import {
  afterIndexes,
  afterKey,
  chunkKey,
  decodeBatch,
  decodeController,
  decodeHashes,
  decodeHead,
  decodeSnapshotRecord,
  hashesKey,
  keys,
  logKey,
  missingChunk,
  missingEntry,
  MissingKey,
  noMembers,
  UnreadableLog,
  type Head,
  type LogBatch,
  type SnapshotRecord,
} from '../log/layout.ts';
import { MAX_DOWNLOADS, OvertakenReader } from '../log/overtaken-reader.ts';

export interface StateInEtcd<Machine> {
  /** The end of the log. Its index is 0 if there is no log. */
  readonly head: Head;
  /** A process that was the controller at that moment and had not resigned. Null if there was none. */
  readonly controller: string | null;
  readonly state: ReplicatedState;
  readonly machine: Machine;
  /** The first replayed result that differs from the one that a process has acknowledged. */
  readonly divergence: ResultDifference | null;
}

/** Creates an empty state machine for each attempt. */
export interface MachineSource<Machine> {
  /** The name of a user's state machine. Absent for the metadata. */
  readonly name?: string;
  create(): Machine | Promise<Machine>;
}

export const METADATA: MachineSource<ReturnType<typeof createMetadataMachine>> = { create: createMetadataMachine };

const BATCHES_PER_READ = 32;

type Find = (...gets: KvOperation[]) => Promise<TxnResult['found']>;

/**
 * Rejects with `NoLeader` if etcd does not respond, with `CorruptLog` if the prefix contains other data, and with
 * `Compacted` if compactions keep overtaking it.
 */
export async function readStateInEtcd<Machine extends HostedStateMachine>(
  etcd: EtcdKeys,
  source: MachineSource<Machine>,
): Promise<StateInEtcd<Machine>> {
  try {
    for (let attempt = 0; attempt < MAX_DOWNLOADS; attempt += 1) {
      const read = await tryToRead(etcd, source);
      if (read !== null) return read;
    }
    throw new OvertakenReader();
  } catch (error) {
    throw error instanceof UnreadableLog ? error.toClusterError() : error;
  }
}

/**
 * Reads at one revision. After a compaction it continues with the present keys, since neither a chunk nor a batch ever
 * changes. Null if one of them is gone by then.
 */
async function tryToRead<Machine extends HostedStateMachine>(
  etcd: EtcdKeys,
  source: MachineSource<Machine>,
): Promise<StateInEtcd<Machine> | null> {
  const first = await etcd.txn(unconditional(get(keys.head), get(keys.snapshot), get(keys.controller)));
  const [heads, snapshots, controllers] = first.found;
  const head = decodeHead(heads, source.name);
  const snapshot = decodeSnapshotRecord(snapshots);
  let revision: number | undefined = first.revision;
  const find: Find = (...gets) =>
    findAt(etcd, revision, gets).catch((error: unknown) => {
      if (!(error instanceof CompactedRevision)) throw error;
      revision = undefined;
      return findAt(etcd, revision, gets);
    });
  const machine = await source.create();
  const state = createReplicatedState(machine, noMembers);
  const check = new ResultCheck({ definition: machine.definition });
  // Only a user's state machine has hashes.
  const hashes = source.name === undefined ? null : new PublishedHashes(check);
  try {
    if (snapshot !== null) {
      const bytes = await readChunks(find, snapshot);
      if (!state.restore(bytes, { ...snapshot, configuration: noMembers }, refuseState)) {
        throw new UnreadableLog(`this state machine cannot restore the snapshot at ${snapshot.index}`);
      }
    }
    if (hashes !== null) await readHashes(find, hashes, state.appliedIndex);
    await applyUpTo(find, { state, hashes, machine }, head, source.name);
  } catch (error) {
    if (error instanceof MissingKey && revision !== first.revision) return null;
    throw error;
  }
  return { head, controller: controllerIn(controllers), state, machine, divergence: check.difference };
}

function controllerIn(found: readonly KeyValue[] | undefined): string | null {
  const [stored] = found ?? [];
  const record = stored === undefined ? null : decodeController(stored);
  return record === null || record.resigned ? null : record.writer;
}

async function readChunks(find: Find, snapshot: SnapshotRecord): Promise<Uint8Array> {
  const { index, chunks, bytes } = snapshot;
  const parts: Uint8Array[] = [];
  for (let chunk = 0; chunk < chunks; chunk += 1) {
    const [[stored] = []] = await find(get(chunkKey(snapshot, chunk)));
    if (stored === undefined) throw missingChunk(snapshot, chunk);
    parts.push(stored.value);
  }
  const content = Buffer.concat(parts);
  if (content.length === bytes) return content;
  throw new UnreadableLog(`the snapshot at ${index} has ${content.length} bytes, not ${bytes}`);
}

/** Adds the published hashes of the entries after `appliedIndex`. */
async function readHashes(find: Find, hashes: PublishedHashes, appliedIndex: number): Promise<void> {
  for (let from = hashesKey(appliedIndex + 1); ;) {
    const [found = []] = await find(get(from, { to: afterIndexes(keys.hashes), limit: BATCHES_PER_READ }));
    hashes.add(found.flatMap(decodeHashes), appliedIndex);
    const last = found[BATCHES_PER_READ - 1];
    if (last === undefined) return;
    from = afterKey(last.key);
  }
}

interface Replay {
  readonly state: ReplicatedState;
  readonly hashes: PublishedHashes | null;
  readonly machine: HostedStateMachine;
}

/** The last batch must be the one that `head` names, since the prefix may have a new log by now. */
async function applyUpTo(find: Find, { state, hashes, machine }: Replay, head: Head, name?: string): Promise<void> {
  const apply = (batch: LogBatch): void => {
    const isOfOtherLog = lastIndexOf(batch) >= head.index && batch.batch !== head.batch;
    if (batch.firstIndex !== state.appliedIndex + 1 || isOfOtherLog) throw missingEntry(state.appliedIndex + 1);
    const results = state.applyRuns([batch]);
    hashes?.applied([batch], hashEntries([batch], results, machine.definition));
  };
  const rest = state.appliedIndex < head.index ? await findBatchFrom(find, state.appliedIndex + 1, name) : null;
  if (rest !== null) apply(rest);
  while (state.appliedIndex < head.index) {
    const next = state.appliedIndex + 1;
    const [found = []] = await find(get(logKey(next), { to: logKey(head.index + 1), limit: BATCHES_PER_READ }));
    if (found.length === 0) throw missingEntry(next);
    for (const stored of found) apply(decodeBatch(stored, name));
  }
}

/** The entries from `index` to the end of their batch. Null if that was trimmed. */
export function readBatchFrom(etcd: EtcdKeys, index: number, name?: string): Promise<LogBatch | null> {
  return findBatchFrom((...gets) => findAt(etcd, undefined, gets), index, name);
}

async function findBatchFrom(find: Find, index: number, name?: string): Promise<LogBatch | null> {
  const key = (await find(listBatchesUpTo(index)))[0]?.at(-1)?.key;
  const stored = key === undefined ? undefined : (await find(get(key)))[0]?.[0];
  return stored === undefined ? null : batchFrom(decodeBatch(stored, name), index);
}

async function findAt(etcd: EtcdKeys, revision: number | undefined, gets: readonly KvOperation[]): ReturnType<Find> {
  return (await etcd.txn(unconditional(...gets.map((each) => ({ ...each, revision }))))).found;
}
