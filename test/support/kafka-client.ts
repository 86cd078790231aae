/** Single requests to a broker, in APIs and versions that no available client sends. */
import { askBroker } from '../../src/kafka-client/connection.js';
import type { Api } from '../../src/kafka/api.js';
import type { Draft, Fields, Message } from '../../src/kafka/fields.js';
import { withDeadline } from './deadline.js';

export * from '../../src/kafka/apis/administration.js';
export * from '../../src/kafka/apis/cluster.js';
export * from '../../src/kafka/apis/groups.js';
export * from '../../src/kafka/apis/records.js';
export * from '../../src/kafka/apis/transactions.js';
export { ErrorCode } from '../../src/kafka/error-codes.js';
export { writeRequest } from '../../src/kafka/frames.js';
export { NO_UUID } from '../../src/kafka/fields.js';
export { batchOf } from '../../src/kafka/records.js';

const DEADLINE_MS = 120_000;

/** Uses a new connection. `address` is `host:port`. */
export function ask<Request extends Fields, Answer extends Fields>(
  address: string | undefined,
  api: Api<Request, Answer>,
  message: Draft<Request>,
  version = api.newest,
): Promise<Message<Answer>> {
  return withDeadline(`an answer to ${api.name}`, DEADLINE_MS, askBroker(address ?? '', api, message, version));
}
