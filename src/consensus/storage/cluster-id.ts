/** The id of a new cluster. */
import { randomUUID } from 'node:crypto';

/** A random UUID in Kafka's form: 22 characters of URL-safe Base64. It has no dash, so it never looks like a flag. */
export function newClusterId(): string {
  const id = Buffer.from(randomUUID().replaceAll('-', ''), 'hex').toString('base64url');
  return id.includes('-') ? newClusterId() : id;
}
