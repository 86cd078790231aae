/**
 * The envelope around every command in the log. It names the sender (session and sequence number), so that a command
 * that was sent twice is applied only once (thesis 6.3). The client writes it, and `exactly-once.ts` reads it. The
 * consensus core reads only the kind byte.
 *
 * Layout, little-endian: kind u8, flags u8, session 16 bytes, sequence u32, lowest unanswered u32, fingerprint u32,
 * [request id length u16, request id UTF-8, [Unix seconds u32,]] command. The command that opens a session is an index,
 * u64. Unaddressed commands and changes of rules have a shorter form: kind u8, flags u8, and then the command or the
 * version u32.
 */
import { EntryKind } from '../raft/entries.ts';

const FLAG_REQUEST_ID = 1;
const FLAG_OPEN_SESSION = 2;
/** This flag is never combined with others. */
const FLAG_UNADDRESSED = 4;
/** This flag is never combined with others. */
const FLAG_RULES = 8;
/** Releases before 2.0.0 would read the time as part of the command, so they must be kept away from such a log. */
const FLAG_TIME = 16;
const TIME_BYTES = 4;
const UNADDRESSED_HEADER_BYTES = 2;
const RULES_BYTES = 6;
const SESSION_OFFSET = 2;
const SESSION_BYTES = 16;
const SEQUENCE_OFFSET = SESSION_OFFSET + SESSION_BYTES;
const LOWEST_OFFSET = SEQUENCE_OFFSET + 4;
const FINGERPRINT_OFFSET = LOWEST_OFFSET + 4;
const HEADER_BYTES = FINGERPRINT_OFFSET + 4;
const KNOWN_INDEX_BYTES = 8;

export interface Envelope {
  /** The 16 bytes of a UUID as a string of 16 Latin-1 characters: quick to compare and to use as a key. */
  readonly session: string;
  /** Numbers the writes of a session from 1. 0 opens the session. */
  readonly sequence: number;
  /** The client no longer needs the results of sequences below this one. */
  readonly lowestUnanswered: number;
  /** Distinguishes operations sent under the same id. The client computes it from what the user passed in. */
  readonly fingerprint: number;
  /** The user's own id, if any. */
  readonly requestId?: string | undefined;
  /** The caller's real clock. It is stored only with a request id, and modulo 2^32, so that no clock is refused. */
  readonly unixSeconds?: number | undefined;
}

export type WriteIdentity = Pick<Envelope, 'session' | 'sequence' | 'fingerprint'>;

export interface OpenedEnvelope extends Envelope {
  readonly opensSession: boolean;
  /** A view into the entry. */
  readonly command: Uint8Array;
}

/** Builds a whole log payload: kind, envelope and command. */
export function sealEnvelope(envelope: Envelope, command: Uint8Array): Uint8Array {
  const requestId = envelope.requestId === undefined ? undefined : Buffer.from(envelope.requestId, 'utf8');
  const unixSeconds = requestId === undefined ? undefined : envelope.unixSeconds;
  const timeOffset = HEADER_BYTES + (requestId === undefined ? 0 : 2 + requestId.length);
  const commandOffset = timeOffset + (unixSeconds === undefined ? 0 : TIME_BYTES);
  const bytes = Buffer.allocUnsafe(commandOffset + command.length);
  bytes[0] = EntryKind.application;
  bytes[1] = (requestId === undefined ? 0 : FLAG_REQUEST_ID) | (envelope.sequence === 0 ? FLAG_OPEN_SESSION : 0);
  for (let position = 0; position < SESSION_BYTES; position += 1) {
    bytes[SESSION_OFFSET + position] = envelope.session.charCodeAt(position);
  }
  bytes.writeUInt32LE(envelope.sequence, SEQUENCE_OFFSET);
  bytes.writeUInt32LE(envelope.lowestUnanswered, LOWEST_OFFSET);
  bytes.writeUInt32LE(envelope.fingerprint, FINGERPRINT_OFFSET);
  if (requestId !== undefined) {
    bytes.writeUInt16LE(requestId.length, HEADER_BYTES);
    bytes.set(requestId, HEADER_BYTES + 2);
  }
  if (unixSeconds !== undefined) {
    bytes[1] |= FLAG_TIME;
    bytes.writeUInt32LE(unixSeconds >>> 0, timeOffset);
  }
  bytes.set(command, commandOffset);
  return bytes;
}

/**
 * `knownIndex`: the index of an entry that was in the log before the client created the session. A node that may
 * already have evicted this session refuses to open it again.
 */
export function sealOpening(session: string, knownIndex: number): Uint8Array {
  const command = new Uint8Array(KNOWN_INDEX_BYTES);
  new DataView(command.buffer).setBigUint64(0, BigInt(knownIndex), true);
  return sealEnvelope({ session, sequence: 0, lowestUnanswered: 1, fingerprint: 0 }, command);
}

/**
 * Seals a command of the cluster itself. Nobody waits for its result, and every copy in the log is executed. Raft
 * duplicates no entry, but the proposer may repeat a command, so a repeat must do no harm.
 */
export function sealUnaddressed(command: Uint8Array): Uint8Array {
  const bytes = Buffer.allocUnsafe(UNADDRESSED_HEADER_BYTES + command.length);
  bytes[0] = EntryKind.application;
  bytes[1] = FLAG_UNADDRESSED;
  bytes.set(command, UNADDRESSED_HEADER_BYTES);
  return bytes;
}

