/**
 * The latest items of `watchLinks()`, in a ring buffer that the links and nodes of a cluster share. Its counter gives
 * all items one order, in which a cause precedes its effect. A writer never waits: it overwrites the oldest item.
 */
import type { RaftMessage } from '../raft/messages.ts';
import {
  fieldsOf,
  fromNumbers,
  isHeartbeat,
  NUMBERS_PER_ITEM,
  toNumbers,
  type Fields,
  type RecordedKind,
} from './link-item-numbers.ts';
import type { FaultItem, RecordedItem, RoleChange } from './link-items.ts';

/** A power of two, since the positions of items wrap around as 32-bit integers. */
export const KEPT_ITEMS = 2 ** 14;

const Header = { watchers: 0, heartbeatWatchers: 1, end: 2, length: 4 } as const;
const NUMBERS_OFFSET = (Header.length + KEPT_ITEMS) * Int32Array.BYTES_PER_ELEMENT;

/** V8 maps a growable buffer from the system, so its pages take no memory until somebody watches. */
export function createLinkMemory(): SharedArrayBuffer {
  const bytes = NUMBERS_OFFSET + KEPT_ITEMS * NUMBERS_PER_ITEM * Float64Array.BYTES_PER_ELEMENT;
  return new SharedArrayBuffer(bytes, { maxByteLength: bytes });
}

export class LinkRecorder {
  readonly #header: Int32Array;
  /** For each slot, the position after its item. It is set last, since a thread may end at any instruction. */
  readonly #written: Int32Array;
  readonly #numbers: Float64Array;
  readonly #unixMs: () => number;

  constructor(memory: SharedArrayBuffer, unixMs: () => number) {
    this.#header = new Int32Array(memory, 0, Header.length);
    this.#written = new Int32Array(memory, Header.length * Int32Array.BYTES_PER_ELEMENT, KEPT_ITEMS);
    this.#numbers = new Float64Array(memory, NUMBERS_OFFSET);
    this.#unixMs = unixMs;
  }

  /** The position of the next item. */
  get end(): number {
    return Atomics.load(this.#header, Header.end);
  }

  countWatcher(change: 1 | -1, withHeartbeats: boolean): void {
    Atomics.add(this.#header, Header.watchers, change);
    if (withHeartbeats) Atomics.add(this.#header, Header.heartbeatWatchers, change);
  }

  message(message: RaftMessage, dropped: boolean): void {
    if (this.#isWatched(message.kind)) this.#write(message.kind, fieldsOf(message, dropped));
  }

  role(node: number, role: RoleChange['role'], term?: number): void {
    if (this.#isWatched('role')) this.#write('role', { node, role, term });
  }

  discard(node: number, fromIndex: number): void {
    if (this.#isWatched('discard')) this.#write('discard', { node, fromIndex });
  }

  fault(kind: FaultItem['kind'], node: number, link?: { readonly peer: number; readonly isOneWay: boolean }): void {
    if (this.#isWatched(kind)) this.#write(kind, { node, ...link });
  }

  /** Null unless the item at this position is complete, and was not overwritten. */
  read(position: number): RecordedItem | null {
    const slot = position & (KEPT_ITEMS - 1);
    if (Atomics.load(this.#written, slot) !== ((position + 1) | 0)) return null;
    const numbers = this.#numbers.slice(slot * NUMBERS_PER_ITEM, (slot + 1) * NUMBERS_PER_ITEM);
    return ((this.end - position) | 0) > KEPT_ITEMS ? null : fromNumbers(numbers);
  }

  #isWatched(kind: RecordedKind): boolean {
    return this.#header[isHeartbeat(kind) ? Header.heartbeatWatchers : Header.watchers] !== 0;
  }

  #write(kind: RecordedKind, fields: Fields): void {
    const numbers = toNumbers(this.#unixMs(), kind, fields);
    const position = Atomics.add(this.#header, Header.end, 1);
    const slot = position & (KEPT_ITEMS - 1);
    this.#numbers.set(numbers, slot * NUMBERS_PER_ITEM);
    Atomics.store(this.#written, slot, position + 1);
  }
}
