/**
 * A `Disk` in memory that outlives the threads that use it. The host owns the memory, so a killed node finds everything
 * that it had written, as it would after the end of a process. One thread writes at a time, and others may read. Files
 * consist of blocks of a fixed size, which are reused when a file is removed. New buffers for each write would grow
 * without limit, because V8 does not count shared memory.
 *
 * A thread may end between any two instructions. So the memory begins with two tables of files, one of which is
 * current: a change is added to it, and counts once the table's new length is stored in a single atomic step. When it
 * is full, the present state is written to the other one, which then becomes the current one in the same way. The
 * sizes of the files follow after the tables. Each size also changes in one step, and most writes change nothing else.
 */
import { must } from '../../base/errors/assert.ts';
import { closingOnFailure, diskFailure, type Disk, type DiskFile } from './disk.ts';

const BLOCK_BYTES = 32 * 1024;
/** Reserved address space, not memory: blocks that are never written use none. V8 allows no more than this. */
const MAX_BYTES = 4 * 1024 ** 3;
/**
 * The memory starts with counters: the number of table switches, whose last bit selects the current table, then each
 * table's length.
 */
const COUNTERS_BYTES = 16;
/** Each file with content has a block of its own. */
const MAX_FILES = MAX_BYTES / BLOCK_BYTES;
const TABLE_BYTES = 16 * 1024 * 1024;
/** A table counts as full once it has doubled and grown by this much, so that few files touch little memory. */
const SPARE_TABLE_BYTES = 256 * 1024;
const SIZES_AT = COUNTERS_BYTES + 2 * TABLE_BYTES;
const FIRST_BLOCK = Math.ceil((SIZES_AT + MAX_FILES * BigInt64Array.BYTES_PER_ELEMENT) / BLOCK_BYTES);
const MIN_FILL_BYTES = 1_024;
/** A growing file gains at least this fraction of its blocks. */
const GROWTH = 8;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

interface FileRecord {
  /** Null if the file was removed. */
  path: string | null;
  /** The index of its size in the list of sizes. */
  readonly slot: number;
  blocks: number[];
}

/** One file in the table, as JSON. Later lines replace earlier ones with the same slot. */
type Line = readonly [
  slot: number,
  path: string | null,
  blocks: readonly number[],
  /** Blocks from here on were never used, and contain zeros. */
  freshBlock: number,
];

export function createSharedMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(FIRST_BLOCK * BLOCK_BYTES, { maxByteLength: MAX_BYTES });
}

export function createSharedDisk(memory: SharedArrayBuffer): Disk {
  return new SharedDisk(memory);
}

/** Removes all files, so that the memory can serve another disk. */
export function clearSharedMemory(memory: SharedArrayBuffer): void {
  new SharedDisk(memory).clear();
}

class SharedDisk implements Disk {
  readonly bootId = 'memory';
  readonly #memory: SharedArrayBuffer;
  readonly #counters: Int32Array;
  readonly #sizes: BigInt64Array;
  #bytes: Buffer;
  /** How much of the table `#files` and `#freshBlock` reflect: the switch counter, and a length. */
  #known = { turn: 0, length: 0 };
  readonly #files = new Map<string, FileRecord>();
  /** The names in each folder that contains a file. The top folder is ''. */
  readonly #folders = new Map<string, Set<string>>();
  #fullTableBytes = SPARE_TABLE_BYTES;
  readonly #slots = new Map<number, FileRecord>();
  /** Some of the slots that no file uses. */
  #freeSlots: number[] = [];
  #freshBlock = FIRST_BLOCK;
  /** Blocks that were used before and belong to no file now. Null: not searched for yet. */
  #holes: number[] | null = null;
  /** A buffer for `#join`, which collects what is written in one call. */
  #joined = Buffer.alloc(0);
  /** How often each open file is open. */
  readonly #open = new Map<FileRecord, number>();

  constructor(memory: SharedArrayBuffer) {
    this.#memory = memory;
    this.#counters = new Int32Array(memory, 0, COUNTERS_BYTES / Int32Array.BYTES_PER_ELEMENT);
    this.#sizes = new BigInt64Array(memory, SIZES_AT, MAX_FILES);
    this.#bytes = Buffer.from(memory, 0, memory.byteLength);
  }

