/** Temporary folders for large files. Each names its process, so that the next one can clean up after a kill. */
import fs from 'node:fs';
import { join } from 'node:path';
import { removeAll } from './files.ts';
import { isRunning, ownIdentity, type ProcessIdentity } from './process-lookup.ts';

const OWNER_FILE = 'owner.json';

/** First removes the folders with this prefix whose process is known to have ended. The caller removes the new one. */
export function makeTemporaryFolder(parent: string, prefix: string): string {
  ifPossible(() => {
    const names = fs.readdirSync(parent).filter((name) => name.startsWith(prefix));
    for (const name of names) ifPossible(() => removeIfAbandoned(join(parent, name)));
  });
  const folder = fs.mkdtempSync(join(parent, prefix));
  ifPossible(() => fs.writeFileSync(join(folder, OWNER_FILE), JSON.stringify(ownIdentity())));
  return folder;
}

function removeIfAbandoned(folder: string): void {
  const stats = fs.lstatSync(folder);
  // Other users can put anything into a shared folder.
  if (!stats.isDirectory() || stats.uid !== (process.geteuid?.() ?? stats.uid)) return;
  const owner = JSON.parse(fs.readFileSync(join(folder, OWNER_FILE), 'utf8')) as ProcessIdentity;
  if (isRunning(owner) === false) removeAll(folder);
}

function ifPossible(work: () => void): void {
  try {
    work();
  } catch {
    // A failure only leaves a folder behind.
  }
}
