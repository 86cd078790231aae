/** Large arguments, huge timeouts and a hung follower affect only their own calls. */
import { rejects } from 'node:assert/strict';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { codeOf, withCluster } from '../support/clusters.ts';
import failing from '../support/machines/failing-machine.ts';
import jobs from '../support/machines/jobs-machine.ts';

const test = suite('large calls');
const stateMachine = new URL('../support/machines/failing-machine.ts', import.meta.url);
const jobsMachine = new URL('../support/machines/jobs-machine.ts', import.meta.url);

test('waiting queries are limited in bytes, and so are those that a hung node keeps', () =>
  withCluster('bytes of queries', { nodes: 1, stateMachine: jobsMachine, reuseThreads: false }, async (cluster) => {
    const client = cluster.client(jobs, { timeoutMs: 60_000 });
    await rejects(client.echo('x'.repeat(2 ** 21)), { code: 'TooLarge' });
    await client.echo(1);
    await cluster.node(1).pause();
    const large = 'x'.repeat(1_000_000);
    const codes = Array.from({ length: 70 }, () => codeOf(client.echo(large)));
    assert.is(await codes.at(-1), 'Overloaded');
    await cluster.node(1).resume();
    assert.is((await Promise.all(codes)).filter((code) => code === '').length, 67);
    assert.is(await codeOf(client.echo(large)), '');
  }));

test('queries whose callers have gone count only against their own replica', () =>
  withCluster('hung follower', { stateMachine, maxPendingCalls: 2, electionTimeoutMs: 2_000 }, async (cluster) => {
    await cluster.transferLeadership(1);
    const options = { node: 3, consistency: 'local' } as const;
    await cluster.client(failing, options).count();
    await cluster.node(3).pause();
    const nearby = cluster.client(failing, { ...options, timeoutMs: 50 });
    await Promise.allSettled([nearby.count(), nearby.count()]);
    await rejects(nearby.count(), { code: 'Overloaded' });
    assert.is(await cluster.client(failing).count(), 0);
    await cluster.node(3).resume();
  }));

test('a timeout above the longest timer works', async () => {
  const timeoutMs = Number.MAX_SAFE_INTEGER;
  const warnings: string[] = [];
  const collect = ({ name }: Error): number => warnings.push(name);
  process.on('warning', collect);
  const options = { nodes: 1, brokers: 1, proposalTimeoutMs: timeoutMs, startTimeoutMs: timeoutMs };
  await withCluster('huge timeouts', options, async (cluster) => {
    const node = await cluster.addNode({ timeoutMs });
    await node.entries({ timeoutMs });
    await cluster.transferLeadership(node.id, { timeoutMs });
    await cluster.waitForHealthy({ timeoutMs });
    await cluster.removeNode(node.id, { timeoutMs });
    await cluster.topic('orders').send([{ value: 'tea' }], { timeoutMs });
    await cluster.topic('orders').messages({ atLeast: 1, timeoutMs });
    await cluster.clear({ idleTimeoutMs: timeoutMs });
    await cluster.reset({ rejoinTimeoutMs: timeoutMs });
  }).finally(() => process.off('warning', collect));
  assert.not.ok(warnings.includes('TimeoutOverflowWarning'));
});

test.run();
