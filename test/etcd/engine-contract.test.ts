/**
 * What the library, the probes and the command report in each condition, on both engines. The rows are those of
 * `docs/reference/status.md`.
 * @long A replica counts as blocked only after five seconds.
 */
import { randomUUID } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import {
  connectStateMachine,
  connectStore,
  startCluster,
  type Cluster,
  type ConnectedStateMachine,
  type ConnectedStore,
  type ConnectOptions,
  type EngineHandle,
} from '../../src/index.ts';
import { runCommand } from '../support/cli/command.ts';
import { withUp, type RunningUp } from '../support/cli/up.ts';
import { eventually, withDeadline } from '../support/deadline.ts';
import { etcdProgram, startEtcdCluster, type EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import failing from '../support/machines/failing-machine.ts';
import { ask } from '../support/service/service.ts';

const test = suite('the contract of both engines');
const withEtcd = onEtcd(test, 'the contract on etcd', { size: 1 });
const stateMachine = new URL('../support/machines/failing-machine.ts', import.meta.url);
const PATIENCE_MS = 40_000;

type CallName = 'add' | 'blockCommand' | 'blockQuery' | 'diverge' | 'crashCommand';
type Cause = CallName | 'loseQuorum' | 'stop';
/** A reason of the status, or how the handle ends. */
type Outcome = { reason: string | null; readyz: number } | 'fails' | 'stops';

const ready = (reason: string | null): Outcome => ({ reason, readyz: 200 });
const unready = (reason: string): Outcome => ({ reason, readyz: 503 });

const ROWS: readonly [condition: string, cause: Cause, onNodes: Outcome, onEtcd: Outcome][] = [
  ['healthy', 'add', ready(null), ready(null)],
  ['blocked in a command', 'blockCommand', unready('blockedNodes'), unready('blocked')],
  ['blocked in a query', 'blockQuery', unready('blockedNodes'), unready('blocked')],
  ['diverged', 'diverge', unready('divergedNodes'), unready('diverged')],
  ['crashed', 'crashCommand', unready('stoppedNodes'), 'fails'],
  ['without a quorum', 'loseQuorum', unready('noLeader'), unready('noEngine')],
  ['stopped', 'stop', 'stops', 'stops'],
];

function newPlace({ endpoints }: EtcdCluster): ConnectOptions & { prefix: string } {
  return { engine: 'etcd', endpoints, prefix: `/${randomUUID()}` };
}

function hasReason({ reasons }: Record<string, unknown>, expected: string | null): boolean {
  const found = (reasons as { reason: string }[]).map(({ reason }) => reason);
  return expected === null ? found.length === 0 : found.includes(expected);
}

async function readEvents(handle: EngineHandle, reason?: string | null): Promise<'found' | 'ended'> {
  for await (const event of handle.events())
    if (reason !== undefined && event.kind === 'health' && hasReason(event, reason)) return 'found';
  return 'ended';
}

async function checkLibrary(handle: EngineHandle, outcome: Outcome, isEtcd: boolean): Promise<void> {
  if (typeof outcome === 'string') {
    const error = await withDeadline('ended', PATIENCE_MS, must(handle.ended, 'ended'));
    assert.is(error === null, outcome === 'stops');
    const healthy = await handle.status().then(
      (status) => status.healthy,
      () => 'rejects',
    );
    assert.is(healthy, isEtcd ? 'rejects' : false);
    assert.is(await withDeadline('the events', PATIENCE_MS, readEvents(handle)), 'ended');
    return;
  }
  const isReported = async (): Promise<boolean> => {
    const { healthy, reasons } = await handle.status();
    return healthy === (outcome.reason === null) && hasReason({ reasons }, outcome.reason);
  };
  await eventually(isReported, 'the status', PATIENCE_MS);
  assert.is(await withDeadline('the event', PATIENCE_MS, readEvents(handle, outcome.reason)), 'found');
  assert.ok((await handle.metrics()).nodes.length > 0);
  assert.is(await Promise.race([handle.ended, Promise.resolve('pending')]), 'pending');
}

async function checkCommand(up: RunningUp, outcome: Outcome): Promise<void> {
  if (typeof outcome === 'string') {
    assert.is((await up.ended).exitCode, outcome === 'stops' ? 143 : 1);
    return;
  }
  const { reason, readyz } = outcome;
  const isReported = async (): Promise<boolean> => {
    const [health, probe] = await Promise.all([ask(up, 'GET /v1/health'), ask(up, 'GET /readyz')]);
    assert.is(health.status, 200, health.text);
    return hasReason(health.body as Record<string, unknown>, reason) && probe.status === readyz;
  };
  await eventually(isReported, 'the probes', PATIENCE_MS);
  assert.is((await ask(up, 'GET /livez')).status, 200);
  assert.is((await runCommand(['health', '--url', up.url])).exitCode, reason === null ? 0 : 10);
  if (reason === 'diverged' || reason === 'divergedNodes') {
    await up.waitForOutput('its advice', (_, stderr) => {
      assert.not.match(stderr, /compareResults|takeSnapshot/);
      return stderr.includes('"Diverged replicas"');
    });
  }
  if (reason !== null) await up.waitForOutput('its health', (_, stderr) => /health +(not |un)healthy/.test(stderr));
}

/** The calls that block or crash get no result. */
async function provoke(
  cause: CallName | 'stop',
  handle: Cluster | ConnectedStateMachine,
  up: RunningUp,
): Promise<void> {
  if (cause === 'stop') {
    up.child.kill('SIGTERM');
    await handle[Symbol.asyncDispose]();
    return;
  }
  const headers = { 'Conclave-Timeout-Ms': PATIENCE_MS };
  void Promise.allSettled([
    handle.client(failing, { timeoutMs: PATIENCE_MS })[cause](),
    ask(up, `POST /v1/calls/${cause}`, { headers }),
  ]);
}

async function checkOnNodes(cause: Cause, outcome: Outcome): Promise<void> {
  const cluster = await startCluster({ stateMachine });
  await withUp(['--state-machine', fileURLToPath(stateMachine)], async (up) => {
    if (cause !== 'loseQuorum') await provoke(cause, cluster, up);
    else await Promise.all([1, 2].flatMap((id) => [cluster.node(id).kill(), ask(up, `POST /v1/nodes/${id}/kill`)]));
    await checkCommand(up, outcome);
    await checkLibrary(cluster, outcome, false);
  }).finally(() => cluster.stop());
}

async function checkOnEtcd(etcd: EtcdCluster, cause: Cause, outcome: Outcome): Promise<void> {
  const place = newPlace(etcd);
  const flags = ['--engine=etcd', '--endpoints', etcd.endpoints.join(), '--prefix', place.prefix];
  const replica = await connectStateMachine({ ...place, stateMachine });
  await withUp([...flags, '--state-machine', fileURLToPath(stateMachine)], async (up) => {
    if (cause === 'loseQuorum') await etcd.members[1]?.kill();
    else if (cause === 'diverge') {
      // Only the processes that have not acknowledged a result can differ from it.
      const other = await connectStateMachine({ ...place, stateMachine });
      await other
        .client(failing, { timeoutMs: PATIENCE_MS })
        .diverge()
        .finally(() => other.close());
    } else await provoke(cause, replica, up);
    await checkCommand(up, outcome);
    await checkLibrary(replica, outcome, true);
  }).finally(() => replica.close());
}

for (const [condition, cause, ofNodes, ofEtcd] of ROWS) {
  test(`${condition}, on Raft nodes`, () => checkOnNodes(cause, ofNodes));
  withEtcd(`${condition}, on etcd`, async (shared) => {
    const own =
      cause === 'loseQuorum' ? await startEtcdCluster(must(etcdProgram(condition), 'etcd'), { size: 2 }) : null;
    await checkOnEtcd(own ?? shared, cause, ofEtcd).finally(() => own?.[Symbol.asyncDispose]());
  });
}

withEtcd('all three handles end their events at a stop', async (etcd) => {
  const cluster = await startCluster({ nodes: 1 });
  const store = await connectStore(newPlace(etcd));
  const replica = await connectStateMachine({ ...newPlace(etcd), stateMachine });
  const handles: [Cluster, ConnectedStore, ConnectedStateMachine] = [cluster, store, replica];
  await Promise.all(
    handles.map(async (handle) => {
      const reading = readEvents(handle);
      await checkLibrary(handle, ready(null), handle !== cluster).finally(() => handle[Symbol.asyncDispose]());
      await checkLibrary(handle, 'stops', handle !== cluster);
      await withDeadline('the open events', PATIENCE_MS, reading);
    }),
  );
});

test.run();
