/** Random UUIDs of version 4 for the start of a cluster, which would otherwise load `node:crypto` only for them. */
import { randomBytes } from 'node:crypto';
import { readRandomDevice } from '../platform/random-device.js';

const UUID_BYTES = 16;

export function randomUuid(): string {
  const bytes = readRandomDevice(UUID_BYTES) ?? randomBytes(UUID_BYTES);
  bytes[6] = (bytes.readUInt8(6) & 0x0f) | 0x40;
  bytes[8] = (bytes.readUInt8(8) & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
