/** TxnOffsetCommit: stores offsets that take effect when the transaction commits. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { txnOffsetCommit } from '../../protocol/schemas/transactions.ts';
import type { AddOffsetsToTransaction, TransactionOperationValue } from '../../../metadata/transactions/operations.ts';
import { refusesLikeKafka } from '../findings/findings.ts';
import { Operation } from '../security/access-rules.ts';
import { callAsMember, instanceOf, refuseGroup, type Callback } from './shared/groups.ts';
import { defineHandler, errorForEachPartition, type RequestContext } from './shared/handler.ts';
import { readCommit } from './shared/offset-commits.ts';
import { addToTransaction, proposeToTransaction } from './shared/transactions.ts';

type Refused = TransactionOperationValue['add_offsets_to_transaction'];

/** The versions that know TRANSACTION_ABORTABLE, that need no AddOffsetsToTxn (KIP-890), and that name topics by id. */
const KNOWS_ABORTABLE = 4;
const ADDS_GROUP = 5;
const HAS_TOPIC_IDS = 6;

/** Older versions get ILLEGAL_GENERATION instead. */
const NEWER_ERRORS: readonly number[] = [ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.STALE_MEMBER_EPOCH];
const MEMBER_ERRORS: readonly number[] = [...NEWER_ERRORS, ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.ILLEGAL_GENERATION];

export const txnOffsetCommitHandler = defineHandler({
  api: txnOffsetCommit,
  partitions: ['topics', 'partitions', 'partitionIndex'],
  authorize: ({ transactionalId, groupId }, access) =>
    access.transactionalId(Operation.Write, transactionalId) ||
    access.group(Operation.Read, groupId) || { topics: (topic) => access.topic(Operation.Read, topic) },
  errorResponse: errorForEachPartition,
  handle(exchange) {
    const { request, respond, broker, header } = exchange;
    const { transactionalId, producerId, producerEpoch, groupId, memberId, groupInstanceId } = request;
    const { offsets, reachesGroup, resultsOf } = readCommit(broker, request.topics);
    const finish: Callback<Refused> = (error, refused) => {
      // A commit without a generation creates a missing group, so this error then means a share group.
      const isShareGroup = error === ErrorCode.GROUP_ID_NOT_FOUND && request.generationId < 0;
      const isChanged = header.version < HAS_TOPIC_IDS && NEWER_ERRORS.includes(error) && !isShareGroup;
      respond({ topics: resultsOf(isChanged ? ErrorCode.ILLEGAL_GENERATION : error, refused ?? []) });
    };
    const refusal = reachesGroup ? refuseGroup(exchange, groupId) : ErrorCode.NONE;
    if (refusal !== undefined) {
      finish(refusal, null);
      return;
    }
    const claims = { ...instanceOf(request), ...(request.generationId < -1 && { isBelowNone: true }) };
    const member = { groupId, memberId, generation: Math.max(-1, request.generationId), claims };
    const needsGroup = header.version < ADDS_GROUP;
    const data = { transactionalId, producerId, producerEpoch, ...member, offsets, needsGroup };
    const call = (done: Callback<Refused>): void => commit(exchange, data, done);
    callAsMember(broker, { groupId, memberId, groupInstanceId, isCommit: true }, call, finish);
  },
});

/** Without `strict`, a commit that fails only one of Kafka's stricter checks is repeated without that check. */
function commit(exchange: RequestContext, data: AddOffsetsToTransaction, done: Callback<Refused>): void {
  const { broker, header } = exchange;
  const { transactionalId, groupId } = data;
  proposeToTransaction(exchange, { type: 'add_offsets_to_transaction', data }, (error, refused, rule) => {
    const describe = (): string =>
      `sent offsets of group ${groupId} ${rule === undefined ? 'without AddOffsetsToTxn' : 'with a wrong instance id or generation'}; Apache Kafka refuses them`;
    // The commit may have started the transaction.
    if (error === ErrorCode.NONE) broker.transactionEnds.watchOnce(transactionalId);
    if (data.needsGroup === true && error === ErrorCode.INVALID_TXN_STATE) {
      if (!refusesLikeKafka(exchange, 'group-not-added', describe))
        commit(exchange, { ...data, needsGroup: false }, done);
      else done(header.version >= KNOWS_ABORTABLE ? ErrorCode.TRANSACTION_ABORTABLE : error, null);
    } else if (rule !== undefined && !refusesLikeKafka(exchange, rule, describe)) {
      commit(exchange, { ...data, claims: {} }, done);
    } else if (header.version >= ADDS_GROUP && MEMBER_ERRORS.includes(error)) {
      // Kafka has begun the transaction before it looks at the member.
      addToTransaction(exchange, data, { partitions: [], groupId }, () => done(error, null));
    } else done(error, refused);
  });
}
