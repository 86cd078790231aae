/**
 * Validates a produced batch, and converts it to the form in which the topic stores it. A strict broker reads every
 * record, as Kafka does. Other brokers derive findings only from the header, the start of a compressed frame, and small
 * batches.
 */
import { must } from '../../../base/errors/assert.ts';
import { ByteReader, MalformedMessage } from '../../protocol/bytes.ts';
import { CODECS, compressGzip, decompress, GZIP, UNCOMPRESSED } from '../../protocol/compression.ts';
import { ContentTooLarge } from '../../protocol/decompressed-bytes.ts';
import { ErrorCode, type ErrorNumber } from '../../protocol/error-codes.ts';
import {
  problemOf,
  HEADER_BYTES,
  readHeader,
  rewriteBatch,
  setMaxTimestamp,
  type BatchHeader,
} from '../../protocol/record-batch.ts';
import { checkRecords } from '../../protocol/record-checks.ts';
import type { Release } from '../../protocol/releases.ts';
import { findUnkeyed, MAX_NAMED_RECORDS, renumberRecords } from '../../protocol/stored-records.ts';
import type { PartitionState } from './partition-state.ts';
import { missingKey, refuseRecords, timestampOutOfRange, type RecordError } from './record-errors.ts';

/** Batches up to this size are always inspected, since that costs little compared with writing them. */
const SMALL_BATCH_BYTES = 1_024;
const NO_TIMESTAMP = -1;

export interface ValidationOptions {
  readonly unixMs: number;
  readonly isStrict: boolean;
  /** The Kafka release whose error messages to use. Null for the cluster's own helpers, which get short messages. */
  readonly release: Release | null;
  /** See `refusesLikeKafka`. */
  readonly refuses: (rule: string, describe: () => string) => boolean;
}

export interface Refusal {
  readonly errorCode: ErrorNumber;
  readonly errorMessage?: string;
  /** See `withHint`. */
  readonly hint?: string;
  /** The invalid records, so that the producer can resend the others. */
  readonly recordErrors?: readonly RecordError[];
}

/** Returns the batch to append, which may be the given one with a corrected header. It must be a complete batch. */
export function validateBatch(
  batch: Uint8Array,
  state: PartitionState,
  options: ValidationOptions,
): Uint8Array | Refusal {
  return new LogValidator(batch, state, options).run();
}

class LogValidator {
  readonly #batch: Uint8Array;
  readonly #header: BatchHeader;
  readonly #state: PartitionState;
  readonly #options: ValidationOptions;

  constructor(batch: Uint8Array, state: PartitionState, options: ValidationOptions) {
    this.#batch = batch;
    this.#header = must(readHeader(batch), 'a batch');
    this.#state = state;
    this.#options = options;
  }

  run(): Uint8Array | Refusal {
    const refusal = this.#checkHeader();
    if (refusal !== null) return refusal;
    return this.#options.isStrict ? this.#validateLikeKafka() : this.#validateHeaderOnly();
  }

