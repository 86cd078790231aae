/**
 * The only error type of the public API, and its plain form for crossing threads. Structured clone keeps neither the
 * class nor the fields of an Error, so actors exchange `ErrorValue`s, which the host turns into errors.
 */

export type ErrorCode =
  | 'InvalidArgument'
  | 'UnknownOperation'
  | 'BrokerExists'
  | 'BrokerNotFound'
  | 'TopicExists'
  | 'TopicNotFound'
  | 'PartitionExists'
  | 'PartitionNotFound'
  | 'InvalidAssignment'
  | 'NotEnoughBrokers'
  | 'StaleEpoch'
  | 'IneligibleReplica'
  | 'NodeNotFound'
  | 'NotLeader'
  | 'NoLeader'
  | 'GroupNotFound'
  | 'GroupNotEmpty'
  | 'UnknownMember'
  | 'IllegalGeneration'
  | 'StaleMemberEpoch'
  | 'MemberExists'
  | 'RebalanceInProgress'
  | 'ProducerFenced'
  | 'UnknownProducer'
  | 'InvalidTransaction'
  | 'TransactionEnding'
  | 'Timeout'
  | 'OutcomeUnknown'
  | 'Aborted'
  | 'Stopped'
  | 'Overloaded'
  | 'TooLarge'
  | 'StorageFailed'
  | 'CorruptLog'
  | 'DataDirInUse'
  | 'ConfigurationInProgress'
  | 'Compacted'
  | 'SlowConsumer'
  /** No longer occurs. Programs may name it. */
  | 'DependencyMissing'
  | 'UnsupportedVersion';

/** An expected failure as plain data. */
export interface ErrorValue {
  readonly code: ErrorCode;
  readonly message: string;
  readonly details?: Readonly<Record<string, unknown>>;
  /** What a user's state machine has thrown, which becomes the `cause`. */
  readonly thrown?: ThrownError;
}

/** Any error as plain data. */
export interface ThrownError {
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  readonly code?: string;
  readonly cause?: ThrownError;
}

/** Causes can form a cycle. */
const MAX_CAUSES = 5;

/** Codes which promise that the call has had no effect, and that it may succeed later. */
const RETRYABLE: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'NotLeader',
  'NoLeader',
  'Timeout',
  'Overloaded',
  'ConfigurationInProgress',
  'RebalanceInProgress',
  'TransactionEnding',
  'NotEnoughBrokers',
  'DataDirInUse',
]);

/**
 * Every rejection of the public API has this type. `NotLeader` carries `details.leader`, and `OutcomeUnknown` carries
 * `details.requestId` and `details.cause`.
 */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  readonly code: ErrorCode;
  /** Whether the call had no effect, and may succeed later. */
  readonly retryable: boolean;
  readonly details: Readonly<Record<string, unknown>>;

  constructor(
    code: ErrorCode,
    message: string,
    details: Readonly<Record<string, unknown>> = {},
    options?: { readonly cause: unknown },
  ) {
    super(message, options);
    this.code = code;
    this.retryable = RETRYABLE.has(code) && details['permanent'] !== true;
    this.details = printableByUvu(details);
  }
}

/**
 * uvu takes the `details` of any error for a string, and calls its `split`. If that throws, uvu skips the remaining
 * tests and exits with 0. The added method is not enumerable, so comparisons, JSON and copies do not see it.
 */
function printableByUvu(details: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.defineProperty({ ...details }, 'split', { value: noLines, writable: true, configurable: true });
}

function noLines(): string[] {
  return [];
}

export function invalid(message: string, details?: ErrorValue['details']): ClusterError {
  return new ClusterError('InvalidArgument', message, details);
}

export function toClusterError({ code, message, details, thrown }: ErrorValue): ClusterError {
  return new ClusterError(code, message, details, thrown && { cause: fromThrownError(thrown) });
}

export function toErrorValue({ code, message, details }: ClusterError): ErrorValue {
  return { code, message, details };
}

/** The message of anything that was thrown. */
export function messageOf(thrown: unknown): string {
  return isError(thrown) ? thrown.message : String(thrown);
}

/** Under Jest, `instanceof` fails for the errors of Node and of threads. `Error.isError()` fails for the latter. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]';
}

/** An error, its cause, and so on. Empty for any other value. */
export function causesOf(thrown: unknown): Error[] {
  const errors: Error[] = [];
  for (let error = thrown; isError(error) && errors.length < MAX_CAUSES; error = error.cause) errors.push(error);
  return errors;
}

export function toThrownError(thrown: unknown, depth = 1): ThrownError {
  // A user's error may have any value in these fields, even one that cannot be cloned.
  const error: Partial<Record<keyof ThrownError, unknown>> = isError(thrown) ? thrown : new Error(String(thrown));
  const { name, message, stack, code, cause } = error;
  return {
    name: String(name),
    message: String(message),
    stack: String(stack),
    ...(typeof code === 'string' && { code }),
    ...(isError(cause) && depth < MAX_CAUSES && { cause: toThrownError(cause, depth + 1) }),
  };
}

export function fromThrownError({ message, cause, ...fields }: ThrownError): Error {
  return Object.assign(new Error(message, cause && { cause: fromThrownError(cause) }), fields);
}
