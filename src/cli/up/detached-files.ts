/**
 * The files by which `down` finds the clusters of `up --detach`. Each cluster has a description, a log and a socket, in
 * a folder that only its user can open. It stops when it reads from the socket. Unlike a process id, a socket cannot
 * lead to another program after the cluster has ended.
 */

import { randomBytes } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandError, ExitCode, usageError } from '../errors.js';

export interface DetachedFiles {
  readonly description: string;
  readonly log: string;
  readonly socket: string;
}

interface Description {
  readonly url: string;
  /** Where it was started. */
  readonly folder: string;
  readonly pid: number;
}

export interface Detached extends Description {
  readonly files: DetachedFiles;
}

/** The path of a socket has at most about 100 bytes. */
const MAX_TEMPORARY_FOLDER_BYTES = 60;

function ownFolder(): string {
  const user = process.getuid?.();
  if (user === undefined) throw usageError('up --detach and down need Linux or macOS; use conclave run instead');
  const folder = join(Buffer.byteLength(tmpdir()) > MAX_TEMPORARY_FOLDER_BYTES ? '/tmp' : tmpdir(), `conclave-${user}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const found = lstatSync(folder);
  if (found.isDirectory() && found.uid === user && (found.mode & 0o022) === 0) return folder;
  throw new CommandError(`other users can write to ${folder}; remove it, or set TMPDIR`, ExitCode.failure);
}

function filesAt(path: string): DetachedFiles {
  return { description: `${path}.json`, log: `${path}.log`, socket: `${path}.sock` };
}

export function newFiles(): DetachedFiles {
  return filesAt(join(ownFolder(), randomBytes(4).toString('hex')));
}

export function describe(files: DetachedFiles, description: Description): void {
  writeFileSync(files.description, JSON.stringify(description));
}

export function removeFiles({ description, log, socket }: DetachedFiles): void {
  for (const path of [description, log, socket]) rmSync(path, { force: true });
}

/** Includes clusters that were killed or have failed. */
export function listDetached(): Detached[] {
  const folder = ownFolder();
  const names = readdirSync(folder).filter((name) => name.endsWith('.json'));
  return names.flatMap((name) => {
    const files = filesAt(join(folder, name.slice(0, -'.json'.length)));
    try {
      return { ...(JSON.parse(readFileSync(files.description, 'utf8')) as Description), files };
    } catch {
      return []; // it is starting or stopping just now
    }
  });
}

/** Null: the cluster has ended. The connection closes when its process ends. */
export function reach({ files }: Detached): Promise<Socket | null> {
  return new Promise((resolve) => {
    const socket = connect(files.socket, () => resolve(socket.resume()));
    socket.on('error', () => resolve(null));
  });
}

export async function onlyRunning(clusters: readonly Detached[]): Promise<Detached[]> {
  const sockets = await Promise.all(clusters.map(reach));
  for (const socket of sockets) socket?.destroy();
  return clusters.filter((_, index) => sockets[index] !== null);
}
