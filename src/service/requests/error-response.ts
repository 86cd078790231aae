/**
 * Turns errors into responses: a status for each code, and one format for all. An unexpected error becomes `Internal`,
 * without details.
 */
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import { ClusterError, type ErrorCode } from '../../index.ts';

type RefusalCode =
  | 'InvalidArgument'
  | 'Unauthorized'
  | 'Forbidden'
  | 'ReadOnly'
  | 'NotFound'
  | 'MethodNotAllowed'
  | 'OtherEngine'
  | 'OtherStateMachine'
  | 'BrokersRunning'
  | 'CallNotFound'
  | 'CallFailed'
  | 'TooLarge'
  | 'UnsupportedMediaType'
  | 'Overloaded'
  | 'Internal';

const refusalStatus: Readonly<Record<RefusalCode, ContentfulStatusCode>> = {
  InvalidArgument: 400,
  Unauthorized: 401,
  Forbidden: 403,
  ReadOnly: 403,
  NotFound: 404,
  MethodNotAllowed: 405,
  OtherEngine: 409,
  OtherStateMachine: 409,
  BrokersRunning: 409,
  CallNotFound: 404,
  CallFailed: 422,
  TooLarge: 413,
  UnsupportedMediaType: 415,
  Overloaded: 429,
  Internal: 500,
};

/** These come before the code. Another process can serve the call that a diverged one refuses. */
const statusOfReason = new Map<unknown, ContentfulStatusCode>([
  ['alreadyProcessed', 409],
  ['diverged', 503],
]);

const statusOf: Readonly<Record<ErrorCode, ContentfulStatusCode>> = {
  InvalidArgument: 400,
  UnknownOperation: 400,
  InvalidAssignment: 400,
  IneligibleReplica: 400,
  BrokerNotFound: 404,
  TopicNotFound: 404,
  PartitionNotFound: 404,
  NodeNotFound: 404,
  GroupNotFound: 404,
  UnknownProducer: 404,
  UnknownMember: 404,
  BrokerExists: 409,
  TopicExists: 409,
  PartitionExists: 409,
  NotEnoughBrokers: 409,
  StaleEpoch: 409,
  GroupNotEmpty: 409,
  IllegalGeneration: 409,
  StaleMemberEpoch: 409,
  MemberExists: 409,
  RebalanceInProgress: 409,
  ProducerFenced: 409,
  InvalidTransaction: 409,
  TransactionEnding: 409,
  ConfigurationInProgress: 409,
  DataDirInUse: 409,
  Compacted: 410,
  TooLarge: 413,
  Overloaded: 429,
  SlowConsumer: 429,
  StorageFailed: 500,
  CorruptLog: 500,
  DependencyMissing: 500,
  UnsupportedVersion: 500,
  NoLeader: 503,
  NotLeader: 503,
  Aborted: 503,
  Stopped: 503,
  Timeout: 504,
  OutcomeUnknown: 504,
};

/** An error of the service itself, not of the cluster. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
  readonly code: RefusalCode;
  readonly status: ContentfulStatusCode;
  readonly headers: Readonly<Record<string, string>>;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(code: RefusalCode, message: string, more: Partial<Pick<Refusal, 'status' | 'headers' | 'details'>> = {}) {
    super(message);
    this.code = code;
    this.status = more.status ?? refusalStatus[code];
    this.headers = more.headers ?? {};
    this.details = more.details ?? {};
  }
}

export function invalid(message: string): Refusal {
  return new Refusal('InvalidArgument', message);
}

export function readOnlyRefusal(): Refusal {
  return new Refusal('ReadOnly', 'This service is read-only.');
}

export function serviceStopping(): ClusterError {
  return new ClusterError('Stopped', 'This service is stopping.');
}

/** Refuses a request for Kafka's metadata or brokers. */
export function notForMachine(name: string): Refusal {
  const reason = `This cluster runs the state machine "${name}", so it has no Kafka metadata, brokers or topics.`;
  return new Refusal('OtherStateMachine', reason);
}

/** `allowed`: the methods that the path has. */
export function noRoute(allowed: readonly string[]): Refusal {
  if (allowed.length === 0)
    return new Refusal('NotFound', 'This path does not exist. /v1/openapi.json lists the routes of this release.');
  const Allow = allowed.join(', ');
  return new Refusal('MethodNotAllowed', `This path allows only ${Allow}.`, { headers: { Allow } });
}

/** For an optional part of a response. It is null if the cluster cannot give it, but a wrong request still fails. */
export function noneFrom(error: unknown): null {
  if (error instanceof ClusterError && error.code !== 'InvalidArgument') return null;
  throw error;
}

/** The body of an error response. */
export interface ErrorBody {
  error: { code: string; message: string; retryable: boolean; details: Readonly<Record<string, unknown>> };
}

export function errorBody(error: unknown): ErrorBody {
  if (error instanceof ClusterError) {
    const { code, message, retryable, details } = error;
    return { error: { code, message, retryable, details } };
  }
  const { code, message, details } = asRefusal(error);
  return { error: { code, message, retryable: code === 'Overloaded', details } };
}

export function errorStatus(error: unknown): ContentfulStatusCode {
  if (!(error instanceof ClusterError)) return asRefusal(error).status;
  return statusOfReason.get(error.details['reason']) ?? statusOf[error.code];
}

function asRefusal(error: unknown): Refusal {
  return error instanceof Refusal ? error : new Refusal('Internal', 'Internal server error.');
}
