/**
 * Caches the offsets of groups, so that OffsetFetch responds from memory, as in Kafka. A result is used only while the
 * group has the version that it had before the store was asked. So reading the cache is linearizable too.
 */
import { setNewest } from '../../base/collections/recent-map.ts';
import type { TransactionPartition } from '../../metadata/transactions/transaction.ts';
import type { GroupValue, StoreResult } from '../../metadata/store/broker-calls.ts';
import type { BrokerShell } from './shell.ts';

const MAX_GROUPS = 1_000;

type Committed = GroupValue<'fetchOffsets'>;
type CacheShell = Pick<BrokerShell, 'callGroups' | 'callStore' | 'offsetsVersion'>;

interface CachedGroup {
  readonly version: number | undefined;
  committed?: Committed;
  /** No transaction has pending offsets. Those are never cached, since an abort does not change the version. */
  isStable?: boolean;
}

export class OffsetCache {
  readonly #shell: CacheShell;
  readonly #groups = new Map<string, CachedGroup>();

  constructor(shell: CacheShell) {
    this.#shell = shell;
  }

  /** Loads the offsets of a group whose members are about to ask for them. */
  prefetch(groupId: string): void {
    if (this.#shell.offsetsVersion === undefined) return;
    this.readPending(groupId, () => undefined);
    this.readCommitted(groupId, () => undefined);
  }

  readCommitted(groupId: string, done: (result: StoreResult<Committed>) => void): void {
    const cached = this.#current(groupId);
    if (cached.committed !== undefined) {
      done({ value: cached.committed });
      return;
    }
    this.#shell.callGroups('fetchOffsets', [groupId], (result) => {
      if ('value' in result) cached.committed = result.value;
      done(result);
    });
  }

  /** Reads the partitions whose offsets depend on an open transaction. Null: the metadata store did not respond. */
  readPending(groupId: string, done: (pending: readonly TransactionPartition[] | null) => void): void {
    const cached = this.#current(groupId);
    if (cached.isStable === true) {
      done([]);
      return;
    }
    this.#shell.callStore('query', [{ type: 'pending_offsets', groupId }], (result) => {
      const pending = 'error' in result ? null : (result.value.value as TransactionPartition[]);
      cached.isStable = pending?.length === 0;
      done(pending);
    });
  }

  #current(groupId: string): CachedGroup {
    const version = this.#shell.offsetsVersion?.(groupId);
    const known = this.#groups.get(groupId);
    if (known !== undefined && known.version === version) return known;
    const cached = { version };
    if (version !== undefined) setNewest(this.#groups, groupId, cached, MAX_GROUPS);
    return cached;
  }
}
