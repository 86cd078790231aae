/**
 * The files of a simulated node: the production log and snapshots on a faulty disk. The ledger (`disk.ts`) records what
 * was promised, and is compared with the files at each start.
 */
import { assert, must } from '../../base/errors/assert.ts';
import { drawInteger, type Random } from '../../base/random/random.ts';
import { sameMember } from '../../consensus/raft/configuration.ts';
import { payloadAt } from '../../consensus/raft/entries.ts';
import type { Configuration, Member, Persist } from '../../consensus/raft/messages.ts';
import type { StoredState } from '../../consensus/raft/state.ts';
import { joinBytes } from '../../consensus/state-machine/canonical-json.ts';
import { adoptNewestSnapshot } from '../../consensus/storage/adopt-snapshot.ts';
import { openFileSnapshots } from '../../consensus/storage/file-snapshots.ts';
import { createLogFiles, openLogFiles, type LogFilesOptions } from '../../consensus/storage/log-files.ts';
import { newestSnapshot, readSnapshotContent } from '../../consensus/storage/snapshot-files.ts';
import type { SnapshotStore } from '../../consensus/storage/snapshot-store.ts';
import type { LogStorage } from '../../consensus/storage/storage.ts';
import { demand, Violation } from '../checks/violation.ts';
import { digestBytes } from '../digest.ts';
import { dropOvertaken, lastWrittenIndex, recover, settle, type Disk, type SnapshotFile } from './disk.ts';
import { changesDisk, DiskCrash, FaultyDisk, type Interference } from './faulty-disk.ts';
import type { FaultyFolder } from './faulty-folder.ts';
import type { Plan } from '../plan.ts';
import { drawSurvival } from './survival.ts';

export interface NodeFiles {
  readonly disk: FaultyDisk;
  readonly options: LogFilesOptions;
  /** Null while the node is down. */
  storage: LogStorage | null;
  /** The snapshot being written at the crash. It may exist or not. */
  snapshotInDoubt: SnapshotFile | null;
  /** An earlier backup of the node's folder, and the state of the log at that time. */
  backup: { readonly folder: FaultyFolder; readonly log: string } | null;
}

export interface FoundInFiles {
  readonly stored: StoredState;
  /** Whether the unsynced write was lost. */
  readonly lost: boolean;
}

const FOLDER = 'node';
const CLUSTER = 'simulated';
/** More than the disk calls of one write. A call after the last one never happens. */
const CALLS_OF_A_WRITE = 6;

export function createFiles(member: Member, { durability, segmentBytes }: Plan): NodeFiles {
  const disk = new FaultyDisk();
  const identity = { clusterId: CLUSTER, member };
  const options = { disk, folder: FOLDER, identity, durability, segmentBytes };
  createLogFiles(options);
  disk.syncFolder('');
  return { disk, options, storage: null, snapshotInDoubt: null, backup: null };
}

// ------------------------------------------------------------ while the node runs

export function storageOf({ storage }: NodeFiles): LogStorage {
  return must(storage, 'the storage of a live node');
}

/** The production store of snapshot files. The ledger records what it writes, and is compared with what it reads. */
export function openSnapshots(files: NodeFiles, ledger: Disk): SnapshotStore {
  const { store } = openFileSnapshots(files.disk, FOLDER, files.options.identity);
  return {
    get index() {
      return store.index;
    },
    *keep(snapshot) {
      const file = { description: snapshot.description, bytes: joinBytes(snapshot.serialize()) };
      files.snapshotInDoubt = file;
      yield* store.keep(snapshot);
      files.snapshotInDoubt = null;
      ledger.snapshot = file;
    },
    read(read) {
      const part = store.read(read);
      const { description, bytes } = ledger.snapshot;
      if (part.index === description.index)
        checkRead(part.index, part.bytes, bytes.subarray(part.offset, part.offset + read.length));
      return part;
    },
    close: () => store.close(),
  };
}

function checkRead(index: number, read: Uint8Array, written: Uint8Array): void {
  demand(sameBytes(read, written), 'recovery', () => `the snapshot at ${index} does not read as it was written`);
}

/** Makes the next call of this kind fail, and all later ones. */
export function failStorage({ disk }: NodeFiles, operation: 'write' | 'sync'): void {
  disk.interfere = (call) => (call.operation === operation ? 'fail' : null);
}

/** Interferes at the n-th change from now on. */
export function interfereAt(disk: FaultyDisk, change: number, interference: Interference): void {
  let left = change;
  disk.interfere = (call) => {
    if (!changesDisk(call)) return null;
    left -= 1;
    return left === 0 ? interference : null;
  };
}

/** The write during which the node crashes. It has begun, and may have ended. */
export function interruptWrite(files: NodeFiles, persist: Persist, random: Random): void {
  interfereAt(files.disk, drawInteger(random, 1, CALLS_OF_A_WRITE), 'crash');
  try {
    storageOf(files).persist(persist);
  } catch (error) {
    if (!(error instanceof DiskCrash)) throw error;
  }
}

/** Flips a bit anywhere in any file. */
export function flipAnyBit({ disk }: NodeFiles, random: Random): void {
  const names = disk.list(FOLDER);
  const path = `${FOLDER}/${must(names[drawInteger(random, 0, names.length)], 'a file')}`;
  const file = disk.open(path, 'read');
  const bits = file.size() * 8;
  file.close();
  if (bits > 0) disk.flipBit(path, drawInteger(random, 0, bits));
}

