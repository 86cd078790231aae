/** Group calls of a client: what they wait for, and the error when it does not happen in time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { rejection, withBench, type Bench } from '../../consensus/client/client-suite.ts';
import type { FakeNode } from '../../consensus/client/fake-node.ts';

const test = suite('group calls');

const groupId = 'readers';
const joining = {
  groupId,
  memberId: '',
  sessionTimeoutMs: 30_000,
  rebalanceTimeoutMs: 60_000,
  protocolType: 'consumer',
  protocols: [{ name: 'text', metadata: 'mine' }],
};

/** Starts a leader that answers by itself. */
async function leaderOf(bench: Bench): Promise<FakeNode> {
  const node = bench.node(1);
  node.state = createReplicatedState(createMetadataMachine(), { voters: [], learners: [] });
  await node.lead(1);
  return node;
}

test(
  'a join and a sync are each a write, followed by a read of its result',
  withBench(async (bench) => {
    const node = await leaderOf(bench);
    const { groups } = bench.store();
    const joined = await groups.join(joining);
    const { memberId } = joined;
    const members = [{ memberId, metadata: 'mine' }];
    assert.equal(joined, { memberId, generation: 1, protocol: 'text', leader: memberId, members });
    const assignments = [{ memberId, assignment: 'all' }];
    assert.equal(await groups.sync({ groupId, memberId, generation: 1, assignments }), { assignment: 'all' });
    assert.equal(
      node.reads.map((request) => (request as { type: string }).type),
      ['await_join', 'await_sync'],
    );
    assert.is(node.writes.length, 2);
  }),
);

test(
  'a member that waits past its deadline gets RebalanceInProgress with its id',
  withBench(async (bench) => {
    await leaderOf(bench);
    const { groups } = bench.store();
    const { memberId: first } = await groups.join(joining);
    const error = await rejection(groups.join(joining, { timeoutMs: 300 }), 'RebalanceInProgress');
    assert.ok(error.retryable);
    const { memberId, cause } = error.details;
    assert.is(cause, 'Timeout');
    await groups.join({ ...joining, memberId: first });
    const again = await groups.join({ ...joining, memberId: String(memberId) });
    assert.equal([again.memberId, again.generation], [memberId, 2]);
    const request = { groupId, memberId: again.memberId, generation: 2 };
    const late = await rejection(groups.sync(request, { timeoutMs: 300 }), 'RebalanceInProgress');
    assert.equal(late.details, { memberId: again.memberId, cause: 'Timeout' });
  }),
);

test(
  'a wait that ends otherwise keeps its error code and names the member, and a refused write does not wait',
  withBench(async (bench) => {
    const node = await leaderOf(bench);
    const { groups } = bench.store();
    const controller = new AbortController();
    await groups.join(joining);
    const call = groups.join(joining, { signal: controller.signal });
    await node.receivesReads(2);
    controller.abort();
    assert.match(String((await rejection(call, 'Aborted')).details['memberId']), /^consumer-/);
    const refused = await rejection(groups.join({ ...joining, memberId: 'stranger' }), 'UnknownMember');
    assert.is(refused.details['memberId'], undefined);
    assert.is(node.reads.length, 2);
  }),
);

test(
  'malformed arguments are never sent',
  withBench(async (bench) => {
    const node = await leaderOf(bench);
    const { groups } = bench.store();
    const throwing = new Proxy({}, { get: () => assert.unreachable('its getters throw') });
    const bad = [undefined, null, 5, '', [], {}, { groupId: 5 }, { groupId: '' }, throwing] as never[];
    for (const each of bad) {
      const calls = [groups.join(each), groups.sync(each), groups.leave(each), groups.commitOffsets(each)];
      // As in Kafka, the group without a name can have offsets, and be deleted.
      if ((each as unknown) !== '') calls.push(groups.delete(each));
      for (const call of calls) await rejection(call, 'InvalidArgument');
    }
    await rejection(groups.join(joining, { timeoutMs: -1 }), 'InvalidArgument');
    await rejection(groups.join({ ...joining, sessionTimeoutMs: 2 ** 31 }), 'InvalidArgument');
    assert.is(node.writes.length, 0);
  }),
);

test(
  'after close, no call is sent',
  withBench(async (bench) => {
    await leaderOf(bench);
    const store = bench.store();
    await store.close();
    await rejection(store.groups.join(joining), 'Stopped');
    await rejection(store.groups.list(), 'Stopped');
  }),
);

test.run();
