/**
 * The first batch of a transaction in a partition. The metadata must confirm that the transaction has the partition, or
 * no marker would ever end it there (KIP-890).
 */
import { must } from '../../../../base/errors/assert.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import type { RequestHeader } from '../../../protocol/frames.ts';
import { readHeader, type BatchHeader } from '../../../protocol/record-batch.ts';
import { idOf } from '../../../../metadata/transactions/pending-offsets.ts';
import type { DescribedTransaction } from '../../../../metadata/transactions/queries.ts';
import { isSameProducer, type TransactionPartition } from '../../../../metadata/transactions/transaction.ts';
import { refusesLikeKafka } from '../../findings/findings.ts';
import type { PartitionLog } from '../../log/partition-log.ts';
import type { Replica } from '../../replication/replica.ts';
import type { RequestContext } from './handler.ts';
import { indexByPartition } from './partition-index.ts';
import { onceEach } from './repeated-entries.ts';
import { addToTransaction, type Producer } from './transactions.ts';

/** The versions of Produce that know TRANSACTION_ABORTABLE, and in which the leader adds the partition (KIP-890). */
const KNOWS_ABORTABLE = 11;
const LEADER_ADDS = 12;

/** A confirmed partition, with the sequence number of its transaction. */
type Confirmed = { readonly number: number } | ErrorNumber;

interface VerificationRequest {
  readonly partition: TransactionPartition;
  readonly done: (result: Confirmed) => void;
}

/** The partitions of a Produce request share one call to the metadata. */
const gathered = new WeakMap<
  RequestHeader,
  { readonly producer: Producer; readonly pendingRequests: VerificationRequest[] }
>();

/** The lowest sequence number that a producer has tried under its newest epoch. */
interface Attempts {
  readonly producerEpoch: number;
  readonly lowestSequence: number;
  readonly followsProtocol2: boolean;
  /** The attempts stay valid until the log gets another batch or marker from the producer. */
  readonly progress: string;
}

/** The attempts for each log, by producer id. */
const attempts = new WeakMap<PartitionLog, Map<number, Attempts>>();
const MAX_ATTEMPTING_PRODUCERS = 1_000;

/**
 * Whether the metadata must confirm this batch's partition. As in Kafka, the transaction is checked before the batch.
 * Only strict brokers also check a repeated batch.
 */
export function needsConfirmation({ broker }: RequestContext, log: PartitionLog, batch: BatchHeader): boolean {
  const { producerId, producerEpoch, isTransactional } = batch;
  if (!isTransactional || producerId < 0) return false;
  if (log.transactions.isOpen(producerId) && log.producers.epochOf(producerId) === producerEpoch) return false;
  return broker.options.strict || log.producers.check(batch).kind !== 'repeated';
}

interface FirstBatch {
  readonly transactionalId: string;
  readonly replica: Replica;
  readonly batch: BatchHeader;
}

export function confirmBatch(exchange: RequestContext, first: FirstBatch, done: (result: Confirmed) => void): void {
  const { transactionalId, replica, batch } = first;
  const { producerId, producerEpoch } = batch;
  const { log, state } = replica;
  if (log.producers.check(batch).kind === 'staleEpoch') {
    done(ErrorCode.INVALID_PRODUCER_EPOCH);
    return;
  }
  const tried = noteAttempt(exchange, log, batch);
  const isEarly = skipsBatch(log, batch, tried);
  const partition = { topic: state.topic, partition: state.partition };
  confirmPartition(exchange, { transactionalId, producerId, producerEpoch }, partition, (confirmed) => {
    const isRefused = typeof confirmed !== 'number' && isEarly && refusesEarly(exchange, replica, tried);
    done(isRefused ? ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER : confirmed);
  });
}

/**
 * Whether this batch must be refused because its producer's first batch was, even though it needs no confirmation
 * itself.
 */
export function isHeldUp(exchange: RequestContext, replica: Replica, bytes: Uint8Array): boolean {
  const { log } = replica;
  const byProducer = attempts.get(log);
  if (byProducer === undefined) return false;
  const batch = must(readHeader(bytes), 'a batch that was checked');
  const known = byProducer.get(batch.producerId);
  if (known === undefined || log.producers.check(batch).kind !== 'new') return false;
  const isCurrent = known.progress === progressOf(log, batch);
  if (isCurrent && skipsBatch(log, batch, known) && refusesEarly(exchange, replica, known)) return true;
  if (batch.isTransactional) byProducer.delete(batch.producerId);
  return false;
}