/** Returns true if there is a backup that lacks part of the log. Otherwise takes one now. */
export function hasOlderBackup(files: NodeFiles, ledger: Disk): boolean {
  const log = `${ledger.term} ${ledger.vote?.id ?? 0} ${lastWrittenIndex(ledger)}`;
  if (files.backup !== null && files.backup.log !== log) return true;
  files.backup = { folder: files.disk.copyFolder(FOLDER), log };
  return false;
}

/** Restores the backup, which replaces everything that the node has written since. */
export function putBackupBack(files: NodeFiles): void {
  files.disk.putBack(FOLDER, must(files.backup, 'a backup').folder);
  files.backup = null;
}

// ------------------------------------------------------------ end and start

/** `process`: only the process ends, so everything written survives. */
export function closeFiles(files: NodeFiles, random: Random, what: 'process' | 'machine'): void {
  if (what === 'process' || files.options.durability === 'os') files.disk.endProcess();
  else files.disk.crash(drawSurvival(random));
  files.storage = null;
}

/**
 * Throws what the production code throws. Updates the ledger to any valid outcome of the crash, and accepts no other.
 */
export function openFiles(files: NodeFiles, ledger: Disk): FoundInFiles {
  const { disk, options, snapshotInDoubt } = files;
  const newest = newestSnapshot(disk, FOLDER, options.identity);
  const none = { ...ledger.snapshot.description, index: 0, term: 0 };
  const { stored, storage } = openLogFiles(options, newest?.description ?? none);
  files.storage = storage;
  if (snapshotInDoubt !== null && stored.snapshot.index === snapshotInDoubt.description.index) {
    ledger.snapshot = snapshotInDoubt;
  }
  files.snapshotInDoubt = null;
  const lost = !settleLedger(ledger, stored);
  demand(
    JSON.stringify(stored.snapshot) === JSON.stringify(ledger.snapshot.description),
    'recovery',
    () => `the snapshot at ${stored.snapshot.index} instead of ${ledger.snapshot.description.index}`,
  );
  const { bytes } = ledger.snapshot;
  if (newest !== null) checkRead(stored.snapshot.index, readSnapshotContent(disk, newest.path), bytes);
  return { stored, lost };
}

/** Call it for open files. Returns null if no other node has a newer snapshot, and else opens the files again. */
export function adoptSnapshot(
  files: NodeFiles,
  ledger: Disk,
  others: readonly NodeFiles[],
  bootstrap: Configuration,
): FoundInFiles | null {
  const folders = others.map(({ options }) => options);
  const adopted = adoptNewestSnapshot(files.options, folders, bootstrap);
  if (adopted === null) return null;
  storageOf(files).close();
  ledger.snapshot = adopted;
  recover(ledger);
  return openFiles(files, ledger);
}

/** A write exists completely or not at all. */
function settleLedger(ledger: Disk, stored: StoredState): boolean {
  const differences: string[] = [];
  for (const kept of ledger.unsynced === null ? [true] : [true, false]) {
    const settled = { ...ledger, entries: [...ledger.entries] };
    settle(settled, kept);
    dropOvertaken(settled);
    const found = difference(stored, settled);
    if (found === null) {
      Object.assign(ledger, settled);
      return kept;
    }
    differences.push(found);
  }
  throw new Violation('recovery', differences.join('; or '));
}

function difference(stored: StoredState, ledger: Disk): string | null {
  const { term, vote, base } = stored;
  if (term !== ledger.term) return `term ${term} instead of ${ledger.term}`;
  if (!sameMember(vote, ledger.vote)) return `a vote for ${vote?.id ?? 0} instead of ${ledger.vote?.id ?? 0}`;
  if (base.index > ledger.baseIndex) return `the log begins behind ${base.index} instead of ${ledger.baseIndex}`;
  if (base.index === ledger.baseIndex && base.term !== ledger.baseTerm) return `base of term ${base.term}`;
  return differenceOfEntries(stored, ledger);
}

/** The files may still hold some entries that were compacted. */
function differenceOfEntries({ base, entries }: StoredState, ledger: Disk): string | null {
  let last = base.index;
  for (const run of entries) {
    assert(run.firstIndex === last + 1, `entry ${run.firstIndex} after ${last}`);
    last += run.count;
    for (let index = Math.max(run.firstIndex, ledger.baseIndex + 1); index <= last; index += 1) {
      const entry = ledger.entries[index - ledger.baseIndex - 1];
      const digest = digestBytes(payloadAt(run, index - run.firstIndex));
      if (entry?.term !== run.term || entry.digest !== digest) {
        return `entry ${index} of term ${run.term}, where the ledger has ${entry?.term ?? 'none'}`;
      }
    }
  }
  const end = lastWrittenIndex(ledger);
  return last === end ? null : `the log ends at ${last} instead of ${end}`;
}

function sameBytes(one: Uint8Array, other: Uint8Array): boolean {
  if (one.length !== other.length) return false;
  for (let position = 0; position < one.length; position += 1) if (one[position] !== other[position]) return false;
  return true;
}
