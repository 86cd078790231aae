/** What kafkajs leaves behind now and then, request by request in the simulator. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientUses } from '../../src/cluster/kafka/hosts/client-uses.ts';
import { Consumers } from '../../src/cluster/kafka/waits/consumers.ts';
import { drawPlan } from './plan.ts';
import { onSimulatedStage } from './simulated/stage.ts';
import { BEAT_MS, type Stage } from './stage.ts';
import { ClassicMember } from './wire/members.ts';
import { Peer } from './wire/peer.ts';
import { commitAsStranger } from './wire/readers.ts';

const test = suite('what a client leaves behind');

/** Shorter than the silence after which any member is removed. */
const REJOIN = { rejoinTimeoutMs: 5_000 };

/** Lets this member of the group `copier` speak, or a new one. All have the same connection. */
type Join = (member?: ClassicMember) => Promise<unknown>;

function withClient(name: string, body: (stage: Stage, join: Join, first: ClassicMember) => Promise<void>) {
  test(name, () =>
    onSimulatedStage({ ...drawPlan(1), brokers: 3, replicas: 1 }, async (stage) => {
      const peer = new Peer(stage.network, 'service');
      const create = () => new ClassicMember(peer, 'copier', 'missing');
      const join: Join = (member = create()) =>
        peer.withCoordinator('copier', 0, (broker) => member.beat(broker, null));
      const first = create();
      await peer.retrying(() => join(first));
      await body(stage, join, first).finally(() => peer.close());
    }),
  );
}

async function groupsOf({ cluster }: Stage) {
  return (await cluster.consumerGroups()).map(({ groupId, members }) => `${groupId} ${members}`);
}

withClient('a reset removes a member whose connection has joined again as another', async (stage, join) => {
  const resetting = stage.cluster.reset(REJOIN);
  await stage.network.sleep(4 * BEAT_MS);
  assert.equal(await groupsOf(stage), []);
  let hasJoined = false;
  const joining = Promise.allSettled([join(), join(), join()]).then(async () => {
    // Those that were refused try again after a pause.
    await stage.network.sleep(2 * BEAT_MS);
    await join();
    hasJoined = true;
  });
  await resetting;
  assert.equal([await groupsOf(stage), hasJoined], [['copier 1'], true]);
  await joining;
});

withClient('a reset ends at once if the client knew that its member was removed', async (stage, join, first) => {
  const resetting = stage.cluster.reset(REJOIN);
  await stage.network.sleep(4 * BEAT_MS);
  await join(first).catch(() => join());
  const joinedAt = stage.network.unixMs();
  await resetting;
  assert.ok(stage.network.unixMs() - joinedAt < BEAT_MS);
});

test('a group is unsettled if a look has the news of an abandoned member, and not yet that of the next', () => {
  const members = [{ memberId: 'old', client: { id: 'service', host: '/127.0.0.1' } }];
  const consumers = new Consumers({
    unixMs: 1,
    groups: [{ groupId: 'copier', state: 'Stable', members } as never],
    activity: { connections: [], completeSince: 0, lateStarts: [], fetchedAt: [], written: [] },
    disconnected: [{ groupId: 'copier', memberId: 'old', clientId: 'service', state: 'abandoned', at: 0 }],
    hasClient: () => true,
  });
  assert.equal([...consumers.findUnsettled().keys()], ['copier']);
});

const CLOSED = { groupId: 'copier', memberId: 'one', clientId: 'service', state: 'disconnected', at: 10 } as const;

test('a member that has closed the connection to its coordinator is gone, unless it goes on fetching', () => {
  const countGone = (fetchedAt: number, ...memberIds: string[]) => {
    const members = memberIds.map((memberId) => ({ memberId, client: { id: 'service', host: '/127.0.0.1' } }));
    const group = { groupId: 'copier', state: 'Stable', members } as never;
    const activity = { connections: [], fetchedAt: [['service', fetchedAt]] } as never;
    const facts = { unixMs: 30, groups: [group], activity, disconnected: [CLOSED], hasClient: () => true };
    return new Consumers(facts).goneFrom(group).length;
  };
  assert.equal([countGone(5, 'one'), countGone(20, 'one'), countGone(20, 'one', 'namesake')], [1, 0, 1]);
});

test('a closed connection is forgotten once its member has come back', () => {
  const uses = new ClientUses();
  uses.update({ kind: 'disconnection', membership: CLOSED });
  const countAfter = (...memberships: object[]) =>
    uses.disconnectedMembers({ connections: [{ memberships }] } as never).length;
  const accepted = { ...CLOSED, state: 'accepted' };
  assert.equal([countAfter({ ...accepted, at: 5 }), countAfter({ ...accepted, at: 20 }), countAfter()], [1, 0, 0]);
});

withClient('a connection that is silent since a reset keeps no group', async (stage) => {
  await stage.cluster.reset(REJOIN);
  await stage.cluster.store().createTopic('input', { partitions: 1, replicationFactor: 1 });
  await commitAsStranger(stage.network, 'copier');
  assert.equal(await groupsOf(stage), ['copier 0']);
  await stage.cluster.clear({ idleTimeoutMs: 1_000 });
  assert.equal(await groupsOf(stage), []);
});

withClient('a connection that has used its group since a reset keeps it', async (stage, join) => {
  await stage.cluster.reset(REJOIN);
  await join();
  await stage.cluster.evictMember('copier');
  await stage.cluster.clear({ idleTimeoutMs: 1_000 });
  assert.equal(await groupsOf(stage), ['copier 0']);
});

test.run();