  open(path: string, mode: 'create' | 'write' | 'read'): DiskFile {
    this.#load();
    let record = this.#files.get(path);
    if (record === undefined) {
      if (mode !== 'create') throw diskFailure('open', path, 'ENOENT');
      record = { path, slot: this.#freeSlot(path), blocks: [] };
      Atomics.store(this.#sizes, record.slot, 0n);
      this.#name(record, path);
      const created = record;
      closingOnFailure({ close: () => this.#forget(created) }, () => this.#save([created]));
    } else if (mode === 'create') this.resize(record, 0);
    this.#open.set(record, (this.#open.get(record) ?? 0) + 1);
    return new SharedFile(this, path, record);
  }

  list(folder: string): readonly string[] {
    this.#load();
    return [...(this.#folders.get(folder) ?? [])].sort();
  }

  rename(from: string, to: string): void {
    this.#load();
    const record = this.#files.get(from);
    if (record === undefined) throw diskFailure('rename', from, 'ENOENT');
    if (from === to) return;
    const replaced = this.#files.get(to);
    if (replaced !== undefined) this.#drop(replaced);
    this.#forget(record);
    this.#name(record, to);
    this.#save(replaced === undefined ? [record] : [replaced, record]);
  }

  remove(path: string): void {
    this.#load();
    this.#removeAll(this.#filesAt(path));
  }

  #filesAt(path: string): FileRecord[] {
    const file = this.#files.get(path);
    return file ? [file] : [...(this.#folders.get(path) ?? [])].flatMap((name) => this.#filesAt(`${path}/${name}`));
  }

  clear(): void {
    this.#load();
    this.#removeAll([...this.#files.values()]);
  }

  #removeAll(records: readonly FileRecord[]): void {
    for (const record of records) this.#drop(record);
    this.#save(records);
  }

  /** Frees a removed file's blocks, unless the file is still open. */
  #drop(record: FileRecord): void {
    this.#forget(record);
    if (!this.#open.has(record)) this.#release(record.blocks);
  }

  makeFolder(): void {
    // Folders exist only as parts of names.
  }

  syncFolder(): void {
    // Written data is as safe as it can be in memory.
  }

  folderId(): string {
    return 'memory';
  }

  // ------------------------------------------------------------ for its open files

  /** The file's size. A thread that reads while another one writes sees only the blocks that it knows. */
  sizeOf({ slot, blocks }: FileRecord): number {
    return Math.min(Number(Atomics.load(this.#sizes, slot)), blocks.length * BLOCK_BYTES);
  }

  resize(record: FileRecord, size: number): void {
    const before = this.sizeOf(record);
    if (size > before) this.#reserve(record, size, size);
    Atomics.store(this.#sizes, record.slot, BigInt(size));
    const count = Math.ceil(size / BLOCK_BYTES);
    if (size >= before || count >= record.blocks.length) return;
    this.#release(record.blocks.splice(count));
    if (record.path !== null) this.#save([record]);
  }

  /**
   * Gives the file the blocks for this size, with zeros from its end up to `zerosTo`. The rest of a block stays as it
   * is, since a page takes memory once it is written.
   */
  #reserve(record: FileRecord, size: number, zerosTo: number): void {
    const end = this.sizeOf(record);
    const freshAt = this.#freshBlock * BLOCK_BYTES;
    const missing = Math.ceil(size / BLOCK_BYTES) - record.blocks.length;
    if (missing > 0) {
      // A long file grows by several blocks at a time, since each change writes all of them to the table.
      record.blocks = record.blocks.concat(this.#allocate(missing + Math.floor(record.blocks.length / GROWTH)));
      if (record.path !== null) this.#save([record]);
    }
    for (let at = end; at < zerosTo;) {
      const { start, room } = placeOf(record.blocks, at);
      if (start < freshAt) this.#bytes.fill(0, start, start + Math.min(room, zerosTo - at));
      at += room;
    }
  }

  /**
   * Writes from the last block to the first, one step each, and then the size. A thread that is killed in between has
   * written no beginning without its end.
   */
  write(record: FileRecord, parts: readonly Uint8Array[], offset: number): void {
    const [first] = parts;
    const whole = parts.length === 1 && first !== undefined ? first : this.#join(parts);
    const size = offset + whole.length;
    const grows = size > this.sizeOf(record);
    if (grows) this.#reserve(record, size, offset);
    for (let end = whole.length; end > 0;) {
      const from = Math.max(0, end - 1 - ((offset + end - 1) % BLOCK_BYTES));
      copy(whole.subarray(from, end), this.#bytes, placeOf(record.blocks, offset + from).start);
      end = from;
    }
    if (grows) Atomics.store(this.#sizes, record.slot, BigInt(size));
  }

  #join(parts: readonly Uint8Array[]): Uint8Array {
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    if (bytes > this.#joined.length) this.#joined = Buffer.allocUnsafeSlow(2 * bytes);
    let end = 0;
    for (const part of parts) {
      this.#joined.set(part, end);
      end += part.length;
    }
    return this.#joined.subarray(0, end);
  }

  read({ blocks }: FileRecord, into: Buffer, offset: number): void {
    this.#view();
    for (let done = 0; done < into.length;) {
      const { start, room } = placeOf(blocks, offset + done);
      const length = Math.min(room, into.length - done);
      copy(this.#bytes.subarray(start, start + length), into, done);
      done += length;
    }
  }

  close(record: FileRecord): void {
    const left = must(this.#open.get(record), 'an open file') - 1;
    if (left > 0) this.#open.set(record, left);
    else {
      this.#open.delete(record);
      if (record.path === null) this.#release(record.blocks);
    }
  }

  // ------------------------------------------------------------ blocks and tables

  #allocate(count: number): number[] {
    this.#holes ??= this.#findHoles();
    const bytes = (this.#freshBlock + Math.max(0, count - this.#holes.length)) * BLOCK_BYTES;
    if (bytes > MAX_BYTES) throw diskFailure('write', 'memory', 'ENOSPC');
    const found = this.#holes.splice(-count);
    while (found.length < count) {
      found.push(this.#freshBlock);
      this.#freshBlock += 1;
    }
    if (bytes > this.#memory.byteLength) this.#memory.grow(bytes);
    this.#view();
    return found;
  }

  #release(blocks: readonly number[]): void {
    for (const block of blocks) this.#holes?.push(block);
  }

  #findHoles(): number[] {
    const taken = new Set([...this.#files.values(), ...this.#open.keys()].flatMap(({ blocks }) => blocks));
    return Array.from({ length: this.#freshBlock }, (_, block) => block).filter(
      (block) => block >= FIRST_BLOCK && !taken.has(block),
    );
  }

  #freeSlot(path: string): number {
    if (this.#freeSlots.length === 0) {
      const taken = new Set([...this.#slots.keys(), ...Array.from(this.#open.keys(), ({ slot }) => slot)]);
      const length = Math.min(MAX_FILES, 2 * taken.size + 1);
      const all = Array.from({ length }, (_, slot) => length - 1 - slot);
      this.#freeSlots = all.filter((slot) => !taken.has(slot));
    }
    const free = this.#freeSlots.pop();
    if (free === undefined) throw diskFailure('open', path, 'ENOSPC');
    return free;
  }

  #name(record: FileRecord, path: string): void {
    record.path = path;
    this.#files.set(path, record);
    this.#slots.set(record.slot, record);
    for (const [folder, name] of stepsUp(path))
      this.#folders.set(folder, (this.#folders.get(folder) ?? new Set<string>()).add(name));
  }

  #forget(record: FileRecord): void {
    if (record.path !== null && this.#files.get(record.path) === record) {
      this.#files.delete(record.path);
      for (const [folder, name] of stepsUp(record.path)) {
        const names = must(this.#folders.get(folder), 'the folder of a file');
        names.delete(name);
        if (names.size > 0) break;
        this.#folders.delete(folder);
      }
    }
    this.#slots.delete(record.slot);
    record.path = null;
  }

  /** Creates fixed-length views, since a length-tracking view of the memory is slower to write to. */
  #view(): void {
    const { byteLength } = this.#memory;
    if (this.#bytes.length < byteLength) this.#bytes = Buffer.from(this.#memory, 0, byteLength);
  }

  #load(): void {
    for (;;) {
      const turn = Atomics.load(this.#counters, 0);
      const length = Atomics.load(this.#counters, 1 + (turn & 1));
      if (turn === this.#known.turn && length === this.#known.length) return;
      const from = turn === this.#known.turn ? this.#known.length : 0;
      const start = COUNTERS_BYTES + (turn & 1) * TABLE_BYTES;
      const text = new Uint8Array(this.#bytes.subarray(start + from, start + length));
      // The writer may have written this copy again in the meantime.
      if (turn !== Atomics.load(this.#counters, 0)) continue;
      const lines = decoder.decode(text).split('\n').slice(0, -1);
      const slots = new Set(lines.map((line) => this.#applyLine(JSON.parse(line) as Line)));
      const isWhole = from === 0;
      for (const record of this.#slots.values()) if (isWhole && !slots.has(record.slot)) this.#forget(record);
      this.#known = { turn, length };
      this.#holes = null;
      this.#freeSlots = [];
      return;
    }
  }

  /** Applies one line of the table, and returns its slot. */
  #applyLine([slot, path, blocks, freshBlock]: Line): number {
    this.#freshBlock = freshBlock;
    const record = this.#slots.get(slot) ?? { path, slot, blocks: [] };
    this.#forget(record);
    if (path === null) return slot;
    record.blocks = [...blocks];
    this.#name(record, path);
    return slot;
  }

  /** Adds these files to the table as they are now. */
  #save(changed: readonly FileRecord[]): void {
    if (changed.length === 0) return;
    const { turn, length } = this.#known;
    const text = this.#linesOf(changed);
    if (length + text.length > this.#fullTableBytes) {
      this.#saveAll();
      return;
    }
    this.#bytes.set(text, COUNTERS_BYTES + (turn & 1) * TABLE_BYTES + length);
    this.#known = { turn, length: length + text.length };
    Atomics.store(this.#counters, 1 + (turn & 1), this.#known.length);
  }

  #saveAll(): void {
    // Even a table without files must say which blocks were used.
    const text = this.#linesOf([{ slot: -1, path: null, blocks: [] }, ...this.#slots.values()]);
    if (text.length > TABLE_BYTES) throw diskFailure('write', 'memory', 'ENOSPC');
    this.#fullTableBytes = Math.min(TABLE_BYTES, 2 * text.length + SPARE_TABLE_BYTES);
    const turn = (this.#known.turn + 1) | 0;
    this.#bytes.set(text, COUNTERS_BYTES + (turn & 1) * TABLE_BYTES);
    Atomics.store(this.#counters, 1 + (turn & 1), text.length);
    Atomics.store(this.#counters, 0, turn);
    this.#known = { turn, length: text.length };
  }

  #linesOf(records: readonly FileRecord[]): Uint8Array {
    const lines = records.map(({ slot, path, blocks }): Line => [
      slot,
      path,
      path === null ? [] : blocks,
      this.#freshBlock,
    ]);
    return encoder.encode(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  }
}

class SharedFile implements DiskFile {
  readonly path: string;
  readonly #disk: SharedDisk;
  readonly #record: FileRecord;

  constructor(disk: SharedDisk, path: string, record: FileRecord) {
    this.#disk = disk;
    this.path = path;
    this.#record = record;
  }

  size(): number {
    return this.#disk.sizeOf(this.#record);
  }

  write(parts: readonly Uint8Array[], offset: number): void {
    this.#disk.write(this.#record, parts, offset);
  }

  read(offset: number, length: number): Uint8Array {
    const bytes = Buffer.allocUnsafeSlow(Math.max(0, Math.min(length, this.size() - offset)));
    this.#disk.read(this.#record, bytes, offset);
    return new Uint8Array(bytes.buffer, 0, bytes.length);
  }

  truncate(size: number): void {
    this.#disk.resize(this.#record, size);
  }

  sync(): void {
    // Written data is as safe as it can be in memory.
  }

  close(): void {
    this.#disk.close(this.#record);
  }
}

/**
 * `set` copies to and from shared memory word by word, or byte by byte if the two offsets are aligned differently. That
 * takes up to five times as long as `fill`, which copies everything at once. For a few bytes, the call of `fill` costs
 * more than it saves.
 */
function copy(from: Uint8Array, into: Buffer, at: number): void {
  if (from.length < MIN_FILL_BYTES) into.set(from, at);
  else into.fill(from, at, at + from.length);
}

/** Each folder above a file, beginning with its own, and the name in it that leads to the file. */
function stepsUp(path: string): (readonly [folder: string, name: string])[] {
  return path
    .split('/')
    .map((name, depth, names) => [names.slice(0, depth).join('/'), name] as const)
    .reverse();
}

/** The offset of a file's byte in the memory, and how many bytes follow it in the same block. */
function placeOf(blocks: readonly number[], offset: number): { readonly start: number; readonly room: number } {
  const within = offset % BLOCK_BYTES;
  const block = must(blocks[(offset - within) / BLOCK_BYTES], 'a block of the file');
  return { start: block * BLOCK_BYTES + within, room: BLOCK_BYTES - within };
}
