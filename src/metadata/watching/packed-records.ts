/**
 * Packs records for transfer from a metadata store's thread to the host: all numbers in one transferred array, and each
 * string only once. Partitions, which most changes concern, consist only of numbers. Cloning records as objects or
 * arrays takes several times as long on both sides. Rare records are sent unpacked.
 */
import { assert, must } from '../../base/errors/assert.ts';
import type { PartitionInfo } from '../model.ts';

export interface PackedRecords {
  readonly numbers: Float64Array;
  readonly texts: readonly string[];
  readonly objects: readonly unknown[];
}

/** Stands for the length of a missing list. */
const ABSENT = -1;
const AS_BEFORE = -2;

/** Packs one message after another, and reuses the memory of earlier ones. */
export class RecordPacker {
  #numbers = new Float64Array(256);
  #length = 0;
  #texts: string[] = [];
  readonly #textPlaces = new Map<string, number>();
  #objects: unknown[] = [];

  /** The value must be an integer. */
  number(value: number): void {
    if (this.#length === this.#numbers.length) {
      const larger = new Float64Array(2 * this.#length);
      larger.set(this.#numbers);
      this.#numbers = larger;
    }
    this.#numbers[this.#length] = value;
    this.#length += 1;
  }

  text(value: string): void {
    let index = this.#textPlaces.get(value);
    // oxlint-disable-next-line eslint-js/no-restricted-syntax -- Each text of a record passes here, and this is faster.
    if (index === undefined) {
      index = this.#texts.push(value) - 1;
      this.#textPlaces.set(value, index);
    }
    this.number(index);
  }

  /** The value must be plain data. */
  object(value: unknown): void {
    this.number(this.#objects.push(value) - 1);
  }

  /** `before`: the record that this one replaces, if it was packed immediately before. */
  partition(info: Readonly<PartitionInfo>, before?: Readonly<PartitionInfo>): void {
    this.text(info.topic);
    this.number(info.partition);
    this.number(info.leader);
    this.number(info.leaderEpoch);
    this.number(info.partitionEpoch);
    this.number(info.createdAt);
    this.number(info.modifiedAt);
    this.#list(info.replicas, before?.replicas);
    this.#list(info.isr, before?.isr);
    this.#list(info.offlineReplicas, before?.offlineReplicas);
    this.#list(info.addingReplicas, before?.addingReplicas);
    this.#list(info.removingReplicas, before?.removingReplicas);
  }

  /** Returns everything packed since the last call. */
  take(): PackedRecords {
    const packed = { numbers: this.#numbers.slice(0, this.#length), texts: this.#texts, objects: this.#objects };
    this.#length = 0;
    this.#texts = [];
    this.#textPlaces.clear();
    this.#objects = [];
    return packed;
  }

  #list(ids: readonly number[] | undefined, before: readonly number[] | undefined): void {
    if (ids === undefined) this.number(ABSENT);
    else if (ids === before) this.number(AS_BEFORE);
    else {
      this.number(ids.length);
      for (const id of ids) this.number(id);
    }
  }
}

/** 'frozen': shared by all readers. 'own': belongs to the caller, who may change it. */
export type RecordForm = 'frozen' | 'own';

/** Reads records in the order in which they were packed. */
export class RecordReader {
  readonly #packed: PackedRecords;
  readonly #isFrozen: boolean;
  #index = 0;

  constructor(packed: PackedRecords, form: RecordForm = 'frozen') {
    this.#packed = packed;
    this.#isFrozen = form === 'frozen';
  }

  get atEnd(): boolean {
    return this.#index === this.#packed.numbers.length;
  }

  number(): number {
    const value = must(this.#packed.numbers[this.#index], 'a number where one was packed');
    this.#index += 1;
    // Only integers are packed. Without this call, V8 would keep each as a boxed double wherever it is stored.
    return Math.trunc(value);
  }

  text(): string {
    return must(this.#packed.texts[this.number()], 'a text where one was packed');
  }

  object(): unknown {
    const index = this.number();
    assert(index < this.#packed.objects.length, 'an object where one was packed');
    const value = this.#packed.objects[index];
    return this.#isFrozen ? deepFrozen(value) : value;
  }

  partition(before?: Readonly<PartitionInfo>): Readonly<PartitionInfo> {
    const info: PartitionInfo = {
      topic: this.text(),
      partition: this.number(),
      leader: this.number(),
      replicas: [],
      isr: [],
      offlineReplicas: [],
      leaderEpoch: this.number(),
      partitionEpoch: this.number(),
      createdAt: this.number(),
      modifiedAt: this.number(),
    };
    info.replicas = must(this.#list(before?.replicas), 'replicas');
    info.isr = must(this.#list(before?.isr), 'an isr');
    info.offlineReplicas = must(this.#list(before?.offlineReplicas), 'offline replicas');
    const addingReplicas = this.#list(before?.addingReplicas);
    const removingReplicas = this.#list(before?.removingReplicas);
    if (addingReplicas !== undefined) info.addingReplicas = addingReplicas;
    if (removingReplicas !== undefined) info.removingReplicas = removingReplicas;
    return this.#isFrozen ? Object.freeze(info) : info;
  }

  #list(before: number[] | undefined): number[] | undefined {
    const length = this.number();
    if (length === ABSENT) return undefined;
    if (length === AS_BEFORE) return must(before, 'a list that is as before');
    const ids = new Array<number>(length); // `push` would reserve room for 17 numbers in each of a million lists
    for (let read = 0; read < length; read += 1) ids[read] = this.number();
    if (this.#isFrozen) Object.freeze(ids);
    return ids;
  }
}

function deepFrozen(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  for (const member of Object.values(value)) deepFrozen(member);
  return Object.freeze(value);
}