/** Null if the payload has another form. */
export function openUnaddressed(payload: Uint8Array): Uint8Array | null {
  if (payload[0] !== EntryKind.application) return null;
  return payload[1] === FLAG_UNADDRESSED ? payload.subarray(UNADDRESSED_HEADER_BYTES) : null;
}

/**
 * From this entry on, commands are applied by this version of the rules. A program that knows no versions would skip
 * the entry, so such programs must be kept away from the log: see `data-folder.ts` and `etcd/log/layout.ts`.
 */
export function sealRules(version: number): Uint8Array {
  const bytes = Buffer.alloc(RULES_BYTES);
  bytes[0] = EntryKind.application;
  bytes[1] = FLAG_RULES;
  bytes.writeUInt32LE(version, UNADDRESSED_HEADER_BYTES);
  return bytes;
}

/** Null if the payload has another form. */
export function openRules(payload: Uint8Array): number | null {
  if (payload.length !== RULES_BYTES || payload[0] !== EntryKind.application || payload[1] !== FLAG_RULES) return null;
  return new DataView(payload.buffer, payload.byteOffset).getUint32(UNADDRESSED_HEADER_BYTES, true);
}

/** The `knownIndex` of an entry that opens a session. */
export function knownIndexOf({ command }: OpenedEnvelope): number {
  return Number(new DataView(command.buffer, command.byteOffset).getBigUint64(0, true));
}

/** Null if the payload has another form. */
export function openEnvelope(payload: Uint8Array): OpenedEnvelope | null {
  return new EnvelopeReader(payload).open(0, payload.length);
}

/** Opens the envelopes of packed entries without copying them. */
export class EnvelopeReader {
  readonly #buffer: ArrayBufferLike;
  readonly #start: number;
  readonly #bytes: Buffer;
  /** Reads numbers several times faster than the methods of a Buffer. */
  readonly #view: DataView;
  /** The last session read and its offset, since most entries belong to the same session as the one before. */
  #session = '';
  #sessionOffset = -1;

  constructor(packed: Uint8Array) {
    this.#buffer = packed.buffer;
    this.#start = packed.byteOffset;
    this.#bytes = Buffer.from(packed.buffer, packed.byteOffset, packed.length);
    this.#view = new DataView(packed.buffer, packed.byteOffset, packed.length);
  }

  /** Opens the payload from `start` to `end`. Null if it has another form. */
  open(start: number, end: number): OpenedEnvelope | null {
    const view = this.#view;
    let commandOffset = start + HEADER_BYTES;
    if (end < commandOffset) return null;
    const flags = view.getUint8(start + 1);
    if (flags === FLAG_UNADDRESSED) return null;
    let requestId: string | undefined;
    if ((flags & FLAG_REQUEST_ID) !== 0) {
      const textOffset = commandOffset + 2;
      if (end < textOffset) return null;
      commandOffset = textOffset + view.getUint16(commandOffset, true);
      if (end < commandOffset) return null;
      requestId = this.#bytes.toString('utf8', textOffset, commandOffset);
    }
    let unixSeconds: number | undefined;
    if ((flags & FLAG_TIME) !== 0) {
      if (end < commandOffset + TIME_BYTES) return null;
      unixSeconds = view.getUint32(commandOffset, true);
      commandOffset += TIME_BYTES;
    }
    const opensSession = (flags & FLAG_OPEN_SESSION) !== 0;
    if (opensSession && end - commandOffset !== KNOWN_INDEX_BYTES) return null;
    return {
      session: this.#sessionAt(start + SESSION_OFFSET),
      sequence: view.getUint32(start + SEQUENCE_OFFSET, true),
      lowestUnanswered: view.getUint32(start + LOWEST_OFFSET, true),
      fingerprint: view.getUint32(start + FINGERPRINT_OFFSET, true),
      requestId,
      unixSeconds,
      opensSession,
      command: new Uint8Array(this.#buffer, this.#start + commandOffset, end - commandOffset),
    };
  }

  #sessionAt(offset: number): string {
    if (this.#sessionOffset === -1 || !this.#isRepeated(offset)) {
      this.#session = this.#bytes.toString('latin1', offset, offset + SESSION_BYTES);
    }
    this.#sessionOffset = offset;
    return this.#session;
  }

  #isRepeated(offset: number): boolean {
    for (let position = 0; position < SESSION_BYTES; position += 4) {
      if (this.#view.getInt32(offset + position) !== this.#view.getInt32(this.#sessionOffset + position)) return false;
    }
    return true;
  }
}

/** The outcome of one enveloped command, addressed to the session that sent it. */
export interface Result {
  readonly session: string;
  readonly sequence: number;
  /** The index at which the command took effect for the first time. */
  readonly index: number;
  /** Absent when refused. */
  readonly result?: unknown;
  /**
   * Why the entry had no effect:
   *
   * - `unknownSession`: the session was never opened, or may have been evicted.
   * - `forgotten`: the result for this sequence is no longer kept. An earlier entry may have had an effect.
   * - `differentOperation`: the id belongs to another operation.
   * - `alreadyProcessed`: an earlier entry had this id, and its result is no longer kept.
   */
  readonly refusal?: 'unknownSession' | 'forgotten' | 'differentOperation' | 'alreadyProcessed';
}
