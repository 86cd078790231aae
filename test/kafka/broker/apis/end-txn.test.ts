/** When EndTxn responds: once the outcome is decided, and the partitions that can take their marker have it. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readTransactions } from '../../../../src/kafka/broker/apis/shared/transactions.ts';
import { dispatch } from '../../../../src/kafka/broker/connection/dispatch.ts';
import { addPartitionsToTxn } from '../../../../src/kafka/protocol/schemas/transactions.ts';
import type { DescribedTransaction } from '../../../../src/metadata/transactions/queries.ts';
import type { Cluster } from '../../../../src/index.ts';
import { withCluster } from '../../../support/clusters.ts';
import { within } from '../../../support/runtime/pause.ts';
import {
  ask,
  batchOf,
  endTxn,
  ErrorCode,
  initProducerId,
  NO_UUID,
  produce,
} from '../../../support/kafka/kafka-client.ts';
import { BrokerNetwork } from '../broker-network.ts';

const WAIT = { timeoutMs: 30_000 };
/** Shorter than the sessions of the brokers, so that a paused one is still in sync. */
const RESPONSE_MS = 15_000;
const OPTIONS = { nodes: 1, brokerSessionTimeoutMs: 60_000, brokers: { count: 2, strict: true } };

/** Broker 1 coordinates. The transaction has one message in the topic. */
async function beginTransaction(cluster: Cluster, replicas: number[]) {
  const [address] = cluster.bootstrapServers;
  const config = { minInsyncReplicas: replicas.length };
  const layout = { partitions: 1, replicationFactor: replicas.length, assignment: [replicas] };
  await cluster.store().createTopic('orders', { ...layout, config });
  await cluster.moveCoordinator({ transactionalId: 'shop' }, 1);
  await cluster.waitForHealthy({ brokers: true, ...WAIT });
  const named = { transactionalId: 'shop', transactionTimeoutMs: 600_000 };
  const producer = { ...named, ...(await ask(address, initProducerId, named)) };
  const records = batchOf(['tea'], { ...producer, baseSequence: 0, isTransactional: true });
  const topicData = [{ name: 'orders', topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
  const leader = cluster.bootstrapServers[replicas.includes(1) ? 0 : 1];
  const written = await ask(leader, produce, { transactionalId: 'shop', acks: -1, ...WAIT, topicData }, 12);
  assert.is(written.responses[0]?.partitionResponses[0]?.errorCode, ErrorCode.NONE);
  return async (committed: boolean, epochsLater = 0): Promise<number | string | undefined> => {
    const request = { ...producer, producerEpoch: producer.producerEpoch + epochsLater, committed };
    const errorCode = ask(address, endTxn, request, 5).then((response) => response.errorCode);
    return within(errorCode, RESPONSE_MS, 'no response');
  };
}

async function readValues(cluster: Cluster): Promise<unknown[]> {
  const messages = await cluster.topic('orders').messages({ atLeast: 1, ...WAIT });
  return messages.map(({ value }) => value);
}

for (const [condition, replicas] of [
  ['offline', [2]],
  ['below min.insync.replicas', [1, 2]],
] as const) {
  test(`a commit succeeds while its partition is ${condition}, and the next transaction must wait`, () =>
    withCluster('end-txn', OPTIONS, async (cluster) => {
      const end = await beginTransaction(cluster, [...replicas]);
      await cluster.broker(2).kill();
      assert.is(await end(true), ErrorCode.NONE);
      assert.is(await end(true), ErrorCode.CONCURRENT_TRANSACTIONS);
      assert.is(await end(false), ErrorCode.CONCURRENT_TRANSACTIONS);
      assert.is(await end(false, 1), ErrorCode.CONCURRENT_TRANSACTIONS);
      assert.is(await end(true, 5), ErrorCode.CONCURRENT_TRANSACTIONS);
      await cluster.broker(2).restart();
      await cluster.waitForHealthy({ brokers: true, ...WAIT });
      assert.equal(await readValues(cluster), ['tea']);
    }));
}

test('an abort succeeds while the leader of its partition is paused', () =>
  withCluster('end-txn', OPTIONS, async (cluster) => {
    const end = await beginTransaction(cluster, [2]);
    await cluster.broker(2).pause();
    assert.is(await end(false), ErrorCode.NONE);
    await cluster.broker(2).resume();
    await cluster.topic('orders').send('coffee');
    assert.equal(await readValues(cluster), ['coffee']);
  }));

/** Broker 1 coordinates, and broker 2 leads. The transaction is committed, but the store has not completed it yet. */
function commitWithoutCompletion() {
  const network = new BrokerNetwork(2);
  network.metadata.accept('create_topic', { name: 'orders', partitions: 1, replicationFactor: 1, assignment: [[2]] });
  network.publish();
  network.settle();
  const named = { transactionalId: 'shop', transactionTimeoutMs: 600_000 };
  const write = (producer: { producerId: number; producerEpoch: number }): number | undefined => {
    const records = batchOf(['tea'], { ...producer, baseSequence: 0, isTransactional: true });
    const topicData = [{ name: 'orders', topicId: NO_UUID, partitionData: [{ index: 0, records }] }];
    const { responses } = network.ask(2, produce, { ...named, acks: -1, ...WAIT, topicData }, { version: 12 });
    return responses[0]?.partitionResponses[0]?.errorCode;
  };
  const first = network.ask(1, initProducerId, named);
  assert.is(write(first), ErrorCode.NONE);

  const { shell } = network.broker(1);
  const { callStore } = shell;
  const held: (() => void)[] = [];
  const holdCompletion: typeof callStore = (method, parameters, done) => {
    const call = (): void => callStore(method, parameters, done);
    if ((parameters[0] as { type?: string } | undefined)?.type === 'complete_transaction') held.push(call);
    else call();
  };
  Object.assign(shell, { callStore: holdCompletion });
  const {
    errorCode,
    producerId = -1,
    producerEpoch = -1,
  } = network.ask(1, endTxn, { ...named, ...first, committed: true });
  assert.equal([errorCode, held.length], [ErrorCode.NONE, 1]);
  return { network, writeNext: () => write({ producerId, producerEpoch }), release: () => held[0]?.() };
}

test('the next transaction begins at another broker before the last one is complete in the metadata', () => {
  assert.is(commitWithoutCompletion().writeNext(), ErrorCode.NONE);
});

test('a transaction is described as complete once EndTxn has responded', () => {
  const { network, release } = commitWithoutCompletion();
  const states: string[] = [];
  readTransactions(network.broker(1), (_, found) => states.push(...found.map(({ state }) => state)));
  network.settle();
  release();
  network.settle();
  assert.equal(states, ['CompleteCommit']);
});

/** A producer of the older protocol, with its first transaction open. */
function beginOldTransaction(committed: boolean) {
  const network = new BrokerNetwork(2);
  network.metadata.accept('create_topic', { name: 'orders', partitions: 1, replicationFactor: 1 });
  network.publish();
  network.settle();
  const transactionalId = 'shop';
  const identity = network.ask(1, initProducerId, { transactionalId, transactionTimeoutMs: 600_000 });
  const producer = { transactionalId, ...identity };
  const request = { ...producer, committed };
  const begin = () =>
    network.ask(2, addPartitionsToTxn, { ...producer, topics: [{ name: 'orders', partitions: [0] }] }, { version: 3 });
  const end = (id: number) => network.ask(id, endTxn, request, { version: 4 }).errorCode;
  /** Retries at broker 2 and begins the next transaction, which `late` must leave open. */
  const overtake = (late: (() => void)[]): void => {
    assert.is(end(2), ErrorCode.NONE);
    begin();
    assert.is(late.length, 1);
    late[0]?.();
    network.settle();
    const { number, state } = network.metadata.ask('get_transaction', { transactionalId }) as DescribedTransaction;
    assert.equal({ number, state }, { number: 2, state: 'Ongoing' });
  };
  begin();
  return { broker: network.broker(1), request, end, overtake };
}

for (const committed of [true, false]) {
  test(`an old ${committed ? 'commit' : 'abort'} that reaches the metadata late leaves the next transaction open`, () => {
    const { broker, end, overtake } = beginOldTransaction(committed);
    const { callStore } = broker.shell;
    const late: (() => void)[] = [];
    const delayProposals: typeof callStore = (method, parameters, done) => {
      if (method === 'propose') {
        late.push(() => callStore(method, parameters, () => undefined));
        done({ error: { code: 'OutcomeUnknown', message: 'The store has not responded.' } });
      } else callStore(method, parameters, done);
    };
    Object.assign(broker.shell, { callStore: delayProposals });
    assert.is(end(1), ErrorCode.COORDINATOR_NOT_AVAILABLE);
    overtake(late);
  });
}

test('an old commit whose client has left during the read of its number leaves the next transaction open', () => {
  const { broker, request, overtake } = beginOldTransaction(true);
  const { callStore } = broker.shell;
  const late: (() => void)[] = [];
  const delayOnce: typeof callStore = (method, parameters, done) => {
    late.push(() => callStore(method, parameters, done));
    Object.assign(broker.shell, { callStore });
  };
  Object.assign(broker.shell, { callStore: delayOnce });
  const connection = { isClosed: false };
  const header = { apiKey: endTxn.key, version: 4, correlationId: 0, clientId: null };
  dispatch(broker, { header, api: endTxn, message: request }, () => undefined, connection);
  connection.isClosed = true;
  overtake(late);
});

test.run();
