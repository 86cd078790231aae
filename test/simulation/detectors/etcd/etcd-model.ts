/**
 * The parts of etcd that the log uses, in memory: keys with the history of their changes, transactions, ranges and
 * compaction. The only fault here is a full quota; time and network faults are in `connection.ts`.
 */
import type {
  Comparison,
  KeyChange,
  KeyValue,
  KvFailure,
  KvOperation,
  Txn,
  TxnResult,
} from '../../../../src/etcd/log/kv.ts';

export interface Revision {
  readonly revision: number;
  readonly changes: readonly KeyChange[];
}

/** Called with each write as it happens. */
export type WriteWitness = (changes: readonly KeyChange[]) => void;

/** `value` null: the key was deleted. */
interface Version {
  readonly value: Uint8Array | null;
  readonly revision: number;
  readonly createdAt: number;
  readonly previous: Version | undefined;
}

export const COMPACTED: KvFailure = { kind: 'compacted', message: 'required revision has been compacted' };
const NO_SPACE: KvFailure = { kind: 'noSpace', message: 'etcdserver: mvcc: database space exceeded' };

export class EtcdModel {
  #versions = new Map<string, Version>();
  /** In order, including deleted ones. */
  #keys: string[] = [];
  #history: Revision[] = [];
  #revision = 1;
  #compacted = 0;
  readonly #witness: WriteWitness;
  /** Its quota is used up. */
  isFull = false;

  constructor(witness: WriteWitness) {
    this.#witness = witness;
  }

  get revision(): number {
    return this.#revision;
  }

  /**
   * `slips`: the request passed the quota check just before others filled the quota. etcd then performs the
   * transaction, but still answers that it has no space.
   */
  perform(txn: Txn, slips: boolean): TxnResult | KvFailure {
    const puts = [...txn.then, ...txn.else].some(({ kind }) => kind === 'put');
    const isRefused = this.isFull && puts;
    if (isRefused && !slips) return NO_SPACE;
    const result = this.#perform(txn);
    return isRefused ? NO_SPACE : result;
  }

  /** Null if part of the changes is compacted. */
  changesFrom(revision: number): readonly Revision[] | null {
    if (revision <= this.#compacted) return null;
    const from = this.#history.findIndex((each) => each.revision >= revision);
    return from < 0 ? [] : this.#history.slice(from);
  }

  compact(revision: number): void {
    if (revision <= this.#revision) this.#compacted = Math.max(this.#compacted, revision);
  }

  /** Returns a function that puts everything back as it is now, as `etcdctl snapshot restore` does. */
  backUp(): () => void {
    const history = [...this.#history];
    const revision = this.#revision;
    const compacted = this.#compacted;
    const versions = new Map(this.#versions);
    const keys = [...this.#keys];
    return () => {
      this.#history = [...history];
      this.#revision = revision;
      this.#compacted = compacted;
      this.#versions = new Map(versions);
      this.#keys = [...keys];
    };
  }

  /** The present keys from `key` up to `to`. */
  read(key: string, to?: string): KeyValue[] {
    return this.#range({ kind: 'get', key, ...(to !== undefined && { to }) });
  }

  #perform({ compare, then, else: otherwise }: Txn): TxnResult | KvFailure {
    const succeeded = compare.every((comparison) => this.#holds(comparison));
    const operations = succeeded ? then : otherwise;
    const revisions = operations.flatMap((each) => (each.kind === 'get' ? (each.revision ?? []) : []));
    if (revisions.some((revision) => revision < this.#compacted || revision > this.#revision)) return COMPACTED;
    const changes: KeyChange[] = [];
    const found: KeyValue[][] = [];
    for (const operation of operations) {
      if (operation.kind === 'get') found.push(this.#range(operation));
      else changes.push(...this.#change(operation));
    }
    if (changes.length > 0) {
      this.#revision += 1;
      this.#history.push({ revision: this.#revision, changes });
      this.#witness(changes);
    }
    return { succeeded, revision: this.#revision, found };
  }

  #holds(comparison: Comparison): boolean {
    const { value = null, createdAt = 0 } = this.#versions.get(comparison.key) ?? {};
    if ('existsSince' in comparison) return value !== null && createdAt <= comparison.existsSince;
    if (value === null || comparison.value === null) return value === comparison.value;
    return Buffer.compare(value, comparison.value) === 0;
  }

  #change(operation: Exclude<KvOperation, { kind: 'get' }>): KeyChange[] {
    const { key } = operation;
    if (operation.kind === 'put' && !this.#versions.has(key)) this.#keys.splice(this.#placeOf(key), 0, key);
    const changes =
      operation.kind === 'put'
        ? [{ key, value: operation.value }]
        : this.read(key, operation.to).map((each) => ({ key: each.key, value: null }));
    const revision = this.#revision + 1;
    for (const change of changes) {
      const previous = this.#versions.get(change.key);
      const createdAt = previous === undefined || previous.value === null ? revision : previous.createdAt;
      this.#versions.set(change.key, { value: change.value, revision, createdAt, previous });
    }
    return changes;
  }

  #range({ key, to, limit, revision = Infinity }: Extract<KvOperation, { kind: 'get' }>): KeyValue[] {
    const within = to === undefined ? [key] : this.#keys.slice(this.#placeOf(key), this.#placeOf(to));
    const found: KeyValue[] = [];
    for (const each of within) {
      let version = this.#versions.get(each);
      while (version !== undefined && version.revision > revision) version = version.previous;
      if (version !== undefined && version.value !== null) found.push({ key: each, value: version.value });
      if (found.length === limit) break;
    }
    return found;
  }

  /** The position of the first key that is not before this one. */
  #placeOf(key: string): number {
    let low = 0;
    let high = this.#keys.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#keys[middle] ?? '') < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
