/** Keeps the backup of a data folder as private as that folder, since a state can hold credentials. */
import fs from 'node:fs';
import { causeOf } from '../base/errors/system-errors.js';
import { warn } from '../base/errors/warn.js';
import { restrictMode } from './replace-file.js';

/** To read a folder's files, a user needs its permissions to read and to search. */
export function restrictToReadersOf(dataDir: string, path: string): void {
  const folder = fs.statSync(dataDir);
  const allows = (bits: number): boolean => (folder.mode & bits) === bits;
  const othersRead = allows(0o005);
  const groupReads = fs.statSync(path).gid === folder.gid ? allows(0o050) : othersRead;
  try {
    restrictMode(path, 0o700 | (groupReads ? 0o070 : 0) | (othersRead ? 0o007 : 0));
  } catch (error) {
    warn(`More users can read the backup than ${dataDir}, since its mode cannot be changed: ${causeOf(error)}.`);
  }
}
