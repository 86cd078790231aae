/**
 * Writes a state to an empty prefix of etcd, as if a log there had been trimmed after a snapshot. First it claims the
 * prefix and writes the snapshot's chunks. Then one transaction turns everything into a log, provided that the claim is
 * still there and no log has appeared.
 */
import { randomUUID } from 'node:crypto';
import { must } from '../../base/errors/assert.ts';
import { ClusterError, invalid } from '../../base/errors/errors.ts';
import { get, put, unconditional, type Comparison, type KvOperation } from '../log/kv.ts';
import {
  afterAll,
  afterIndexes,
  chunkKey,
  chunksFrom,
  encodeHead,
  encodeJson,
  encodeSnapshotRecord,
  keys,
} from '../log/layout.ts';
import { overlapChecks } from '../log/own-keys.ts';
import type { EtcdKeys } from './etcd-keys.ts';

const CHUNK_BYTES = 512 * 1024;
/** Sorts after every key. */
const END = '\u{10ffff}';

export interface ImportedState {
  /** The last entry that the state covers. Above 0. */
  readonly index: number;
  readonly term: number;
  readonly content: Uint8Array;
  /** The name of a user's state machine. Absent for the metadata. */
  readonly stateMachine?: string | undefined;
}

const absent = (key: string): Comparison => ({ key, value: null });
const noLog: readonly Comparison[] = [absent(keys.head), absent(keys.snapshot)];
/** Chunks that no snapshot names were left by an interrupted import. */
const forgetChunks: KvOperation = { kind: 'delete', key: chunksFrom(0), to: afterIndexes(keys.chunks) };

/** Rejects with `InvalidArgument` if the prefix is not empty, or is being used in the meantime. */
export async function importState(etcd: EtcdKeys, state: ImportedState): Promise<void> {
  await demandEmpty(etcd);
  await refuseOverlap(etcd);
  const name = `import ${randomUUID()}`;
  const claim = encodeJson({ name });
  const claimed: Comparison = { key: keys.import, value: claim };
  await claimPrefix(etcd, claim);
  try {
    await putWhole(etcd, state, { name, claimed });
  } catch (error) {
    const forget: KvOperation[] = [{ kind: 'delete', key: keys.import }, forgetChunks];
    // If this fails too, the next import removes the leftovers.
    await etcd.txn({ compare: [...noLog, claimed], then: forget, else: [] }).catch(() => undefined);
    throw error;
  }
}

/**
 * Replaces the claim of an interrupted import, and deletes its chunks. Each attempt names the claim that it replaces,
 * so a copy that etcd performs late finds another one, and has no effect.
 */
async function claimPrefix(etcd: EtcdKeys, claim: Uint8Array): Promise<void> {
  const then = [put(keys.import, claim), forgetChunks];
  const otherwise = [keys.import, keys.head, keys.snapshot].map((key) => get(key));
  for (let former: Uint8Array | null = null; former === null || Buffer.compare(former, claim) !== 0;) {
    const compare: Comparison[] = [...noLog, { key: keys.import, value: former }];
    const { succeeded, found } = await etcd.txn({ compare, then, else: otherwise });
    if (succeeded) return;
    const [claims = [], ...log] = found;
    if (log.flat().length > 0) throw taken(etcd);
    former = claims[0]?.value ?? null;
  }
}

async function demandEmpty(etcd: EtcdKeys): Promise<void> {
  const ranges = [
    get('', { to: keys.import, limit: 1 }),
    get(afterAll(keys.import), { to: keys.chunks, limit: 1 }),
    get(afterAll(keys.chunks), { to: END, limit: 1 }),
  ];
  const { found } = await etcd.txn(unconditional(...ranges));
  const [first] = found.flat();
  if (first === undefined) return;
  throw invalid(`The prefix ${etcd.prefix} is not empty: it holds the key ${first.key}. Choose another prefix.`);
}

async function refuseOverlap(etcd: EtcdKeys): Promise<void> {
  for (const { txn, refusal } of overlapChecks(etcd.prefix)) {
    const reason = await etcd.txn(txn).then(refusal, (error: unknown) => {
      if (error instanceof ClusterError && error.code === 'InvalidArgument') return null;
      throw error;
    });
    if (reason !== null) throw invalid(reason);
  }
}

/** `name`: unique for each import, so that the end of the log shows which one succeeded. */
async function putWhole(
  etcd: EtcdKeys,
  { index, term, content, stateMachine }: ImportedState,
  { name, claimed }: Own,
): Promise<void> {
  const parts = Array.from({ length: Math.ceil(content.length / CHUNK_BYTES) }, (_, part) =>
    content.subarray(part * CHUNK_BYTES, (part + 1) * CHUNK_BYTES),
  );
  for (const [chunk, bytes] of parts.entries()) {
    const then = [put(chunkKey({ index, name }, chunk), bytes)];
    if (!(await etcd.txn({ compare: [claimed], then, else: [] })).succeeded) throw taken(etcd);
  }
  const snapshot = encodeSnapshotRecord({ index, term, name, chunks: parts.length, bytes: content.length });
  const head = must(encodeHead({ index, term, batch: name }, stateMachine), 'a state has entries');
  const { succeeded, found } = await etcd.txn({
    compare: [...noLog, claimed],
    then: [put(keys.head, head), put(keys.snapshot, snapshot), { kind: 'delete', key: keys.import }],
    else: [get(keys.head)],
  });
  const there = found[0]?.[0]?.value;
  // The transaction may have been performed, and its response lost.
  if (!succeeded && (there === undefined || Buffer.compare(there, head) !== 0)) throw taken(etcd);
}

interface Own {
  readonly name: string;
  readonly claimed: Comparison;
}

function taken({ prefix }: EtcdKeys): ClusterError {
  return invalid(`Another process has begun to use the prefix ${prefix}.`);
}
