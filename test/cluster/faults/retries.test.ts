/**
 * The errors of a retry under a request id are true, and let a loop end.
 * @long Each test starts a cluster.
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster, ClusterError } from '../../../src/index.ts';
import { codeOf, withCluster } from '../../support/clusters.ts';
import bank from '../../support/machines/bank-machine.ts';

const test = suite('retries');

const STORE = { nodes: 1, proposalTimeoutMs: 60_000 };
const BANK = { ...STORE, stateMachine: new URL('../../support/machines/bank-machine.ts', import.meta.url) };
const TOPIC = { partitions: 1, replicationFactor: 1 };
const deposit = (cluster: Cluster, options = {}) =>
  cluster.client(bank, { requestId: 'a', ...options }).deposit('a', 5);
const errorOf = (call: Promise<unknown>): Promise<ClusterError> =>
  call.then(
    () => Promise.reject(new Error('The call has succeeded.')),
    (error: unknown) => error as ClusterError,
  );

test('a refusal that is stored under a request id is not retryable, and advises a new id', () =>
  withCluster('stored', STORE, async (cluster) => {
    const store = cluster.store();
    assert.is((await errorOf(store.createTopic('a', TOPIC))).retryable, true);
    const [result] = await store.createTopics([{ name: 'a', ...TOPIC }], { requestId: 'many' });
    const errors = [await errorOf(store.createTopic('a', TOPIC, { requestId: 'one' }))];
    if (result !== undefined && 'error' in result) errors.push(result.error);
    assert.equal(
      errors.map(({ code, retryable, message }) => [code, retryable, message.includes('new id')]),
      Array(2).fill(['NotEnoughBrokers', false, true]),
    );
    await cluster.disturbCalls({ error: 'Timeout' });
    assert.is((await errorOf(store.createTopic('a', TOPIC, { requestId: 'unsent' }))).retryable, true);
  }));

test('a failed retry of an unknown write is unknown too, until it is answered', () =>
  withCluster('unknown', { ...BANK, nodes: 3 }, async (cluster) => {
    const { id } = await cluster.waitForLeader();
    const follower = cluster.nodeIds.find((other) => other !== id);
    for (const afterEffect of [true, 'late'] as const) {
      const requestId = String(afterEffect);
      await cluster.disturbCalls({ afterEffect });
      await cluster.disturbCalls({ error: 'Overloaded' });
      const errors = [await errorOf(deposit(cluster, { requestId })), await errorOf(deposit(cluster, { requestId }))];
      await cluster.client(bank).note('after the late write');
      errors.push(await errorOf(deposit(cluster, { requestId, node: follower })));
      assert.equal(
        errors.map(({ code, details }) => [code, details['requestId'], details['cause']]),
        ['Timeout', 'Overloaded', 'NotLeader'].map((cause) => ['OutcomeUnknown', requestId, cause]),
      );
      await deposit(cluster, { requestId });
      assert.is(await codeOf(deposit(cluster, { requestId, node: follower })), 'NotLeader');
    }
  }));

test('that holds for a real timeout and after a restart, and not for another cluster; a stop ends the loop', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'conclave-retries-'));
  const dataDir = temporary.path;
  await withCluster('first', { ...BANK, dataDir }, async (cluster) => {
    await cluster.client(bank).notes();
    await cluster.node(1).pause();
    assert.is(await codeOf(deposit(cluster, { timeoutMs: 200 })), 'OutcomeUnknown');
    await cluster.node(1).resume();
    await cluster.stop();
    const { code, message, details } = await errorOf(deposit(cluster));
    assert.equal([code, details['requestId']], ['Stopped', 'a']);
    assert.match(message, 'An earlier attempt');
  });
  for (const [options, expected] of [
    [{ ...BANK, dataDir }, 'OutcomeUnknown'],
    [BANK, 'Timeout'],
  ] as const)
    await withCluster('second', options, async (cluster) => {
      await cluster.node(1).pause();
      assert.is(await codeOf(deposit(cluster, { timeoutMs: 50 })), expected);
      await cluster.node(1).resume();
    });
});

test.run();
