/**
 * Checkpoints each log's bounds and high watermark at the end of every turn. The file is next to the broker's folder,
 * so it also reveals a missing folder or an older copy of it. Each turn that changes a log appends one line: a CRC-32,
 * and JSON whose entries replace earlier ones. Like the logs, the file is not synced.
 */
import { crc32 } from 'node:zlib';
import { closingOnFailure, type Disk, type DiskFile } from '../../../consensus/storage/disk.ts';
import { splitPath } from '../../../base/platform/paths.ts';
import type { LogBounds } from './log-recovery.ts';
import type { PartitionKey } from './partition-state.ts';

export interface Checkpoint {
  readonly highWatermark: number;
  /** Null while the log is being shortened. */
  readonly bounds: LogBounds | null;
}

/** An entry with only a key removes the checkpoint. */
type Entry = readonly [
  key: PartitionKey,
  highWatermark?: number,
  bounds?: readonly [start: number, end: number, epoch: number],
];

/** The file is rewritten once it has doubled and grown by this much. */
const SPARE_BYTES = 256 * 1024;

/** Deletes the logs with their checkpoints, so that the broker's next incarnation does not report them as lost. */
export function wipeLogs(disk: Disk, folder: string): void {
  for (const path of [checkpointFileOf(folder), folder]) disk.remove(path);
}

function checkpointFileOf(folder: string): string {
  return folder.replace(/[^/\\]*$/, 'offsets-$&');
}

export class Checkpoints {
  readonly logsId: string;
  readonly #disk: Disk;
  readonly #path: string;
  readonly #entries = new Map<PartitionKey, Entry>();
  #changes: Entry[] = [];
  #file: DiskFile | null = null;
  #bytes = 0;
  #rewriteAt = 0;

  /** `nameLogs` gets the id of the logs that the file describes, and returns the id of those in the folder. */
  constructor(disk: Disk, folder: string, nameLogs: (recordedId: string | undefined) => string) {
    this.#disk = disk;
    this.#path = checkpointFileOf(folder);
    const [recordedId, ...lines] = readLines(disk, this.#path);
    this.logsId = nameLogs(typeof recordedId === 'string' ? recordedId : undefined);
    if (this.logsId === recordedId) for (const entry of (lines as Entry[][]).flat()) this.#take(entry);
  }

  keys(): Iterable<PartitionKey> {
    return this.#entries.keys();
  }

  get(key: PartitionKey): Checkpoint {
    const [, highWatermark = 0, bounds] = this.#entries.get(key) ?? [];
    return {
      highWatermark,
      bounds: bounds ? { startOffset: bounds[0], endOffset: bounds[1], lastEpoch: bounds[2] } : null,
    };
  }

  set(key: PartitionKey, { highWatermark, bounds }: Checkpoint): void {
    this.#change(
      bounds ? [key, highWatermark, [bounds.startOffset, bounds.endOffset, bounds.lastEpoch]] : [key, highWatermark],
    );
  }

  delete(key: PartitionKey): void {
    if (this.#entries.has(key)) this.#change([key]);
  }

  /** Writes the changes. After a failure, the next change rewrites the whole file. */
  write(): void {
    if (this.#changes.length === 0) return;
    const line = lineOf(this.#changes);
    this.#changes = [];
    closingOnFailure(this, () => {
      if (this.#file === null || this.#bytes > this.#rewriteAt) this.#rewrite();
      else {
        this.#file.write([line], this.#bytes);
        this.#bytes += line.length;
      }
    });
  }

  close(): void {
    this.#file?.close();
    this.#file = null;
  }

  #change(entry: Entry): void {
    this.#take(entry);
    this.#changes.push(entry);
  }

  #take(entry: Entry): void {
    if (entry.length === 1) this.#entries.delete(entry[0]);
    else this.#entries.set(entry[0], entry);
  }

  #rewrite(): void {
    const whole = Buffer.concat([lineOf(this.logsId), lineOf([...this.#entries.values()])]);
    this.close();
    this.#file = this.#disk.open(`${this.#path}.new`, 'create');
    this.#file.write([whole], 0);
    this.#disk.rename(this.#file.path, this.#path);
    this.#bytes = whole.length;
    this.#rewriteAt = 2 * whole.length + SPARE_BYTES;
  }
}

function lineOf(value: unknown): Uint8Array {
  const json = JSON.stringify(value);
  return Buffer.from(`${crc32(json)} ${json}\n`);
}

/** Leaves out damaged lines. */
function readLines(disk: Disk, path: string): unknown[] {
  const { folder, name } = splitPath(path);
  if (!disk.list(folder).includes(name)) return [];
  const file = disk.open(path, 'read');
  const text = closingOnFailure(file, () => Buffer.from(file.read(0, file.size())).toString());
  file.close();
  const lines = [...text.matchAll(/^(\d+) (.+)$/gm)].filter(([, sum, json = '']) => Number(sum) === crc32(json));
  return lines.map(([, , json = '']): unknown => JSON.parse(json));
}
