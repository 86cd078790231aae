/** The result of a change of the metadata, with Kafka's error code. */
import type { ErrorValue } from '../../../../base/errors/errors.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import type { StoreResult } from '../../../../metadata/store/broker-calls.ts';

export interface Outcome {
  readonly errorCode: ErrorNumber;
  readonly errorMessage?: string | null;
}

const ERRORS: Readonly<Partial<Record<ErrorValue['code'], ErrorNumber>>> = {
  TopicExists: ErrorCode.TOPIC_ALREADY_EXISTS,
  TopicNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  PartitionNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  NotEnoughBrokers: ErrorCode.INVALID_REPLICATION_FACTOR,
  InvalidAssignment: ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  InvalidArgument: ErrorCode.INVALID_REQUEST,
  Timeout: ErrorCode.REQUEST_TIMED_OUT,
  OutcomeUnknown: ErrorCode.REQUEST_TIMED_OUT,
};

export function errorNumberOf({ code }: Pick<ErrorValue, 'code'>): ErrorNumber {
  return ERRORS[code] ?? ErrorCode.UNKNOWN_SERVER_ERROR;
}

export function outcomeOf(reply: StoreResult): Outcome {
  if (!('error' in reply)) return SUCCESS;
  return { errorCode: errorNumberOf(reply.error), errorMessage: reply.error.message };
}

export const ACLS_DISABLED = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage:
    'ACLs are disabled. Start the command with --super-users, or the library with brokers: { authorization: true }',
} as const;

export const SUCCESS: Outcome = { errorCode: ErrorCode.NONE, errorMessage: null };

export function invalidRequest(errorMessage: string): Outcome {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}
