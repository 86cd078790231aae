/**
 * The files by which `down` finds the clusters of `up --detach`. Each cluster has a description, a log and a socket, in
 * a folder that only its user can open. It stops when it reads from the socket. Unlike a process id, a socket cannot
 * lead to another program after the cluster has ended.
 */

import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { removeFile } from '../../base/platform/files.ts';
import { removeSocket, socketAt, userFolder } from '../../base/platform/user-folder.ts';
import { CommandError, ExitCode } from '../errors.ts';

export interface DetachedFiles {
  readonly description: string;
  readonly log: string;
  readonly socket: string;
}

interface Description {
  readonly url: string;
  /** The working directory in which the cluster was started. */
  readonly folder: string;
  readonly pid: number;
}

export interface Detached extends Description {
  readonly files: DetachedFiles;
}

function ownFolder(): string {
  const { folder, isPrivate } = userFolder();
  if (isPrivate) return folder;
  throw new CommandError(`Other users can write to ${folder}. Remove it, or set TMPDIR.`, ExitCode.failure);
}

function filesAt(path: string): DetachedFiles {
  return { description: `${path}.json`, log: `${path}.log`, socket: socketAt(path) };
}

export function newFiles(): DetachedFiles {
  return filesAt(join(ownFolder(), randomBytes(4).toString('hex')));
}

export function describe(files: DetachedFiles, description: Description): void {
  writeFileSync(files.description, JSON.stringify(description));
}

export function removeFiles({ description, log, socket }: DetachedFiles): void {
  removeFile(description);
  removeFile(log);
  removeSocket(socket);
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

/**
 * Connects to the cluster's socket, or resolves with null if it has ended. The connection closes when its process ends.
 */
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
