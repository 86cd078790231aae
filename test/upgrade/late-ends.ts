/** The writes of the fixture with rules 19. Each has a request id, so a repetition returns its stored result. */
import type { ClusterError, MetadataStore } from '../../src/index.ts';
import type { ProducerEpoch } from '../../src/metadata/transactions/transaction.ts';

/** Ends a transaction under a wrong number, and then with the opposite outcome under its own. */
export async function endTwice(store: MetadataStore, transactionalId: string, producerId: number): Promise<unknown[]> {
  const results: unknown[] = [];
  const propose = async (operation: Parameters<MetadataStore['propose']>[0]): Promise<unknown> => {
    const result = await store.propose(operation, { requestId: `${transactionalId}-${results.length}` }).then(
      ({ value }) => value,
      (error: unknown) => (error as ClusterError).code,
    );
    results.push(result);
    return result;
  };
  const named = { transactionalId, unusedProducerId: producerId };
  const identity = await propose({ type: 'init_producer', data: { ...named, timeoutMs: 60_000 } });
  const producer = { transactionalId, ...(identity as ProducerEpoch) };
  await propose({ type: 'add_to_transaction', data: { ...producer, partitions: [], groupId: 'readers' } });
  await propose({ type: 'end_transaction', data: { ...producer, ...named, commits: true, number: 0 } });
  await propose({ type: 'end_transaction', data: { ...producer, ...named, commits: false, number: 1 } });
  return results;
}
