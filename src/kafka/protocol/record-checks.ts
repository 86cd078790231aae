/** Reads the records of a new batch as closely as Apache Kafka does before it accepts them. */
import { ByteReader, MalformedMessage } from './bytes.ts';
import type { BatchHeader } from './record-batch.ts';

const MAX_VARINT_BYTES = 5;

export interface RecordChecks {
  /** Kafka does not compare a record with its stated length in a compressed batch that it stores unchanged. */
  readonly checksLengths: boolean;
  readonly maxRecordBytes: number;
}

export type RecordVisitor = (index: number, offsetDelta: number, timestamp: number, hasKey: boolean) => void;

/** `records`: decompressed. Throws `MalformedMessage`. It allocates nothing for a record. */
export function checkRecords(
  { count, baseTimestamp, maxTimestamp, hasAppendTime }: BatchHeader,
  records: Uint8Array,
  { checksLengths, maxRecordBytes }: RecordChecks,
  visit: RecordVisitor,
): void {
  const from = new ByteReader(records);
  for (let index = 0; index < count; index += 1) {
    if (from.left === 0) throw new MalformedMessage('a batch has fewer records than its header says');
    const length = readVarint(from);
    if (length < 0) throw new MalformedMessage(`record ${index} has a negative length`);
    if (length > maxRecordBytes) {
      throw new MalformedMessage(`record ${index} has ${length} bytes, more than max.decompressed.message.bytes`);
    }
    const leftAfter = from.left - length;
    from.skip(1); // attributes
    const sentAt = baseTimestamp + from.signedVarint();
    const offsetDelta = readVarint(from);
    const hasKey = skipField(from);
    skipField(from);
    skipHeaders(from);
    if (checksLengths && from.left !== leftAfter) throw new MalformedMessage(`record ${index} has a wrong length`);
    visit(index, offsetDelta, hasAppendTime ? maxTimestamp : sentAt, hasKey);
  }
  if (from.left > 0) throw new MalformedMessage('a batch has more records than its header says');
}

function skipHeaders(from: ByteReader): void {
  const count = readVarint(from);
  if (count < 0) throw new MalformedMessage('a record has a negative number of headers');
  for (let left = count; left > 0; left -= 1) {
    if (!skipField(from)) throw new MalformedMessage('a header of a record has no name');
    skipField(from);
  }
}

/** Returns false for null. */
function skipField(from: ByteReader): boolean {
  const length = readVarint(from);
  if (length > 0) from.skip(length);
  return length >= 0;
}

function readVarint(from: ByteReader): number {
  const { left } = from;
  const value = from.signedVarint();
  if (left - from.left > MAX_VARINT_BYTES) throw new MalformedMessage('a record has a number of more than 32 bits');
  return value;
}
