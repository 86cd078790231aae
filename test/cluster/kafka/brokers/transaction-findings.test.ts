/** What only strict brokers refuse in transactions, ACLs and quotas: other brokers go on, and report a finding. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import {
  alterClientQuotas,
  ask,
  batchOf,
  createAcls,
  describeAcls,
  describeClientQuotas,
  endTxn,
  ErrorCode,
  initProducerId,
  NO_UUID,
  produce,
  txnOffsetCommit,
} from '../../../support/kafka/kafka-client.ts';

const test = suite('findings about transactions and security');

async function assertFindings(cluster: Cluster, expected: readonly string[]): Promise<void> {
  await eventually(() => cluster.findings().length >= expected.length, 'the findings');
  assert.equal(
    cluster.findings().map(({ rule }) => rule),
    expected,
  );
}

test('offsets need no AddOffsetsToTxn, and a fenced producer aborts nothing', () => {
  const brokers = { count: 1, strict: false, config: { 'transaction.max.timeout.ms': 3_600_000 } };
  return withCluster('transactions', { nodes: 1, brokers }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    await cluster.topic('t').send('one');
    const named = { transactionalId: 'a long id '.repeat(100), transactionTimeoutMs: 3_600_000 };
    const fenced = { ...named, ...(await ask(address, initProducerId, named)) };
    const producer = { ...named, ...(await ask(address, initProducerId, named)) };
    const topics = [{ name: 't', topicId: NO_UUID, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
    const committed = await ask(address, txnOffsetCommit, { ...producer, groupId: 'g', topics }, 4);
    assert.is(committed.topics[0]?.partitions[0]?.errorCode, ErrorCode.NONE);
    assert.is((await ask(address, initProducerId, fenced)).errorCode, ErrorCode.PRODUCER_FENCED);
    assert.is((await ask(address, endTxn, { ...producer, committed: true }, 4)).errorCode, ErrorCode.NONE);
    await assertFindings(cluster, ['group-not-added', 'fenced-producer-aborts']);
  });
});

test('a batch that follows a refused first batch is routine, and one that has no first batch is a finding', () =>
  withCluster('first batches', { nodes: 1, brokers: { count: 1, strict: false } }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    await cluster.topic('t').send('one');
    const write = async (
      transactionalId: string,
      ...batches: [baseSequence: number, version: number][]
    ): Promise<number[]> => {
      const producer = await ask(address, initProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
      const errors = [];
      for (const [baseSequence, version] of batches) {
        const records = batchOf(['a'], { ...producer, baseSequence, isTransactional: true });
        const topicData = [{ name: 't', topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
        const { responses } = await ask(
          address,
          produce,
          { transactionalId, acks: -1, timeoutMs: 60_000, topicData },
          version,
        );
        errors.push(responses[0]?.partitionResponses[0]?.errorCode ?? -1);
      }
      return errors;
    };
    // Only version 12 adds the partition to the transaction.
    assert.equal(await write('retrying', [0, 11], [1, 12]), [ErrorCode.TRANSACTION_ABORTABLE, ErrorCode.NONE]);
    assert.equal(cluster.findings(), []);
    await write('skipping', [5, 12]);
    await assertFindings(cluster, ['first-sequence']);
  }));

test('doubtful quotas and filters are accepted, but no doubtful ACLs', () =>
  withCluster('security', { nodes: 1, brokers: { count: 1, strict: false, authorization: true } }, async (cluster) => {
    const [address] = cluster.bootstrapServers;
    const resource = { resourceType: 2, resourceName: 't', resourcePatternType: 3 };
    const rule = { ...resource, principal: 'User:a', host: '', operation: 3, permissionType: 3 };
    const create = async (creation: typeof rule) => (await ask(address, createAcls, { creations: [creation] })).results;
    const results = [...(await create(rule)), ...(await create({ ...rule, operation: 1 }))];
    const filter = { resourceTypeFilter: 0, operation: 1, permissionType: 1 };
    const entity = [{ entityType: 'client-id', entityName: '' }];
    const ops = [{ key: 'producer_byte_rate', value: 1e9, remove: false }];
    const { entries } = await ask(address, alterClientQuotas, { entries: [{ entity, ops }], validateOnly: false });
    const components = [{ entityType: 'unknown', matchType: 2, match: null }];
    const described = await ask(address, describeClientQuotas, { components, strict: false });
    const errors = [...results, ...entries, described, await ask(address, describeAcls, filter)];
    assert.equal(
      errors.map(({ errorCode }) => errorCode),
      [ErrorCode.INVALID_REQUEST, ErrorCode.UNKNOWN_SERVER_ERROR, 0, 0, 0],
    );
    await assertFindings(cluster, ['invalid-quota', 'invalid-quota-filter', 'unknown-acl-code']);
  }));

test.run();
