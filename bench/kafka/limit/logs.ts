/**
 * The partitions of one minimal broker (see `start.ts`). Each is one file, and none is synced, as in Conclave and in
 * Kafka.
 */
import { closeSync, mkdirSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { countBefore } from '../../../src/broker/log/binary-search.js';
import { countRecords, placeBatch } from '../../../src/kafka/protocol/record-batch.js';

const CHECKPOINT = Buffer.alloc(64, 1);
const NOTHING = new Uint8Array(0);

/** Where a batch begins or ends. */
interface Place {
  readonly offset: number;
  readonly position: number;
}

export class Log {
  highWatermark = 0;
  readonly topicId: string;
  readonly partition: number;
  readonly #path: string;
  #file: number | null = null;
  readonly #places: Place[] = [{ offset: 0, position: 0 }];
  #size = 0;
  /** The end of the file. It is the last write, or what was loaded since then. */
  #tail: Uint8Array = NOTHING;

  constructor(folder: string, topicId: string, partition: number) {
    this.topicId = topicId;
    this.partition = partition;
    this.#path = join(folder, `${topicId}-${partition}`);
  }

  get endOffset(): number {
    return this.#end.offset;
  }

  get #end(): Place {
    return this.#places.at(-1) as Place;
  }

  /** Gives a batch its offsets. Only a leader does this, before it writes the batch. */
  place(batch: Uint8Array): void {
    const { offset, position } = this.#end;
    placeBatch(batch, offset, 0);
    this.#places.push({ offset: offset + countRecords(batch), position: position + batch.length });
  }

  write(bytes: Uint8Array): void {
    this.#file ??= openSync(this.#path, 'w+');
    this.#size += writeSync(this.#file, bytes, 0, bytes.length, this.#size);
    this.#tail = bytes;
  }

  /** Reads the file into memory from this position on, unless it is there already. */
  load(from: number): void {
    if (this.#file === null || from >= this.#size - this.#tail.length) return;
    this.#tail = Buffer.allocUnsafe(this.#size - from);
    readSync(this.#file, this.#tail, 0, this.#tail.length, from);
  }

  /** Committed batches, without a copy. */
  read(offset: number, maxBytes: number): Uint8Array {
    if (offset >= this.highWatermark) return NOTHING;
    const places = this.#places;
    const { position: from } = places[countBefore(places, (each) => each.offset <= offset) - 1] as Place;
    const fits = (each: Place): boolean => each.offset <= this.highWatermark && each.position <= from + maxBytes;
    const { position: to } = places[countBefore(places, fits) - 1] as Place;
    this.load(from);
    const start = this.#size - this.#tail.length;
    return this.#tail.subarray(from - start, to - start);
  }

  remove(): void {
    if (this.#file !== null) closeSync(this.#file);
    rmSync(this.#path, { force: true });
  }
}

export class Logs {
  readonly #folder: string;
  readonly #byTopicId = new Map<string, Log[]>();
  readonly #checkpoints: number;

  constructor(folder: string) {
    mkdirSync(folder);
    this.#folder = folder;
    this.#checkpoints = openSync(join(folder, 'checkpoints'), 'a');
  }

  of(topicId: string, partition: number): Log {
    let logs = this.#byTopicId.get(topicId);
    if (logs === undefined) this.#byTopicId.set(topicId, (logs = []));
    return (logs[partition] ??= new Log(this.#folder, topicId, partition));
  }

  /** A broker appends one line to its checkpoints in each turn that changes a log. */
  checkpoint(): void {
    writeSync(this.#checkpoints, CHECKPOINT);
  }

  remove(topicId: string): void {
    this.#byTopicId.get(topicId)?.forEach((log) => log.remove());
    this.#byTopicId.delete(topicId);
  }
}
