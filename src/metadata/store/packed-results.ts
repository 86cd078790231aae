/**
 * Packs metadata results for the trip from a metadata-store's thread to a client. Most are a partition or null, and
 * travel as numbers, which is faster than cloning an object for each.
 */
import type { OperationResult } from '../operation-result.ts';
import type { PartitionInfo } from '../model.ts';
import { RecordPacker, RecordReader, type PackedRecords } from '../watching/packed-records.ts';
import type { ListedResults, PackedResults, StoreToHost } from '../../consensus/ports/messages.ts';

export interface PackedRecordResults extends PackedResults {
  readonly records: PackedRecords;
}

const Kind = { partition: 0, nothing: 1, other: 2 } as const;

const packer = new RecordPacker();

/** Other messages stay as they are, and so does a message with at most one result in each array. */
export function packedIfMany(message: StoreToHost): StoreToHost | PackedRecordResults {
  if (message.kind !== 'answers' && message.kind !== 'readAnswers') return message;
  const lists = message.kind === 'answers' ? message.runs.map(({ results }) => results) : [message.values];
  if (lists.every(({ length }) => length <= 1)) return message;
  const frame = withLists(message, (results) => {
    packer.number(results.length);
    for (const result of results) packOne(result as OperationResult | undefined);
    return [];
  });
  return { kind: 'packedAnswers', frame, records: packer.take() };
}

export function unpackResults({ frame, records }: PackedRecordResults): ListedResults {
  const reader = new RecordReader(records, 'own');
  return withLists(frame, () => {
    const results: unknown[] = [];
    for (let left = reader.number(); left > 0; left -= 1) results.push(readOne(reader));
    return results;
  });
}

function withLists(message: ListedResults, replace: (results: readonly unknown[]) => unknown[]): ListedResults {
  if (message.kind === 'readAnswers') return { ...message, values: replace(message.values) };
  return { ...message, runs: message.runs.map((run) => ({ ...run, results: replace(run.results) })) };
}

function packOne(result: OperationResult | undefined): void {
  const value = result === undefined || 'error' in result ? undefined : result.value;
  if (value === null) packer.number(Kind.nothing);
  else if (isPartition(value)) {
    packer.number(Kind.partition);
    packer.partition(value);
  } else {
    packer.number(Kind.other);
    packer.object(result);
  }
}

function readOne(reader: RecordReader): unknown {
  const kind = reader.number();
  if (kind === Kind.other) return reader.object();
  return { value: kind === Kind.partition ? reader.partition() : null };
}

function isPartition(value: unknown): value is PartitionInfo {
  return typeof value === 'object' && value !== null && 'partitionEpoch' in value;
}