function skipsBatch({ producers }: PartitionLog, batch: BatchHeader, tried: Attempts): boolean {
  const mustBeFirst =
    tried.followsProtocol2 &&
    !producers.mayHaveLost(batch.producerId) &&
    producers.epochOf(batch.producerId) === undefined;
  return batch.baseSequence > (mustBeFirst ? 0 : tried.lowestSequence) && producers.check(batch).kind === 'new';
}

function refusesEarly(exchange: RequestContext, { state }: Replica, tried: Attempts): boolean {
  // The first batch was sent and refused. Producers resend both batches, so refusing this one is harmless.
  if (tried.lowestSequence === 0) return exchange.broker.options.strict;
  return refusesLikeKafka(exchange, 'first-sequence', () => {
    return `wrote to ${state.topic} without the first batch of its transaction; Apache Kafka responds with OUT_OF_ORDER_SEQUENCE_NUMBER`;
  });
}

function progressOf({ transactions }: PartitionLog, { producerId }: BatchHeader): string {
  return `${transactions.lastNumberOf(producerId)} ${transactions.startOf(producerId) ?? -1} ${transactions.forgotten}`;
}

function noteAttempt({ header }: RequestContext, log: PartitionLog, batch: BatchHeader): Attempts {
  const { producerId, producerEpoch, baseSequence } = batch;
  const byProducer = attempts.get(log) ?? new Map<number, Attempts>();
  if (byProducer.size >= MAX_ATTEMPTING_PRODUCERS) byProducer.clear();
  const progress = progressOf(log, batch);
  const own = { producerEpoch, lowestSequence: baseSequence, progress };
  const known = byProducer.get(producerId);
  let next = known?.progress === progress ? known : { followsProtocol2: header.version >= LEADER_ADDS, ...own };
  const isLower = producerEpoch === next.producerEpoch && baseSequence < next.lowestSequence;
  if (producerEpoch > next.producerEpoch || isLower) next = { ...next, ...own };
  attempts.set(log, byProducer.set(producerId, next));
  return next;
}

/** Asks the metadata whether the producer's transaction has this partition, or adds it. */
function confirmPartition(
  exchange: RequestContext,
  producer: Producer,
  partition: TransactionPartition,
  done: (result: Confirmed) => void,
): void {
  const { broker, header } = exchange;
  const known = gathered.get(header);
  if (producer.transactionalId === '') done(ErrorCode.INVALID_REQUEST);
  else if (known === undefined) {
    const pendingRequests = [{ partition, done }];
    gathered.set(header, { producer, pendingRequests });
    broker.deadlines.add(broker.shell.now(), () => {
      gathered.delete(header);
      (header.version >= LEADER_ADDS ? addAll : verifyAll)(exchange, producer, pendingRequests);
    });
  } else if (isSameProducer(producer, known.producer)) known.pendingRequests.push({ partition, done });
  else done(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
}

function addAll(exchange: RequestContext, producer: Producer, pendingRequests: readonly VerificationRequest[]): void {
  const partitions = onceEach(
    pendingRequests.map(({ partition }) => partition),
    idOf,
  );
  addToTransaction(exchange, producer, { partitions }, (error, begun) => {
    // Every client repeats its request after this error.
    const refusal = error === ErrorCode.COORDINATOR_NOT_AVAILABLE ? ErrorCode.NOT_ENOUGH_REPLICAS : error;
    for (const { done } of pendingRequests) done(begun ?? refusal);
  });
}

function verifyAll(
  { broker, header }: RequestContext,
  producer: Producer,
  pendingRequests: readonly VerificationRequest[],
): void {
  const { transactionalId, producerId, producerEpoch } = producer;
  broker.shell.callStore('query', [{ type: 'get_transaction', transactionalId }], (result) => {
    const found = 'error' in result ? 'failed' : (result.value.value as DescribedTransaction | undefined);
    const findPartition = indexByPartition(typeof found === 'object' ? found.partitions : []);
    const check = ({ topic, partition }: TransactionPartition): Confirmed => {
      if (found === 'failed') return ErrorCode.NOT_ENOUGH_REPLICAS;
      if (found?.producerId !== producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
      if (found.producerEpoch !== producerEpoch) return ErrorCode.INVALID_PRODUCER_EPOCH;
      if (found.ending !== undefined) return ErrorCode.NOT_ENOUGH_REPLICAS;
      if (findPartition(topic, partition) !== undefined) return { number: found.number };
      return header.version >= KNOWS_ABORTABLE ? ErrorCode.TRANSACTION_ABORTABLE : ErrorCode.INVALID_TXN_STATE;
    };
    for (const { partition, done } of pendingRequests) done(check(partition));
  });
}
