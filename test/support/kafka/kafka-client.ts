/** Single requests to a broker, in APIs and versions that no available client sends. */
import { askBroker } from '../../../src/kafka/client/connection.js';
import type { Api } from '../../../src/kafka/protocol/api.js';
import type { Draft, Fields, Message } from '../../../src/kafka/protocol/fields.js';
import { textToBytes } from '../../../src/metadata/groups/bytes-as-text.js';
import { writeSubscription } from '../../../src/metadata/groups/consumer-data.js';
import { withDeadline } from '../deadline.js';

export * from '../../../src/kafka/protocol/schemas/administration.js';
export * from '../../../src/kafka/protocol/schemas/cluster.js';
export * from '../../../src/kafka/protocol/schemas/groups.js';
export * from '../../../src/kafka/protocol/schemas/quotas.js';
export * from '../../../src/kafka/protocol/schemas/records.js';
export * from '../../../src/kafka/protocol/schemas/security.js';
export * from '../../../src/kafka/protocol/schemas/share-groups.js';
export * from '../../../src/kafka/protocol/schemas/share-records.js';
export * from '../../../src/kafka/protocol/schemas/transactions.js';
export { Connection } from '../../../src/kafka/client/connection.js';
export { ErrorCode, errorName } from '../../../src/kafka/protocol/error-codes.js';
export { FrameAssembler } from '../../../src/kafka/protocol/frame-assembler.js';
export { readResponse, writeRequest } from '../../../src/kafka/protocol/frames.js';
export { NO_UUID } from '../../../src/kafka/protocol/fields.js';
export { batchOf } from '../../../src/kafka/protocol/records.js';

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

/** What a consumer sends in JoinGroup. */
export function subscriptionTo(topic: string): Uint8Array {
  return textToBytes(writeSubscription([topic]));
}
