/**
 * Transactions for the migration and upgrade tools. Each one is tried at every endpoint before it fails, so it may be
 * performed twice. Errors have the form of the public API.
 */
import type { ClusterError } from '../../base/errors/errors.ts';
import type { EtcdAccess } from '../etcd-access.ts';
import { EtcdClient } from '../etcd-client.ts';
import type { KvFailure, Txn, TxnResult } from '../log/kv.ts';
import { errorOf } from '../log/failure-tracker.ts';

export interface EtcdKeys {
  readonly prefix: string;
  /** Rejects with a `ClusterError`, or with `CompactedRevision`. */
  txn(txn: Txn): Promise<TxnResult>;
}

/** A read has named a revision that etcd no longer has. */
export class CompactedRevision extends Error {}

/** Rejects with `NoLeader` if etcd does not respond. */
export async function withEtcdKeys<T>(access: EtcdAccess, work: (keys: EtcdKeys) => Promise<T>): Promise<T> {
  const client = await EtcdClient.open(access);
  const attempts = access.endpoints.length + 1;
  try {
    return await work({ prefix: access.prefix, txn: (txn) => tryTxn(client, txn, attempts) });
  } finally {
    client.close();
  }
}

async function tryTxn(client: EtcdClient, txn: Txn, attempts: number): Promise<TxnResult> {
  try {
    return await client.txn(txn);
  } catch (error) {
    const failure = error as KvFailure;
    if (failure.kind === 'unavailable' && attempts > 1) return tryTxn(client, txn, attempts - 1);
    if (failure.kind === 'compacted') throw new CompactedRevision(failure.message);
    const reported: ClusterError = errorOf(failure);
    throw reported;
  }
}
