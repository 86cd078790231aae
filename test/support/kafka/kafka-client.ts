/** Single requests to a broker, in APIs and versions that no available client sends. */
import { askBroker } from '../../../src/kafka/client/connection.ts';
import type { Api } from '../../../src/kafka/protocol/api.ts';
import type { Draft, Fields, Message } from '../../../src/kafka/protocol/fields.ts';
import { textToBytes } from '../../../src/metadata/groups/bytes-as-text.ts';
import { writeSubscription } from '../../../src/metadata/groups/consumer-data.ts';
import { withDeadline } from '../deadline.ts';

export * from '../../../src/kafka/protocol/schemas/administration.ts';
export * from '../../../src/kafka/protocol/schemas/cluster.ts';
export * from '../../../src/kafka/protocol/schemas/groups.ts';
export * from '../../../src/kafka/protocol/schemas/quotas.ts';
export * from '../../../src/kafka/protocol/schemas/records.ts';
export * from '../../../src/kafka/protocol/schemas/security.ts';
export * from '../../../src/kafka/protocol/schemas/share-groups.ts';
export * from '../../../src/kafka/protocol/schemas/share-records.ts';
export * from '../../../src/kafka/protocol/schemas/transactions.ts';
export { Connection } from '../../../src/kafka/client/connection.ts';
export { ErrorCode, errorName } from '../../../src/kafka/protocol/error-codes.ts';
export { FrameAssembler } from '../../../src/kafka/protocol/frame-assembler.ts';
export { readResponse, writeRequest } from '../../../src/kafka/protocol/frames.ts';
export { NO_UUID } from '../../../src/kafka/protocol/fields.ts';
export { batchOf } from '../../../src/kafka/protocol/records.ts';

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
