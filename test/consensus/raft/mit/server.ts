/**
 * One server. Its log and snapshots survive a crash: the disk keeps everything that was synced, and any part of the
 * rest. The entries that it applies must be the same as on other servers at each index, and in order.
 */
import { assert, must } from '../../../../src/base/errors/assert.ts';
import type { Random } from '../../../../src/base/random/random.ts';
import { payloadAt, type EntryRun } from '../../../../src/consensus/raft/entries.ts';
import type { Configuration, SnapshotDescription, TimerName } from '../../../../src/consensus/raft/messages.ts';
import type { Quiescence } from '../../../../src/consensus/raft/quiescence.ts';
import type { StoredState } from '../../../../src/consensus/raft/state.ts';
import { FaultyDisk } from '../../../../src/simulation/disk/faulty-disk.ts';
import { drawSurvival } from '../../../../src/simulation/disk/survival.ts';
import { createLogFiles, openLogFiles, type LogFilesOptions } from '../../../../src/consensus/storage/log-files.ts';
import {
  createSnapshotWriter,
  newestSnapshot,
  readSnapshotContent,
} from '../../../../src/consensus/storage/snapshot-files.ts';
import type { LogStorage } from '../../../../src/consensus/storage/storage.ts';
import { memberOf, payloadText } from '../support/network.ts';

export interface Server {
  readonly id: number;
  readonly files: ServerFiles;
  /** The number of the valid alarm of each timer. */
  readonly alarms: Map<TimerName, number>;
  /** Null before the first start. */
  quiescence: Quiescence | null;
  /** Chunks of the snapshot that is being received. */
  chunks: Uint8Array[];
  appliedIndex: number;
  connected: boolean;
  /** The number of crashes so far. */
  instanceId: number;
  /** The server crashes after this many more effects, even in the middle of a turn. */
  effectsLeft: number;
}

export interface ServerFiles {
  readonly disk: FaultyDisk;
  readonly options: LogFilesOptions;
  readonly bootstrap: Configuration;
  /** Null while the server is down. */
  storage: LogStorage | null;
}

interface FoundInFiles {
  readonly stored: StoredState;
  /** Content of the newest snapshot; null where there is none. */
  readonly content: Uint8Array | null;
}

const FOLDER = 'server';
/** Small, so that compaction removes files. */
const SEGMENT_BYTES = 4096;

export function createServer(id: number, bootstrap: Configuration): Server {
  return {
    id,
    files: createServerFiles(id, bootstrap),
    alarms: new Map(),
    quiescence: null,
    chunks: [],
    appliedIndex: 0,
    connected: true,
    instanceId: 0,
    effectsLeft: Number.POSITIVE_INFINITY,
  };
}

/** `known` contains the entries that any server has applied. */
export function noteApplied(server: Server, run: EntryRun, known: Map<number, string>): void {
  for (let position = 0; position < run.count; position += 1) {
    const index = run.firstIndex + position;
    const text = `${run.term} ${payloadText(payloadAt(run, position))}`;
    const other = known.get(index) ?? text;
    assert(other === text, `server ${server.id} applies ${text} at ${index}, another has applied ${other}`);
    assert(index === server.appliedIndex + 1, `server ${server.id} applies ${index} after ${server.appliedIndex}`);
    known.set(index, text);
    server.appliedIndex = index;
  }
}

function createServerFiles(id: number, bootstrap: Configuration): ServerFiles {
  const disk = new FaultyDisk();
  const identity = { clusterId: 'lab', member: memberOf(id) };
  const options = { disk, folder: FOLDER, identity, durability: 'fsync', segmentBytes: SEGMENT_BYTES } as const;
  createLogFiles(options);
  disk.syncFolder('');
  return { disk, options, bootstrap, storage: null };
}

export function openServerFiles(files: ServerFiles): FoundInFiles {
  const { disk, options, bootstrap } = files;
  const newest = newestSnapshot(disk, FOLDER, options.identity);
  const opened = openLogFiles(options, newest?.description ?? { index: 0, term: 0, configuration: bootstrap });
  files.storage = opened.storage;
  return { stored: opened.stored, content: newest === null ? null : readSnapshotContent(disk, newest.path) };
}

export function storageOf({ storage }: ServerFiles): LogStorage {
  return must(storage, 'the storage of a server that runs');
}

export function writeSnapshot(files: ServerFiles, description: SnapshotDescription, content: Uint8Array): void {
  const { disk, options } = files;
  const writer = createSnapshotWriter(disk, FOLDER, { identity: options.identity, description });
  writer.write(content);
  writer.finish();
}

/** The newest snapshot, for a follower that is too far behind. */
export function readSnapshot({ disk, options }: ServerFiles): { readonly index: number; readonly content: Uint8Array } {
  const newest = must(newestSnapshot(disk, FOLDER, options.identity), 'a snapshot');
  return { index: newest.description.index, content: readSnapshotContent(disk, newest.path) };
}

/** The machine fails, and unsynced data may be lost. */
export function crashFiles(files: ServerFiles, random: Random): void {
  files.disk.crash(drawSurvival(random));
  files.storage = null;
}
