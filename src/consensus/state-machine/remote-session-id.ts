/** The session of a client in another process has a UUID of version 8, while a router's own have version 4. */
import { withSessionSuffix } from './request-id.ts';

const REMOTE_UUID = /^[\da-f]{8}-[\da-f]{4}-8[\da-f]{3}-[\da-f]{4}-[\da-f]{12}$/;
const VERSION_POSITION = 14;

export function toRemoteSession(randomUuid: string): string {
  return withSessionSuffix(`${randomUuid.slice(0, VERSION_POSITION)}8${randomUuid.slice(VERSION_POSITION + 1)}`);
}

export function isRemoteSession(uuid: unknown): uuid is string {
  return typeof uuid === 'string' && REMOTE_UUID.test(uuid) && withSessionSuffix(uuid) === uuid;
}
