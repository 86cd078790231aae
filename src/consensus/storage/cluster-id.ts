/** The id of a new cluster. */
import { randomUuid } from '../../base/random/random-uuid.ts';

/** A random UUID in Kafka's form: 22 characters of URL-safe Base64. It has no dash, so it never looks like a flag. */
export function newClusterId(): string {
  const id = Buffer.from(randomUuid().replaceAll('-', ''), 'hex').toString('base64url');
  return id.includes('-') ? newClusterId() : id;
}
