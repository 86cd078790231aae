/** Kafka's messages about the records that a topic refuses. Programs match them. Without a release, they are short. */
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import type { Release } from '../../protocol/releases.ts';
import { MAX_LONG } from '../../../metadata/settings/setting-values.ts';
import type { ValidationSettings, PartitionState } from './partition-state.ts';

export interface RecordError {
  readonly batchIndex: number;
  readonly batchIndexErrorMessage: string;
}

interface RefusedRecords {
  readonly errorCode: ErrorNumber;
  readonly errorMessage: string;
  readonly hint?: string;
  readonly recordErrors: readonly RecordError[];
}

const LISTED_ERRORS = 3;

export function missingKey({ topic, partition }: PartitionState, release: Release | null): string {
  if (release === null) return 'A compacted topic takes no messages without a key.';
  const end = release.has('recordErrorsWithoutStop') ? '' : '.';
  return `Compacted topic cannot accept message without key in topic partition ${topic}-${partition}${end}`;
}

/** As in Kafka, the bound of an unlimited range overflows. */
export function timestampOutOfRange(
  offset: number,
  timestamp: number,
  unixMs: number,
  limits: ValidationSettings,
): string {
  const long = (ms: number): bigint => (ms >= Number(MAX_LONG) ? MAX_LONG : BigInt(Math.floor(ms)));
  const from = long(unixMs) - long(limits.beforeMaxMs);
  const to = long(unixMs) + long(limits.afterMaxMs);
  const range = `[${from}, ${BigInt.asIntN(64, to)}]`;
  return `Timestamp ${timestamp} of message with offset ${offset} is out of range. The timestamp should be within ${range}`;
}

/** Where Kafka's message for the batch lacks the first record's error, that error is the hint. */
export function refuseRecords(
  errorCode: ErrorNumber,
  recordErrors: readonly RecordError[],
  release: Release | null,
): RefusedRecords {
  const first = recordErrors[0]?.batchIndexErrorMessage ?? '';
  if (release === null) return { errorCode, errorMessage: first, recordErrors };
  const start = 'One or more records have been rejected';
  const isOfTime = errorCode === ErrorCode.INVALID_TIMESTAMP;
  if (isOfTime || !release.has('listsRecordErrors')) {
    return {
      errorCode,
      errorMessage: `${start}${isOfTime ? ' due to invalid timestamp' : ''}`,
      hint: first,
      recordErrors,
    };
  }
  const listed = recordErrors
    .slice(0, LISTED_ERRORS)
    .map((each) => `RecordError(batchIndex=${each.batchIndex}, message='${each.batchIndexErrorMessage}')`);
  const count = `${recordErrors.length} record errors in total, and only showing the first three errors at most`;
  return { errorCode, errorMessage: `${start} due to ${count}: [${listed.join(', ')}]`, recordErrors };
}
