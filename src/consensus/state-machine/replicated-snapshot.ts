/**
 * Converts a replicated state to bytes and back. The parts are: a first line (canonical JSON: format, index, term), the
 * bytes of the state machine, the sessions with one or more lines each, the request ids with one line each, and a last
 * line with the lengths of these parts. The lengths come last because the parts are produced one after another, between
 * writes. Two equal states of the same program version give equal bytes, if their results have one order of fields.
 * Another version may word errors differently.
 *
 * Format 4 has two binary parts after the request ids: their times, and the digests of older ids. It is written only
 * once the log has ended the programs that read only format 3.
 */
import { assert, must } from '../../base/errors/assert.ts';
import { isIndexOrTerm } from '../raft/well-formed.ts';
import { canonicalJson, encodeInSlices, NEWLINE, readLines } from './canonical-json.ts';
import { DIGEST_BYTES } from './request-digests.ts';
import type { CapturedRequestIds, StoredRequestIds } from './request-id-table.ts';
import { entryFromLine, requestIdLines } from './request-id-table.ts';
import { decodeMarks, encodeMarks } from './request-times.ts';
import type { SessionRecords } from './session-table.ts';
import { sessionsFromLines, sessionTexts } from './session-table.ts';

const FORMAT = 3;
const FORMAT_WITH_TIMES = 4;
/** More than the first or the last line can have. */
const OUTER_LINE_BYTES = 512;

interface FirstLine {
  readonly format: number;
  readonly index: number;
  readonly term: number;
}

interface LastLine {
  readonly machineBytes: number;
  readonly sessionsBytes: number;
  readonly requestIdsBytes: number;
  readonly sessionHorizon: number;
  /** The number of the oldest request id that is kept. */
  readonly firstRequestId: number;
  /** Only in format 4. */
  readonly timesBytes?: number;
  readonly digestsBytes?: number;
  readonly behindSince?: number | null;
}

export interface SnapshotContent {
  readonly index: number;
  readonly term: number;
  readonly machine: Iterable<Uint8Array>;
  readonly sessions: SessionRecords;
  readonly requestIds: CapturedRequestIds;
}

export interface SnapshotRecords {
  readonly index: number;
  readonly term: number;
  readonly machine: Uint8Array;
  readonly sessions: SessionRecords;
  readonly requestIds: StoredRequestIds;
}

export function* encodeSnapshot(content: SnapshotContent): Generator<Uint8Array, void, void> {
  const { index, term, requestIds } = content;
  const { times } = requestIds;
  const first: FirstLine = { format: times === null ? FORMAT : FORMAT_WITH_TIMES, index, term };
  yield* lines([canonicalJson(first)]);
  const last: LastLine = {
    machineBytes: yield* counted(content.machine),
    sessionsBytes: yield* counted(encodeInSlices(sessionTexts(content.sessions.sessions, '\n'))),
    requestIdsBytes: yield* counted(lines(requestIdLines(requestIds))),
    sessionHorizon: content.sessions.horizon,
    firstRequestId: requestIds.first,
    ...(times !== null && {
      timesBytes: yield* counted([encodeMarks(times.marks, requestIds.next)]),
      digestsBytes: yield* counted(requestIds.digests()),
      behindSince: times.behindSince,
    }),
  };
  // Starts a new line, whatever bytes the machine's part ends with.
  yield* lines(['', canonicalJson(last)]);
}

/** Throws on bytes that `encodeSnapshot` did not write. The request ids are checked only when they are read. */
export function decodeSnapshot(bytes: Uint8Array): SnapshotRecords {
  const machineStart = bytes.indexOf(NEWLINE) + 1;
  const first = parseLine(bytes.subarray(0, machineStart)) as FirstLine;
  assert([FORMAT, FORMAT_WITH_TIMES].includes(first.format), `snapshot format ${first.format} is unknown`);
  const lastStart = startOfLastLine(bytes);
  const last = parseLine(bytes.subarray(lastStart)) as LastLine;
  const { machineBytes, sessionsBytes, requestIdsBytes, sessionHorizon, firstRequestId } = last;
  const { timesBytes = 0, digestsBytes = 0, behindSince = null } = last;
  const counts = [
    machineBytes,
    sessionsBytes,
    requestIdsBytes,
    timesBytes,
    digestsBytes,
    sessionHorizon,
    firstRequestId,
  ];
  assert(counts.every(isIndexOrTerm), 'lengths and counts are integers');
  const sessionsStart = machineStart + machineBytes;
  const requestIdsStart = sessionsStart + sessionsBytes;
  const timesStart = requestIdsStart + requestIdsBytes;
  const digestsStart = timesStart + timesBytes;
  assert(digestsStart + digestsBytes + 1 === lastStart, 'a snapshot is as long as its last line says');
  assert(digestsBytes % DIGEST_BYTES === 0, 'the digests of request ids are complete');
  const requestIds = bytes.subarray(requestIdsStart, timesStart);
  const count = countLines(requestIds);
  const marks = decodeMarks(bytes.subarray(timesStart, digestsStart), firstRequestId + count);
  return {
    index: first.index,
    term: first.term,
    machine: bytes.subarray(machineStart, sessionsStart),
    sessions: {
      horizon: sessionHorizon,
      sessions: sessionsFromLines(readLines(bytes.subarray(sessionsStart, requestIdsStart))),
    },
    requestIds: {
      first: firstRequestId,
      count,
      entries: () => map(readLines(requestIds), entryFromLine),
      times: first.format === FORMAT ? null : { marks, behindSince },
      digests: bytes.subarray(digestsStart, digestsStart + digestsBytes),
    },
  };
}

/** Finds the bytes of the state machine in a snapshot, of which it reads only both ends. */
export function findMachinePart(snapshot: {
  readonly contentBytes: number;
  read(offset: number, length: number): Uint8Array;
}): { readonly offset: number; readonly length: number } {
  const end = snapshot.read(Math.max(0, snapshot.contentBytes - OUTER_LINE_BYTES), OUTER_LINE_BYTES);
  const { machineBytes } = parseLine(end.subarray(startOfLastLine(end))) as LastLine;
  return { offset: snapshot.read(0, OUTER_LINE_BYTES).indexOf(NEWLINE) + 1, length: machineBytes };
}

function countLines(bytes: Uint8Array): number {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  let count = 0;
  for (let end = buffer.indexOf(NEWLINE); end !== -1; end = buffer.indexOf(NEWLINE, end + 1)) count += 1;
  return count;
}

function startOfLastLine(bytes: Uint8Array): number {
  return bytes.lastIndexOf(NEWLINE, bytes.length - 2) + 1;
}

function* counted(slices: Iterable<Uint8Array>): Generator<Uint8Array, number, void> {
  let bytes = 0;
  for (const slice of slices) {
    bytes += slice.length;
    yield slice;
  }
  return bytes;
}

function lines(texts: Iterable<string>): Generator<Uint8Array, void, void> {
  return encodeInSlices(map(texts, (text) => `${text}\n`));
}

function* map<From, To>(items: Iterable<From>, to: (item: From) => To): Generator<To, void, void> {
  for (const item of items) yield to(item);
}

function parseLine(bytes: Uint8Array): unknown {
  assert(bytes.at(-1) === NEWLINE, 'a snapshot ends with a line');
  const [line] = readLines(bytes);
  return JSON.parse(must(line, 'a line'));
}
