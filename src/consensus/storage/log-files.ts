/**
 * Creates the files of a log, and opens them again after any failure. Damage to data that was once safe is refused as
 * `CorruptLog`. Data that was never safe is cut off, so that it cannot reappear. The two cases must not be confused
 * (protocol-aware recovery, Alagappan et al., FAST '18). `log-scan.ts` and `log-recovery.ts` read the log, and
 * `log-writer.ts` writes it.
 */
import { must } from '../../base/errors/assert.ts';
import type { EntryRun } from '../raft/entries.ts';
import type { LogPosition } from '../raft/log.ts';
import type { Member, SnapshotDescription } from '../raft/messages.ts';
import { identitySeed } from './checksum.ts';
import { recordBytes } from './log-record.ts';
import { recoverLog, type RecoveredLog } from './log-recovery.ts';
import { closingOnFailure, type Disk, type DiskFile } from './disk.ts';
import {
  createSegment,
  headerFor,
  removeUnfinishedSegments,
  SEGMENT_HEADER_BYTES,
  segmentPath,
} from './log-segment.ts';
import { LogTerms } from './log-terms.ts';
import { LogWriter } from './log-writer.ts';
import type { Durability, OpenedStorage, StorageIdentity } from './storage.ts';
import { createSyncedMark, openMarkInside, openSyncedMark, readSyncedMark } from './synced-mark.ts';

/**
 * Large enough that a new file, with its three syncs, is rare, and small enough to be read and checked in one piece.
 */
const SEGMENT_BYTES = 16 * 1024 * 1024;
/**
 * In memory a new file costs little, and smaller segments free compacted entries sooner. With its header, a segment
 * fills whole blocks.
 */
const SEGMENT_BYTES_IN_MEMORY = 1024 * 1024 - SEGMENT_HEADER_BYTES;
/** A starting node reads its whole first segment, though that is empty, and most tests never fill it. */
const FIRST_SEGMENT_BYTES_IN_MEMORY = 32 * 1024 - SEGMENT_HEADER_BYTES;

export interface LogFilesOptions {
  readonly disk: Disk;
  /** The folder of the node. */
  readonly folder: string;
  readonly identity: StorageIdentity;
  readonly durability: Durability;
  readonly segmentBytes?: number;
}

function segmentBytesOf({ durability, segmentBytes }: LogFilesOptions): number {
  return segmentBytes ?? (durability === 'memory' ? SEGMENT_BYTES_IN_MEMORY : SEGMENT_BYTES);
}

export interface LogContent {
  readonly term: number;
  readonly vote: Member | null;
  /** The index and term just before the first of `entries`. */
  readonly base: LogPosition;
  readonly entries: readonly EntryRun[];
}

const EMPTY: LogContent = { term: 0, vote: null, base: { index: 0, term: 0 }, entries: [] };

/** Creates the log of a node that has none. When this returns, it is on the disk, except for the folder's own name. */
export function createLogFiles(options: LogFilesOptions, content: LogContent = EMPTY): void {
  const { disk, folder, identity } = options;
  const segmentBytes = segmentBytesOf(options);
  const { term, vote, base, entries } = content;
  const record = { term, vote, after: base, reset: false, entries };
  const firstBytes = segmentBytes === SEGMENT_BYTES_IN_MEMORY ? FIRST_SEGMENT_BYTES_IN_MEMORY : segmentBytes;
  const room = Math.max(firstBytes, recordBytes(record));
  disk.makeFolder(folder);
  createSyncedMark(disk, folder);
  const header = headerFor(options.durability, { identity, number: 1, startPosition: 0, base, term, vote });
  const { file, checksum } = createSegment(disk, folder, header, room);
  const writer = closingOnFailure(file, () => {
    const segments = [{ number: 1, startPosition: 0, endPosition: room, baseIndex: base.index }];
    const mark = openMarkInside(disk, folder, identitySeed(identity));
    const tail = { term, vote, terms: new LogTerms(base), segments, file, mark, endPosition: 0, checksum };
    const durability = options.durability === 'memory' ? 'memory' : 'fsync';
    return new LogWriter({ disk, folder, identity, durability, segmentBytes }, tail);
  });
  closingOnFailure(writer, () => {
    if (entries.length > 0) writer.append(record);
  });
  writer.close();
}

/**
 * `snapshot`: the newest durable snapshot, or the bootstrap configuration at index 0. Throws `CorruptLog` (details:
 * file, offset, reason) and `StorageFailed`.
 */
export function openLogFiles(options: LogFilesOptions, snapshot: SnapshotDescription): OpenedStorage {
  const { disk, folder, identity } = options;
  removeUnfinishedSegments(disk, folder);
  const log = recoverLog(disk, folder, identity, snapshot.index);
  const writer = openWriter({ ...options, segmentBytes: segmentBytesOf(options) }, log);
  const held = log.terms.at(snapshot.index)?.term === snapshot.term;
  // In mode `os` the end of a log may be lost while a newer snapshot survives. The node was at least in the snapshot's
  // term.
  const term = Math.max(log.term, snapshot.term);
  const vote = term === log.term ? log.vote : null;
  // A received snapshot is durable before the log records that it continues after it.
  if (!held) {
    closingOnFailure(writer, () => writer.append({ term, vote, after: snapshot, reset: true, entries: [] }));
  }
  const { base, entries } = log;
  const stored = { term, vote, snapshot, base: held ? base : snapshot, entries: held ? entries : [] };
  return { stored, storage: writer };
}

function openWriter(options: LogFilesOptions & { readonly segmentBytes: number }, log: RecoveredLog): LogWriter {
  const { disk, folder, identity } = options;
  const file = disk.open(segmentPath(folder, must(log.segments.at(-1), 'segment').number), 'write');
  return closingOnFailure(file, () => {
    if (log.cutOffset !== null) cut(file, log.cutOffset);
    // From here on this process relies on data that an earlier one may have written or renamed without a sync.
    writeAgain(file, log, readSyncedMark(disk, folder, identitySeed(identity))?.position ?? 0);
    file.sync();
    disk.syncFolder(folder);
    const mark = openSyncedMark(disk, folder, identitySeed(identity));
    return closingOnFailure(mark, () => {
      mark.advance({ position: log.endPosition, last: log.terms.last() });
      return new LogWriter(options, { ...log, file, mark });
    });
  });
}

/**
 * After a failed sync, the system may treat unwritten data as clean, so another sync alone would not write it either.
 */
function writeAgain(file: DiskFile, { segments, endPosition }: RecoveredLog, syncedPosition: number): void {
  const { startPosition } = must(segments.at(-1), 'segment');
  const from = Math.max(syncedPosition, startPosition);
  if (from >= endPosition) return;
  const offset = SEGMENT_HEADER_BYTES + from - startPosition;
  file.write([file.read(offset, endPosition - from)], offset);
}

/** Fills the file with zeros from `offset` to its end. */
function cut(file: DiskFile, offset: number): void {
  const size = file.size();
  file.truncate(offset);
  file.truncate(size);
}