  #checkHeader(): Refusal | null {
    const { baseOffset, producerId, baseSequence, bytes } = this.#header;
    if (baseOffset !== 0) {
      const refusal = this.#refuse(
        'batch-base-offset',
        'INVALID_RECORD',
        `has the base offset ${baseOffset} and not 0`,
      );
      if (refusal !== null) return refusal;
    }
    if (bytes > this.#state.maxMessageBytes) return { errorCode: ErrorCode.MESSAGE_TOO_LARGE };
    const problem = problemOf(this.#batch);
    if (problem !== null)
      return { errorCode: problem === 'invalid' ? ErrorCode.INVALID_RECORD : ErrorCode.CORRUPT_MESSAGE };
    if (producerId < 0 || baseSequence >= 0) return null;
    return this.#refuse('negative-sequence', 'INVALID_RECORD', 'has a producer id, but no sequence number');
  }

  /** Reports a finding. Returns null if the broker is not strict. */
  #refuse(rule: string, error: keyof typeof ErrorCode, problem: string): Refusal | null {
    const { topic } = this.#state;
    const describe = (): string =>
      `sent a batch to topic ${topic} that ${problem}; Apache Kafka responds with ${error}`;
    return this.#options.refuses(rule, describe)
      ? { errorCode: ErrorCode[error], errorMessage: `The batch ${problem}.` }
      : null;
  }

  #refuseMalformed(error: unknown, part: 'records' | 'compression'): Refusal | null {
    if (!(error instanceof MalformedMessage)) throw error;
    const name = part === 'records' ? 'INVALID_RECORD' : 'UNKNOWN_SERVER_ERROR';
    return this.#refuse(`malformed-${part}`, name, `has malformed ${part}: ${error.message}`);
  }

  #checkSegment(bytes: number): Refusal | null {
    const { segmentBytes } = this.#state;
    if (bytes <= segmentBytes) return null;
    return this.#refuse(
      'batch-above-segment',
      'RECORD_LIST_TOO_LARGE',
      `has ${bytes} bytes, and segment.bytes is ${segmentBytes}`,
    );
  }

  /** Returns what is wrong with the timestamp of a record, or null. */
  #checkTimestamp(timestamp: number): string | null {
    const { stampsOnAppend, validation } = this.#state;
    if (stampsOnAppend || timestamp === NO_TIMESTAMP) {
      return this.#header.hasAppendTime ? 'is marked as LogAppendTime, which only a broker may do' : null;
    }
    const aheadMs = timestamp - this.#options.unixMs;
    if (aheadMs <= validation.afterMaxMs && -aheadMs <= validation.beforeMaxMs) return null;
    const [side, limitMs] = aheadMs > 0 ? ['after', validation.afterMaxMs] : ['before', validation.beforeMaxMs];
    return `has the timestamp ${timestamp}, more than ${limitMs} ms ${side} now (message.timestamp.${side}.max.ms)`;
  }

  // ------------------------------------------------------------ without reading the records

  #validateHeaderOnly(): Uint8Array | Refusal {
    const batch = this.#batch;
    const { compaction } = this.#state;
    const { release } = this.#options;
    const unkeyed = compaction === null ? [] : findUnkeyed(batch);
    if (unkeyed === null) return { errorCode: ErrorCode.INVALID_RECORD };
    if (unkeyed.length > 0) {
      const recordErrors = unkeyed.map((batchIndex) => ({
        batchIndex,
        batchIndexErrorMessage: missingKey(this.#state, release),
      }));
      return refuseRecords(ErrorCode.INVALID_RECORD, recordErrors, release);
    }
    const { baseTimestamp, maxTimestamp, deleteHorizonMs } = this.#header;
    const problem =
      this.#checkTimestamp(maxTimestamp) ?? (deleteHorizonMs === null ? this.#checkTimestamp(baseTimestamp) : null);
    const untimely = problem === null ? null : this.#refuse('timestamp-out-of-range', 'INVALID_TIMESTAMP', problem);
    return this.#checkSmallBatch() ?? untimely ?? this.#checkSegment(batch.length) ?? batch;
  }

  #checkSmallBatch(): Refusal | null {
    const { compression, bytes } = this.#header;
    const content = this.#batch.subarray(HEADER_BYTES);
    try {
      const codec = CODECS[compression];
      if (codec === undefined) throw new MalformedMessage(`unknown compression ${compression}`);
      codec.checkStart?.(new ByteReader(content));
      if (compression === UNCOMPRESSED && bytes <= SMALL_BATCH_BYTES) {
        checkRecords(this.#header, content, { checksLengths: true, maxRecordBytes: Infinity }, () => undefined);
      }
      return null;
    } catch (error) {
      return this.#refuseMalformed(error, compression === UNCOMPRESSED ? 'records' : 'compression');
    }
  }

  // ------------------------------------------------------------ as Kafka does

  #validateLikeKafka(): Uint8Array | Refusal {
    let part: 'compression' | 'records' = 'compression';
    try {
      const records = decompress(this.#header.compression, this.#batch.subarray(HEADER_BYTES), true);
      part = 'records';
      return this.#validateRecords(records);
    } catch (error) {
      if (error instanceof ContentTooLarge) return this.#validateHeaderOnly();
      return must(this.#refuseMalformed(error, part), 'the refusal of a strict broker');
    }
  }

  #refuseRecompression(earliest: number): Refusal | null {
    if (earliest < NO_TIMESTAMP) return this.#refuseUnconvertible('has a negative timestamp');
    const { producerId, producerEpoch } = this.#header;
    if (producerId === -1 || producerEpoch !== -1) return null;
    return this.#refuseUnconvertible('has a producer id and no epoch');
  }

  #refuseUnconvertible(problem: string): Refusal | null {
    return this.#refuse('recompression', 'UNKNOWN_SERVER_ERROR', `${problem}, and cannot be compressed again`);
  }

  #validateRecords(records: Uint8Array): Uint8Array | Refusal {
    const header = this.#header;
    const { validation, compaction } = this.#state;
    const { release } = this.#options;
    const isCompressed = header.compression !== UNCOMPRESSED;
    const target = validation.compression ?? header.compression;
    const checksLengths = !isCompressed || target !== header.compression;
    const recordErrors: RecordError[] = [];
    const found = {
      errorCode: ErrorCode.INVALID_RECORD as ErrorNumber,
      earliest: 0,
      latest: NO_TIMESTAMP,
      isInOrder: true,
    };
    const checks = { checksLengths, maxRecordBytes: isCompressed ? validation.maxDecompressedBytes : Infinity };
    checkRecords(header, records, checks, (batchIndex, offsetDelta, timestamp, hasKey) => {
      found.earliest = Math.min(found.earliest, timestamp);
      found.latest = Math.max(found.latest, timestamp);
      found.isInOrder &&= offsetDelta === batchIndex;
      const lacksKey = compaction !== null && !hasKey;
      const problem = lacksKey ? null : this.#checkTimestamp(timestamp);
      if (problem !== null && found.errorCode !== ErrorCode.INVALID_TIMESTAMP) {
        found.errorCode = ErrorCode.INVALID_TIMESTAMP;
        this.#refuse('timestamp-out-of-range', 'INVALID_TIMESTAMP', problem);
      }
      if ((lacksKey || problem !== null) && recordErrors.length < MAX_NAMED_RECORDS) {
        const batchIndexErrorMessage =
          problem === null ? missingKey(this.#state, release) : this.#describeTime(batchIndex, timestamp, problem);
        recordErrors.push({ batchIndex, batchIndexErrorMessage });
      }
    });
    if (recordErrors.length > 0) return refuseRecords(found.errorCode, recordErrors, release);
    if (target !== header.compression)
      return this.#refuseRecompression(found.earliest) ?? this.#recompress(records, target, found.latest);
    if (isCompressed && !found.isInOrder) {
      const problem = 'is compressed, and has offsets that do not count up from 0';
      return must(this.#refuse('malformed-records', 'UNKNOWN_SERVER_ERROR', problem), 'the refusal of a strict broker');
    }
    if (header.hasAppendTime || header.maxTimestamp !== found.latest) setMaxTimestamp(this.#batch, found.latest);
    return this.#checkSegment(header.bytes) ?? this.#batch;
  }

  #describeTime(batchIndex: number, timestamp: number, problem: string): string {
    if (this.#options.release === null) return `The message ${problem}.`;
    const advice = `the message ${problem}`;
    if (this.#state.stampsOnAppend || timestamp === NO_TIMESTAMP) return `Invalid timestamp type in message: ${advice}`;
    return timestampOutOfRange(batchIndex, timestamp, this.#options.unixMs, this.#state.validation);
  }

  /** A frame of uncompressed blocks must not be refused for its size, so it counts as large as with gzip. */
  #recompress(records: Uint8Array, compression: number, maxTimestamp: number): Uint8Array | Refusal {
    const { validation, maxMessageBytes, segmentBytes } = this.#state;
    const plain = renumberRecords(this.#batch, records);
    const content = plain.subarray(HEADER_BYTES);
    const frame = must(CODECS[compression], 'a codec').compress(content, validation.gzipLevel);
    const isEstimated = compression > GZIP && HEADER_BYTES + frame.length > Math.min(maxMessageBytes, segmentBytes);
    const bytes = HEADER_BYTES + (isEstimated ? compressGzip(content) : frame).length;
    if (bytes > maxMessageBytes) {
      this.#refuse('recompression', 'MESSAGE_TOO_LARGE', `has ${bytes} bytes with the topic's compression.type`);
      return { errorCode: ErrorCode.MESSAGE_TOO_LARGE };
    }
    const batch = rewriteBatch(plain, frame, { count: this.#header.count, compression, deleteHorizonMs: null });
    setMaxTimestamp(batch, maxTimestamp);
    return this.#checkSegment(bytes) ?? batch;
  }
}
