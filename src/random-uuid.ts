/** Random UUIDs of version 4 for the start of a cluster, which would otherwise load `node:crypto` only for them. */
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';

const UUID_BYTES = 16;

export function randomUuid(): string {
  const bytes = readRandomDevice() ?? randomBytes(UUID_BYTES);
  bytes[6] = (bytes.readUInt8(6) & 0x0f) | 0x40;
  bytes[8] = (bytes.readUInt8(8) & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

/** Null: the system has none, or this process may not read it. */
function readRandomDevice(): Buffer | null {
  if (process.platform === 'win32') return null;
  try {
    const [device, bytes] = [openSync('/dev/urandom', 'r'), Buffer.alloc(UUID_BYTES)];
    const length = readSync(device, bytes);
    closeSync(device);
    return length === UUID_BYTES ? bytes : null;
  } catch {
    return null;
  }
}
