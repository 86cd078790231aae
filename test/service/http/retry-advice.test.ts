/**
 * After a real timeout, the next step that an error names has one effect.
 * @long Each test starts a cluster.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { serve } from '../../../src/service/serve.ts';
import { withCluster } from '../../support/clusters.ts';
import bank from '../../support/machines/bank-machine.ts';
import { assertShort } from '../../support/short-errors.ts';

const test = suite('service: the advice after a timeout');
const PATIENT = { nodes: 3, electionTimeoutMs: 5_000, proposalTimeoutMs: 20_000 };
const stateMachine = new URL('../../support/machines/bank-machine.ts', import.meta.url);

interface Body {
  readonly result: unknown;
  readonly error: { code: string; message: string; details: { requestId: string } };
}

async function post(url: string, body: object, headers: Record<string, string> = {}): Promise<Body> {
  const request = { body: JSON.stringify(body), headers: { 'Content-Type': 'application/json', ...headers } };
  return (await (await fetch(url, { method: 'POST', ...request })).json()) as Body;
}

/** The leader has the write, and commits it only after the caller has got its error. */
async function timeOut(cluster: Cluster, url: string, body: object): Promise<Body['error']> {
  const leader = await cluster.waitForLeader();
  const followers = cluster.nodeIds.filter((id) => id !== leader.id).map((id) => cluster.node(id));
  await Promise.all(followers.map((node) => node.pause()));
  const { error } = await post(url, body, { 'Conclave-Timeout-Ms': '1000' });
  await Promise.all(followers.map((node) => node.resume()));
  assert.is(error.code, 'OutcomeUnknown');
  return error;
}

test('the request id of an error has one effect, in the header and in the body', () =>
  withCluster('advised id', { ...PATIENT, stateMachine }, async (cluster) => {
    await using service = await serve(cluster);
    const url = `${service.url}/v1/calls/deposit`;
    await post(url, { args: ['other', 1] });
    const args = ['ann', 5];
    const { requestId } = (await timeOut(cluster, url, { args })).details;
    assert.equal(await post(url, { args }, { 'Idempotency-Key': requestId }), { result: 5 });
    assert.is(await cluster.client(bank).balance('ann'), 5);

    const second = await timeOut(cluster, url, { args });
    assert.match(second.message, 'details.requestId');
    assert.equal(await post(url, { args, requestId: second.details.requestId }), { result: 10 });
    assert.is(await cluster.client(bank).balance('ann'), 10);
  }));

test('a route of the store advises to read the record, and the library can repeat its write', () =>
  withCluster('store advice', PATIENT, async (cluster) => {
    await using service = await serve(cluster);
    await post(`${service.url}/v1/brokers`, { id: 1, addr: 'one:9092' });
    const topic = { name: 'orders', partitions: 1, replicationFactor: 1 };
    const { message, details } = await timeOut(cluster, `${service.url}/v1/topics`, topic);
    assert.match(message, 'read the record');
    assert.not.match(message, /request ?id/i);
    assertShort(message);
    const { name, ...options } = topic;
    await cluster.store().createTopic(name, options, { requestId: details.requestId });
  }));

test.run();
