/**
 * Packs metadata results for the trip from a metadata-store's thread to a client. Most are a partition or null, and
 * travel as numbers, which is faster than cloning an object for each.
 */
import type { OperationAnswer } from '../metadata/answer.js';
import type { PartitionInfo } from '../metadata/model.js';
import { RecordPacker, RecordReader } from '../metadata/watching/packed-records.js';
import type { ListedAnswers, PackedAnswers, StoreToHost } from '../ports/messages.js';

const Kind = { partition: 0, nothing: 1, other: 2 } as const;

const packer = new RecordPacker();

/** Other messages stay as they are, and so does a message with at most one result in each array. */
export function packedIfMany(message: StoreToHost): StoreToHost {
  if (message.kind !== 'answers' && message.kind !== 'readAnswers') return message;
  const lists = message.kind === 'answers' ? message.runs.map(({ results }) => results) : [message.values];
  if (lists.every(({ length }) => length <= 1)) return message;
  const frame = withLists(message, (answers) => {
    packer.number(answers.length);
    for (const answer of answers) packOne(answer as OperationAnswer | undefined);
    return [];
  });
  return { kind: 'packedAnswers', frame, records: packer.take() };
}

export function unpackAnswers({ frame, records }: PackedAnswers): ListedAnswers {
  const reader = new RecordReader(records, 'own');
  return withLists(frame, () => {
    const answers: unknown[] = [];
    for (let left = reader.number(); left > 0; left -= 1) answers.push(readOne(reader));
    return answers;
  });
}

function withLists(message: ListedAnswers, replace: (answers: readonly unknown[]) => unknown[]): ListedAnswers {
  if (message.kind === 'readAnswers') return { ...message, values: replace(message.values) };
  return { ...message, runs: message.runs.map((run) => ({ ...run, results: replace(run.results) })) };
}

function packOne(answer: OperationAnswer | undefined): void {
  const value = answer === undefined || 'error' in answer ? undefined : answer.value;
  if (value === null) packer.number(Kind.nothing);
  else if (isPartition(value)) {
    packer.number(Kind.partition);
    packer.partition(value);
  } else {
    packer.number(Kind.other);
    packer.object(answer);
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
