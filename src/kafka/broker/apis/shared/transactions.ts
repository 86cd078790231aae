/** Calls to the transactions in the metadata, with Kafka's error codes. */
import type { ErrorValue } from '../../../../base/errors/errors.ts';
import { ErrorCode, type ErrorNumber } from '../../../protocol/error-codes.ts';
import { initProducerId } from '../../../protocol/schemas/records.ts';
import { addOffsetsToTxn, addPartitionsToTxn, endTxn } from '../../../protocol/schemas/transactions.ts';
import type {
  AddToTransaction,
  BegunTransaction,
  TransactionOperationData,
  TransactionOperationValue,
} from '../../../../metadata/transactions/operations.ts';
import type { DescribedTransaction } from '../../../../metadata/transactions/queries.ts';
import type { ProducerEpoch } from '../../../../metadata/transactions/transaction.ts';
import type { Broker } from '../../broker.ts';
import { isWrongCoordinator } from './brokers.ts';
import type { RequestContext } from './handler.ts';

const ERRORS: Readonly<Partial<Record<ErrorValue['code'], ErrorNumber>>> = {
  ProducerFenced: ErrorCode.PRODUCER_FENCED,
  UnknownProducer: ErrorCode.INVALID_PRODUCER_ID_MAPPING,
  InvalidTransaction: ErrorCode.INVALID_TXN_STATE,
  TransactionEnding: ErrorCode.CONCURRENT_TRANSACTIONS,
  TopicNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  PartitionNotFound: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  InvalidArgument: ErrorCode.INVALID_REQUEST,
  UnknownMember: ErrorCode.UNKNOWN_MEMBER_ID,
  IllegalGeneration: ErrorCode.ILLEGAL_GENERATION,
  StaleMemberEpoch: ErrorCode.STALE_MEMBER_EPOCH,
  RebalanceInProgress: ErrorCode.REBALANCE_IN_PROGRESS,
  GroupNotFound: ErrorCode.GROUP_ID_NOT_FOUND,
};

/** The first versions with PRODUCER_FENCED, by the key of their API. All other requests get INVALID_PRODUCER_EPOCH. */
const KNOWS_FENCING: ReadonlyMap<number, number> = new Map([
  [initProducerId.key, 4],
  [addPartitionsToTxn.key, 2],
  [addOffsetsToTxn.key, 2],
  [endTxn.key, 2],
]);

/** For these, Kafka checks the producer only once the last transaction has all its markers. */
const WAIT_FOR_MARKERS: ReadonlySet<string> = new Set(['add_to_transaction', 'init_producer']);

/** Markers that take longer than this are waiting for a broker that does not respond. */
const MAX_ENDING_WAIT_MS = 1_000;

export function fencedErrorOf({ header: { apiKey, version } }: RequestContext): ErrorNumber {
  const isKnown = version >= (KNOWS_FENCING.get(apiKey) ?? Number.POSITIVE_INFINITY);
  return isKnown ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_PRODUCER_EPOCH;
}

/** The first checks of each request to the coordinator of a transactional id. */
export function coordinatorErrorOf(exchange: RequestContext, transactionalId: string): ErrorNumber {
  if (transactionalId === '') return ErrorCode.INVALID_REQUEST;
  return isWrongCoordinator(exchange, 'transactionalId', transactionalId) ? ErrorCode.NOT_COORDINATOR : ErrorCode.NONE;
}

/**
 * `rule`: names a check of a group's member that only strict brokers make. `mayWait`: if the last transaction is still
 * ending, this broker completes it and tries once more. Its coordinator responds to EndTxn before it is complete.
 */
export function proposeToTransaction<Type extends keyof TransactionOperationData>(
  exchange: RequestContext,
  operation: { readonly type: Type; readonly data: TransactionOperationData[Type] },
  done: (error: ErrorNumber, value: TransactionOperationValue[Type] | null, rule?: string) => void,
  mayWait = true,
): void {
  exchange.broker.shell.callStore('propose', [operation], (result) => {
    if (!('error' in result)) done(ErrorCode.NONE, result.value.value as TransactionOperationValue[Type]);
    else if (result.error.code === 'TransactionEnding' && mayWait) {
      const { transactionalId } = operation.data as Producer;
      afterEnding(exchange.broker, transactionalId, () => proposeToTransaction(exchange, operation, done, false));
    } else {
      const error = ERRORS[result.error.code] ?? ErrorCode.COORDINATOR_NOT_AVAILABLE;
      const rule = result.error.details?.['rule'];
      const refuse = (code: ErrorNumber): void => done(code, null, typeof rule === 'string' ? rule : undefined);
      const refusal = error === ErrorCode.PRODUCER_FENCED ? fencedErrorOf(exchange) : error;
      const isWrongProducer = error === ErrorCode.PRODUCER_FENCED || error === ErrorCode.INVALID_PRODUCER_ID_MAPPING;
      if (isWrongProducer && exchange.broker.options.strict && WAIT_FOR_MARKERS.has(operation.type)) {
        checkStalled(exchange.broker, operation.data, (isStalled) =>
          refuse(isStalled ? ErrorCode.CONCURRENT_TRANSACTIONS : refusal),
        );
      } else refuse(refusal);
    }
  });
}

/** Completes the transaction if its outcome is decided. Calls back when its markers are written, or take too long. */
export function afterEnding(
  { deadlines, shell, transactionEnds }: Broker,
  transactionalId: string,
  done: () => void,
): void {
  const stopClock = deadlines.add(shell.now() + MAX_ENDING_WAIT_MS, done);
  const finish = deadlines.guard(done);
  transactionEnds.take(transactionalId, () => {
    if (stopClock()) finish();
  });
}

/** Finds out whether the transaction is ending, and has a partition that cannot take its marker now. */
function checkStalled(broker: Broker, data: object, done: (isStalled: boolean) => void): void {
  const { transactionalId } = data as Producer;
  broker.shell.callStore('query', [{ type: 'get_transaction', transactionalId }], (result) => {
    const found = 'error' in result ? undefined : (result.value.value as DescribedTransaction | undefined);
    done(found?.ending?.partitions.some((partition) => broker.isUnwritable(partition)) === true);
  });
}

export type Producer = ProducerEpoch & { readonly transactionalId: string };

export function addToTransaction(
  exchange: RequestContext,
  { transactionalId, producerId, producerEpoch }: Producer,
  added: Pick<AddToTransaction, 'partitions' | 'groupId'>,
  done: (error: ErrorNumber, begun: BegunTransaction | null) => void,
): void {
  const data = { transactionalId, producerId, producerEpoch, ...added };
  proposeToTransaction(exchange, { type: 'add_to_transaction', data }, (error, begun) => {
    if (begun !== null) exchange.broker.transactionEnds.watch(transactionalId, begun.timeoutMs);
    done(error, begun);
  });
}

export function readTransactions(
  broker: Broker,
  done: (error: ErrorNumber, found: readonly DescribedTransaction[]) => void,
): void {
  const read = (): void => {
    broker.shell.callStore('query', [{ type: 'list_transactions' }], (result) => {
      if ('error' in result) done(ErrorCode.COORDINATOR_NOT_AVAILABLE, []);
      else done(ErrorCode.NONE, result.value.value as DescribedTransaction[]);
    });
  };
  broker.transactionEnds.afterCompletions(broker.deadlines.guard(read));
}
