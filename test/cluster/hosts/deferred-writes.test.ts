/** A leader defers the completion of a transaction, which no producer waits for. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { MetadataStore } from '../../../src/index.ts';
import { withCluster } from '../../support/clusters.ts';

const ROUNDS = 20;
const test = suite('deferred writes');

const begin = (store: MetadataStore) =>
  store.propose({ type: 'init_producer', data: { transactionalId: 't', timeoutMs: 60_000, unusedProducerId: 1 } });

const complete = (store: MetadataStore) =>
  store.propose({ type: 'complete_transaction', data: { transactionalId: 't', number: 0 } });

for (const nodes of [1, 3]) {
  test(`in a cluster of ${nodes}, a read that follows a deferred write sees it`, () =>
    withCluster('read', { nodes }, async (cluster) => {
      const store = cluster.store();
      await begin(store);
      for (let round = 0; round < ROUNDS; round += 1) {
        const written = complete(store);
        const read = await store.query({ type: 'list_transactions' });
        assert.is(read.index, (await written).index);
      }
    }));
}

test('a deferred write is committed although nothing follows it, but only after it has waited', () =>
  withCluster('alone', { nodes: 1 }, async (cluster) => {
    const store = cluster.store();
    const { index } = await begin(store);
    const startedMs = performance.now();
    for (let round = 1; round <= ROUNDS; round += 1) assert.is((await complete(store)).index, index + round);
    // A turn for another reason, such as a timer, may end a wait early.
    assert.ok(performance.now() - startedMs > ROUNDS * 5);
  }));

test.run();
