/** Data folders for tests: created, removed, damaged and inspected. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Runs a test body on its own folder, which is always removed. */
export async function withDataDir<T>(body: (dataDir: string) => Promise<T>): Promise<T> {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'conclave-data-'));
  try {
    return await body(dataDir);
  } finally {
    fs.rmSync(dataDir, { recursive: true, force: true });
  }
}

/** Overwrites the beginning of a node's log. Returns the file's path. */
export function damageLog(dataDir: string, id: number): string {
  const path = join(dataDir, `node-${id}`, 'log-00000001');
  const file = fs.openSync(path, 'r+');
  fs.writeSync(file, new Uint8Array(64).fill(0xff), 0, 64, 0);
  fs.closeSync(file);
  return path;
}

/** Names of the nodes' folders. */
export function nodeFolders(dataDir: string): string[] {
  return fs.readdirSync(dataDir).filter((name) => name.startsWith('node-'));
}

const SNAPSHOT = /snapshot-(\d+)-\d+$/;

function snapshotsIn(dataDir: string): string[] {
  return fs.readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).filter((path) => SNAPSHOT.test(path));
}

/** 0 if no node has a snapshot. */
export function newestSnapshotIndexIn(dataDir: string): number {
  return Math.max(0, ...snapshotsIn(dataDir).map((path) => Number(SNAPSHOT.exec(path)?.[1])));
}

/** Makes the next start replay the whole log, which must be too short to have been trimmed. */
export function removeSnapshots(dataDir: string): void {
  for (const path of snapshotsIn(dataDir)) fs.rmSync(join(dataDir, path));
}

export function incarnationOf(dataDir: string, id: number): string {
  const text = fs.readFileSync(join(dataDir, `node-${id}`, 'identity.json'), 'utf8');
  return (JSON.parse(text) as { incarnation: string }).incarnation;
}

/** Open files of this process below the folder, sorted; none where the platform does not report them. */
export function openFilesIn(dataDir: string): string[] {
  if (!fs.existsSync('/proc/self/fd')) return [];
  return fs
    .readdirSync('/proc/self/fd')
    .map((descriptor) => linkOf(`/proc/self/fd/${descriptor}`))
    .filter((path) => path.startsWith(dataDir))
    .sort();
}

/** An empty text for a file that was closed meanwhile. */
function linkOf(path: string): string {
  try {
    return fs.readlinkSync(path);
  } catch {
    return '';
  }
}
