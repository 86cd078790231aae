/**
 * Sends large query results from a metadata store's thread to the host in small pieces, so that both threads can
 * process writes in between. All pieces come from the same image, so the result is consistent.
 */
import type { OperationResult } from '../operation-result.ts';
import { browse } from './browse.ts';
import { healthOf, readDefaultMinIsr } from './health.ts';
import type { Image, TopicRecord } from '../image.ts';
import { findTopic, listBrokers, listPartitionsOf, nameOfTopic } from '../image.ts';
import { InputReader } from '../input-reader.ts';
import { sorted, type LongWork } from '../long-work.ts';
import type { ClusterMetadata } from '../model.ts';
import { partitionId } from '../model.ts';
import { balanceOf } from '../placement/balance.ts';
import { isReassigning } from '../partitions/reassignment.ts';
import type { ImageStep } from '../watching/image-steps.ts';
import { RecordPacker, type PackedRecords } from '../watching/packed-records.ts';
import { packSteps, readSteps } from '../watching/posted-image.ts';

export interface ResultPiece extends Pick<Image, 'version' | 'lastModified'> {
  readonly isMetadata: boolean;
  readonly steps: PackedRecords;
  /** Set in the last piece, if the result is not assembled from the records in the pieces. */
  readonly answer?: OperationResult;
}

/** Incremental work that yields records for the host, or returns a result. */
type Steps = Generator<ImageStep | null, OperationResult | undefined, void>;

/**
 * Yields at least one piece, and returns the last. Returns null if this request's result is sent in one piece.
 * `request` is untrusted.
 */
export function answerInPieces(image: Image, request: unknown): Generator<ResultPiece, ResultPiece, void> | null {
  const { type, topic } = (request ?? {}) as { readonly type?: unknown; readonly topic?: unknown };
  const steps = type === 'list_partitions' && typeof topic !== 'string' ? null : stepsOf(image, type, request);
  return steps === null ? null : piecesOf(image, type === 'metadata', steps);
}

function stepsOf(image: Image, type: unknown, request: unknown): Steps | null {
  switch (type) {
    case 'metadata':
      return withoutResult(stepsToAll(image));
    case 'list_topics':
      return withoutResult(stepsToTopics(image));
    case 'list_partitions':
      return withoutResult(stepsToPartitions(findTopic(image, (request as { readonly topic: string }).topic)));
    case 'list_reassignments':
      return withoutResult(stepsToReassignments(image));
    case 'health':
      return answered(healthOf(image, readDefaultMinIsr(new InputReader(request, 'query.'))));
    case 'balance':
      return answered(balanceOf(image));
    case 'browse':
      return browse(image, new InputReader(request, 'query.'));
    default:
      return null;
  }
}

function* piecesOf(
  { version, lastModified }: Image,
  isMetadata: boolean,
  steps: Steps,
): Generator<ResultPiece, ResultPiece, void> {
  let result: OperationResult | undefined;
  const taken = (function* (): Generator<ImageStep | null, void, void> {
    result = yield* steps;
  })();
  const slices = packSteps(new RecordPacker(), taken);
  for (;;) {
    const slice = slices.next();
    const piece = { isMetadata, version, lastModified, steps: slice.value };
    if (slice.done === true) return result === undefined ? piece : { ...piece, answer: result };
    yield piece;
  }
}

/** For a query whose result consists of the yielded records. */
function* withoutResult(steps: Generator<ImageStep | null, unknown, void>): Steps {
  yield* steps;
  return undefined;
}

function* answered(work: LongWork<unknown>): Steps {
  return { value: yield* work };
}

function* stepsToAll(image: Image): Generator<ImageStep | null, void, void> {
  for (const info of listBrokers(image)) yield { kind: 'broker', info };
  for (const record of yield* stepsToTopics(image)) yield* stepsToPartitions(record);
}

function* stepsToTopics(image: Image): Generator<ImageStep | null, TopicRecord[], void> {
  const records: TopicRecord[] = [];
  for (const record of yield* sorted(image.topics, nameOfTopic)) {
    yield { kind: 'topic', info: record.info };
    records.push(record);
  }
  return records;
}

function* stepsToPartitions(record: TopicRecord | undefined): Generator<ImageStep, void, void> {
  if (record !== undefined) for (const info of listPartitionsOf(record)) yield { kind: 'partition', info };
}

function* stepsToReassignments(image: Image): Generator<ImageStep | null, void, void> {
  for (const { chunks } of yield* sorted(image.topics, nameOfTopic)) {
    for (const chunk of chunks) {
      for (const info of chunk) if (info !== null && isReassigning(info)) yield { kind: 'partition', info };
      yield null;
    }
  }
}

/** Assembles the pieces on the host. The result equals that of `answer-query.ts`, and belongs to the caller. */
export class CollectedResult {
  readonly #records: Pick<ClusterMetadata, 'brokers' | 'topics' | 'partitions'> = {
    brokers: {},
    topics: {},
    partitions: {},
  };
  readonly #list: unknown[] = [];

  take({ isMetadata, steps }: ResultPiece): void {
    for (const step of readSteps(steps, 'own')) {
      if (!('info' in step)) continue;
      if (isMetadata) this.#put(step);
      else this.#list.push(step.info);
    }
  }

  /** `last`: the last piece taken. */
  finish({ isMetadata, version, lastModified, answer }: ResultPiece): OperationResult {
    if (answer !== undefined) return answer;
    return { value: isMetadata ? { ...this.#records, version, lastModified } : this.#list };
  }

  #put(step: Extract<ImageStep, { readonly info: unknown }>): void {
    const { brokers, topics, partitions } = this.#records;
    if (step.kind === 'partition') partitions[partitionId(step.info.topic, step.info.partition)] = step.info;
    else if (step.kind === 'broker') brokers[step.info.id] = step.info;
    // A topic may be called '__proto__', which must be an ordinary key.
    else Object.defineProperty(topics, step.info.name, { value: step.info, ...OWN_MEMBER });
  }
}

const OWN_MEMBER = { configurable: true, enumerable: true, writable: true };
