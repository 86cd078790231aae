/**
 * Reconstructs a node's log from its records, without writing. Throws `CorruptLog` if anything is missing that was once
 * safe, and reports where the part begins that never was.
 */
import { must } from '../../base/errors/assert.ts';
import { truncateRuns, type EntryRun } from '../raft/entries.ts';
import type { LogPosition } from '../raft/log.ts';
import type { Member } from '../raft/messages.ts';
import { corruptLog } from './corrupt-log.ts';
import type { Disk } from './disk.ts';
import type { LogRecord } from './log-record.ts';
import { scanLogFiles, type ScannedSegment } from './log-scan.ts';
import { LogTerms } from './log-terms.ts';
import { segmentPath } from './log-segment.ts';
import type { SegmentPosition } from './log-writer.ts';
import type { StorageIdentity } from './storage.ts';

export interface RecoveredLog {
  readonly term: number;
  readonly vote: Member | null;
  readonly base: LogPosition;
  readonly entries: readonly EntryRun[];
  readonly terms: LogTerms;
  readonly segments: readonly SegmentPosition[];
  readonly endPosition: number;
  readonly checksum: number;
  /** In the last segment, nothing from this offset on was ever safe. Null if there is nothing after it. */
  readonly cutOffset: number | null;
}

/** `snapshotIndex`: the index of the node's snapshot, from which the log must continue. 0 if there is none. */
export function recoverLog(disk: Disk, folder: string, identity: StorageIdentity, snapshotIndex: number): RecoveredLog {
  const replay = new Replay();
  for (const item of scanLogFiles(disk, folder)) {
    if (item.kind === 'segment') {
      checkIdentity(item, identity);
      replay.beginSegment(item);
    } else if (item.kind === 'record') {
      if (!replay.follow(item.record)) throw corruptLog(item.file, item.offset, 'it does not follow the log before it');
      replay.endPosition = item.endPosition;
      replay.checksum = item.checksum;
    } else {
      if (item.synced) throw corruptLog(item.file, item.offset, item.reason);
      replay.cutOffset = item.offset;
      break;
    }
  }
  const log = replay.result();
  if (log.base.index > snapshotIndex) {
    const reason = `it begins after entry ${log.base.index}, but the snapshot ends at ${snapshotIndex}`;
    throw corruptLog(segmentPath(folder, must(log.segments[0], 'segment').number), 0, reason);
  }
  return log;
}

function checkIdentity({ file, header }: ScannedSegment, expected: StorageIdentity): void {
  const { clusterId, member } = header.identity;
  if (clusterId !== expected.clusterId) throw corruptLog(file, 0, `it belongs to another cluster, ${clusterId}`);
  if (member.id !== expected.member.id) throw corruptLog(file, 0, `it belongs to node ${member.id}`);
  if (member.incarnation !== expected.member.incarnation) {
    throw corruptLog(file, 0, `it belongs to an earlier incarnation of node ${member.id}, ${member.incarnation}`);
  }
}

class Replay {
  endPosition = 0;
  checksum = 0;
  cutOffset: number | null = null;
  readonly #segments: SegmentPosition[] = [];
  #terms: LogTerms | null = null;
  #base: LogPosition = { index: 0, term: 0 };
  #term = 0;
  #vote: Member | null = null;
  readonly #entries: EntryRun[] = [];

  beginSegment({ header, checksum, room }: ScannedSegment): void {
    const { number, startPosition, base } = header;
    this.#segments.push({ number, startPosition, endPosition: startPosition + room, baseIndex: base.index });
    this.endPosition = startPosition;
    this.checksum = checksum;
    if (this.#terms !== null) return;
    this.#terms = new LogTerms(base);
    this.#base = base;
    this.#term = header.term;
    this.#vote = header.vote;
  }

  /** Returns false if the record does not continue the log read so far. */
  follow(record: LogRecord): boolean {
    const terms = must(this.#terms, 'a segment before its records');
    const { after, reset } = record;
    // The oldest segment may begin with entries that a later record replaced, even from before its base.
    const moved = reset || after.index < this.#base.index;
    if (!moved && terms.at(after.index)?.term !== after.term) return false;
    if (moved) this.#base = after;
    truncateRuns(this.#entries, moved ? 0 : after.index);
    for (const run of record.entries) this.#entries.push(run);
    terms.follow(record);
    this.#term = record.term;
    this.#vote = record.vote;
    return true;
  }

  result(): RecoveredLog {
    return {
      term: this.#term,
      vote: this.#vote,
      base: this.#base,
      entries: this.#entries,
      terms: must(this.#terms, 'a log without a segment is refused before'),
      segments: this.#segments,
      endPosition: this.endPosition,
      checksum: this.checksum,
      cutOffset: this.cutOffset,
    };
  }
}
