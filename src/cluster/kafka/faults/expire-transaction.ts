/** `cluster.expireTransaction()`: aborts an open transaction and fences its producer, as its timeout would. */
import { invalid } from '../../../base/errors/errors.ts';
import { abortTransaction } from '../../../kafka/client/transactions.ts';
import type { DescribedTransaction } from '../../../metadata/transactions/queries.ts';
import type { MetadataStore } from '../../../metadata/store/metadata-store.ts';
import { deadlineIn } from '../../../consensus/client/waiting.ts';
import { withClient, type HelperContext } from '../helpers/helper-client.ts';

export async function expireTransaction(
  cluster: HelperContext,
  store: MetadataStore,
  transactionalId: unknown,
): Promise<void> {
  if (typeof transactionalId !== 'string' || transactionalId === '')
    throw invalid('A transactional id must be a string.');
  const read = async (): Promise<DescribedTransaction | undefined> =>
    (await store.query({ type: 'get_transaction', transactionalId })).value as DescribedTransaction | undefined;
  const open = await read();
  if (open === undefined) throw invalid(`No producer has the transactional id "${transactionalId}".`);
  if (open.state !== 'Ongoing') throw invalid(`Producer "${transactionalId}" has no open transaction.`);
  const deadline = deadlineIn(cluster.timeoutMs, null, `the transaction of producer "${transactionalId}" to end`);
  await withClient(cluster, deadline, 'OutcomeUnknown', async (client) => {
    for (let now = await read(); now?.number === open.number; now = await read()) {
      if (now.state === 'CompleteCommit')
        throw invalid(`The transaction of producer "${transactionalId}" was committed before it could expire.`);
      if (now.state === 'CompleteAbort' || now.state === 'Empty') return;
      const response =
        now.state === 'Ongoing' ? await abortTransaction(client, now) : 'the transaction markers are being written';
      await client.pause(response);
    }
  });
}
