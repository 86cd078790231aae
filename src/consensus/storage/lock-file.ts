/**
 * The file `lock` of a data folder: the process that owns the folder, and a heartbeat. Every thread that works with the
 * folder renews the heartbeat, so that a process that cannot look the owner up still sees that it runs. At the same
 * time each thread checks whether another process has taken over the folder.
 */
import fs from 'node:fs';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { ClusterError } from '../../base/errors/errors.ts';
import { openFile, whenNotInUse } from '../../base/platform/files.ts';
import { isNearby, isRunning, ownIdentity, type ProcessIdentity } from '../../base/platform/process-lookup.ts';
import { causeOf, codeOf } from '../../base/errors/system-errors.ts';

/** A lock that this process holds. It is plain data, since it is posted to the threads that write. */
export interface HeldLock {
  readonly path: string;
  /** Unique to this lock. */
  readonly token: string;
}

/** The maximum time since a thread last checked its lock when it writes. */
const POLL_INTERVAL_MS = 250;
const BEAT_OFFSET = '{"beat":"'.length;
const BEAT_DIGITS = 15;

/** The real clock, even if a test framework replaces `Date` later. */
const { now } = Date;

function beat(): string {
  return String(now()).padStart(BEAT_DIGITS, '0');
}

interface LockContent extends ProcessIdentity {
  readonly host: string | null;
  /** Identifies the lock file itself, so that a copy can be recognised. Null if unknown. */
  readonly file: string | null;
}

/** Writes a complete lock file under another name. */
export function writeLockFile(path: string, token: string): void {
  const file = fs.openSync(path, 'wx', 0o600);
  try {
    const { pid: process, ...identity } = ownIdentity();
    const owner = { token, process, ...identity, host: hostname(), file: fileId(fs.fstatSync(file)) };
    fs.writeFileSync(file, `${JSON.stringify({ beat: beat(), ...owner })}\n`);
    fs.fsyncSync(file);
  } finally {
    fs.closeSync(file);
  }
}

/** Null if the file does not exist. */
export function readText(path: string): string | null {
  try {
    return whenNotInUse(() => fs.readFileSync(path, 'utf8'));
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return null;
    throw error;
  }
}

/** Whether the owner named in the text of a lock file still runs. Null if this process cannot tell. */
export function ownerRuns(path: string, text: string): boolean | null {
  const owner = parse(text);
  const running = owner === null ? null : isRunning(owner);
  if (running !== true || owner === null || owner.file === null) return running;
  const found = fs.statSync(path, { throwIfNoEntry: false });
  // In a copied folder, the lock still names the owner of the original.
  return found !== undefined && fileId(found) === owner.file ? true : null;
}

export function ownerName(text: string): string {
  const owner = parse(text);
  if (owner === null) return 'another process';
  const { pid, host } = owner;
  if (isNearby(owner)) return `process ${pid}`;
  return `process ${pid} of another container or machine${host === null ? '' : `, ${host}`}`;
}

/**
 * Throws `DataDirInUse` once another process holds the lock or the lock is gone, and `StorageFailed` if that cannot be
 * determined. Returns the identity of the lock file.
 */
export function keepLock({ path, token }: HeldLock): string {
  try {
    // A lock that another process wrote is a different file, so this heartbeat cannot end up in it.
    const file = openFile(path, 'r+');
    try {
      const text = fs.readFileSync(file, 'utf8');
      if (!text.includes(token)) throw lost(path, `${ownerName(text)} has taken it over`);
      fs.writeSync(file, beat(), BEAT_OFFSET);
      return fileId(fs.fstatSync(file));
    } finally {
      fs.closeSync(file);
    }
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    const cause = codeOf(error) ?? String(error);
    if (cause === 'ENOENT') throw lost(path, 'its lock file is gone, so another process may have used it');
    throw new ClusterError('StorageFailed', `Could not renew ${path}: ${causeOf(error)}.`, { file: path, cause });
  }
}

/**
 * The returned function belongs to one thread, which calls it before each access to the folder. It looks at the lock
 * only from time to time, by the wall clock, which also advances while the machine sleeps.
 */
export function lockKeeper(lock: HeldLock): () => void {
  let polledAt = Number.NEGATIVE_INFINITY;
  let file: string | null = null;
  return () => {
    const at = now();
    if (Math.abs(at - polledAt) < POLL_INTERVAL_MS) return;
    try {
      file = keepLock(lock);
    } catch (error) {
      if (!lacksDescriptors(error)) throw error;
      // A takeover replaces the file, which can be seen without a descriptor.
      const found = fs.statSync(lock.path, { throwIfNoEntry: false });
      if (found === undefined || fileId(found) !== file) throw error;
    }
    polledAt = at;
  };
}

function lacksDescriptors(error: unknown): boolean {
  return error instanceof ClusterError && ['EMFILE', 'ENFILE'].includes(String(error.details['cause']));
}

function lost(path: string, reason: string): ClusterError {
  const message = `This process no longer owns ${dirname(path)}, and has stopped writing there: ${reason}.`;
  return new ClusterError('DataDirInUse', message, { file: path, permanent: true });
}

/** Null: the text names no owner, for instance because the machine lost power while it was being written. */
function parse(text: string): LockContent | null {
  try {
    const { process, ...owner } = JSON.parse(text) as LockContent & { process?: number };
    return process === undefined ? null : { ...owner, pid: process };
  } catch {
    return null;
  }
}

function fileId({ dev, ino }: fs.Stats): string {
  return `${dev}:${ino}`;
}
