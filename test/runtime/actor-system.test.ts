/**
 * Actors as threads: calls that always end, typed events when an actor ends, pauses, and threads that are used again.
 */
import { once } from 'node:events';
import { Session } from 'node:inspector/promises';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterError } from '../../src/base/errors/errors.ts';
import { createActorSystem, linkLifetimes, type Actor, type ActorSystem } from '../../src/runtime/actor-system.ts';
import { eventually, withDeadline } from '../support/deadline.ts';
import { countOpenHandles, countWorkerThreads } from '../support/runtime/threads.ts';
import type { ClusterActors } from '../../src/cluster/hosts/cluster-actors.ts';

const TIMEOUT_MS = 60_000;

function spawnStore(
  system: ActorSystem<ClusterActors>,
  stateMachine: string | null = null,
  kind = 'metadata-store' as const,
  host: MessagePort = new MessageChannel().port2,
): Actor<ClusterActors['metadata-store']> {
  const node = new MessageChannel();
  return system.spawn(kind, {
    name: 'node 1',
    callTimeoutMs: TIMEOUT_MS,
    config: {
      stateMachine,
      files: null,
      bootstrap: { voters: [], learners: [] },
      snapshotEntries: 10,
      nodes: 1,
      proposalTimeoutMs: 5_000,
      brokerSessionTimeoutMs: 9_000,
    },
    ports: { host, node: node.port2 },
    runsUserModule: stateMachine !== null,
  });
}

async function rejection(promise: Promise<unknown>): Promise<ClusterError> {
  const error: unknown = await promise.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  assert.instance(error, ClusterError);
  return error as ClusterError;
}

const test = suite('actor system');

test('reports when a thread runs, answers a call, and ends every thread on close', async () => {
  const system = createActorSystem<ClusterActors>(null);
  let online = 0;
  system.onThreadOnline = () => (online += 1);
  const actor = spawnStore(system);
  const answer = await actor.dump(false);
  assert.is(online, 1);
  assert.is(answer.appliedIndex, 0);
  await system.close();
  assert.is((await withDeadline('end', TIMEOUT_MS, actor.ended)).kind, 'killed');
  await eventually(() => countWorkerThreads() === 0, 'no thread left');
});

test('a call to a killed actor rejects with Stopped, even one in flight', async () => {
  const system = createActorSystem<ClusterActors>(null);
  const actor = spawnStore(system);
  const inFlight = rejection(actor.dump(false));
  await actor.kill();
  assert.is((await inFlight).code, 'Stopped');
  assert.is((await inFlight).message, 'Node 1 ended (killed) before it responded to "dump".');
  assert.is((await rejection(actor.dump(false))).code, 'Stopped');
  assert.is((await actor.ended).kind, 'killed');
  await system.close();
});

test('a call to a paused actor rejects with Timeout, and is answered after resume', async () => {
  const system = createActorSystem<ClusterActors>(null);
  const actor = spawnStore(system);
  await actor.pause(TIMEOUT_MS);
  assert.is((await rejection(actor.within(50).dump(false))).code, 'Timeout');
  const late = actor.dump(false);
  actor.resume();
  assert.is((await late).appliedIndex, 0);
  await system.close();
});

test('a debugger sees the name of each thread', async () => {
  const system = createActorSystem<ClusterActors>(null);
  await spawnStore(system).appliedIndex();
  const session = new Session();
  const titles: string[] = [];
  session.connect();
  session.on('NodeWorker.attachedToWorker', ({ params }) => titles.push(params.workerInfo.title));
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  session.disconnect();
  await system.close();
  assert.match(titles.join(), 'metadata-store (node 1)');
});

test('a paused actor can be killed', async () => {
  const system = createActorSystem<ClusterActors>(null);
  const actor = spawnStore(system);
  await actor.pause(TIMEOUT_MS);
  await withDeadline('kill of a paused actor', TIMEOUT_MS, actor.kill());
  assert.is((await actor.ended).kind, 'killed');
  await system.close();
});

test('an actor that throws while it starts ends as crashed, with the reason', async () => {
  const system = createActorSystem<ClusterActors>(null);
  const actor = spawnStore(system, 'file:///no/such/module.js');
  const end = await withDeadline('end', TIMEOUT_MS, actor.ended);
  assert.is(end.kind, 'crashed');
  assert.match(end.kind === 'crashed' ? end.message : '', 'no/such/module');
  await system.close();
});

test('an actor whose file cannot be loaded ends as crashed, and does not delay the close', async () => {
  const system = createActorSystem<ClusterActors>(null);
  const actor = spawnStore(system, null, 'no-such-actor' as never);
  assert.is((await withDeadline('end', TIMEOUT_MS, actor.ended)).kind, 'crashed');
  await withDeadline('close', TIMEOUT_MS, system.close());
});

test('an actor whose partner ended before it started still reports its own reason', async () => {
  const system = createActorSystem<ClusterActors>(null);
  const closed = new MessageChannel();
  closed.port1.close();
  await withDeadline('close of the other end', TIMEOUT_MS, once(closed.port2, 'close'));
  const late = spawnStore(system, null, 'metadata-store', closed.port2);
  const reason = await withDeadline(
    'end',
    TIMEOUT_MS,
    linkLifetimes([late, spawnStore(system, 'file:///no/such/module.js')]),
  );
  assert.match(reason.kind === 'crashed' ? reason.message : '', 'no/such/module');
  assert.is((await late.ended).kind, 'killed');
  assert.match(String(system.crash()), 'no/such/module');
  await system.close();
});

test('a stopped actor leaves nothing open', async () => {
  const system = createActorSystem<ClusterActors>(null);
  // Threads of earlier tests may still be closing their handles, so there can be fewer at the end.
  const handles = countOpenHandles() ?? 0;
  const actor = spawnStore(system);
  await actor.dump(false);
  await actor.stop(TIMEOUT_MS);
  assert.is((await actor.ended).kind, 'stopped');
  assert.is(countWorkerThreads(), 0);
  const left = countOpenHandles() ?? 0;
  assert.ok(left <= handles, `${left} handles, and ${handles} before`);
  await system.close();
});

test.run();
