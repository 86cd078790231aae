/** What a test has set off, and what happens only while the next clear runs. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { BACK_OFF_MS, SILENCE_MS } from '../../src/kafka/broker/wait-durations.ts';
import { leaveGroup } from '../support/kafka/kafka-client.ts';
import { drawPlan } from './plan.ts';
import { RealStages } from './real/stage.ts';
import { Seen } from './service.ts';
import { onSimulatedStage } from './simulated/stage.ts';
import { BEAT_MS, type Stage } from './stage.ts';
import { ClassicMember } from './wire/members.ts';
import { Peer } from './wire/peer.ts';

const test = suite('late effects of a test');
const real = new RealStages();
test.after(() => real.stop());

const ONE_BROKER = { ...drawPlan(1), brokers: 1, replicas: 1 };
const COPIER = {
  name: 'copier',
  clientId: 'copier',
  topic: 'input',
  protocol: 'classic',
  startsAt: 'earliest',
} as const;

/** A member of the group `copier`, whose other connection the broker has just closed. */
async function joinAndCut({ cluster, network }: Stage) {
  const peer = new Peer(network, 'service');
  const member = new ClassicMember(peer, 'copier', 'missing');
  const beat = () => peer.withCoordinator('copier', 0, (broker) => member.beat(broker, null));
  await peer.retrying(beat);
  await cluster.disturbRequests({ api: 'Metadata', disconnect: true, count: 1 });
  await peer.findTopic('missing', false).catch(() => null);
  return { peer, member, beat };
}

for (const isEvicted of [false, true]) {
  test(`a clear waits for ${isEvicted ? 'an evicted' : 'a'} member that bootstraps again, as librdkafka does`, () =>
    onSimulatedStage(ONE_BROKER, async (stage) => {
      const { cluster, network } = stage;
      const { peer, member, beat } = await joinAndCut(stage);
      peer.closeConnections();
      if (isEvicted) await cluster.evictMember('copier');
      await network.sleep(BEAT_MS);
      const startedAt = network.unixMs();
      const returning = network.sleep(3_000).then(beat).catch(beat);
      await cluster.clear({ idleTimeoutMs: 0 });
      const members = (await cluster.consumerGroups()).map((group) => group.members);
      await returning;
      assert.equal([members, member.joins], [[1], isEvicted ? 2 : 1]);
      assert.ok(network.unixMs() - startedAt < 4_000);
    }));
}

for (const [when, delayMs, limitMs] of [
  ['right after a cut is removed once it stays silent', 0, SILENCE_MS + BEAT_MS],
  ['long after a cut is removed at once', 2 * BACK_OFF_MS, BEAT_MS],
] as const) {
  test(`a member that ends ${when}`, () =>
    onSimulatedStage(ONE_BROKER, async (stage) => {
      const { cluster, network } = stage;
      const { peer } = await joinAndCut(stage);
      await network.sleep(delayMs);
      peer.close();
      await network.sleep(BEAT_MS);
      const startedAt = network.unixMs();
      await cluster.clear({ idleTimeoutMs: 0 });
      assert.ok(network.unixMs() - startedAt < limitMs);
      assert.equal(await cluster.consumerGroups(), []);
    }));
}

test('nothing waits for a member that has bootstrapped again and then left its group', () =>
  onSimulatedStage(ONE_BROKER, async (stage) => {
    const { cluster, network } = stage;
    const { peer, member, beat } = await joinAndCut(stage);
    peer.closeConnections();
    await network.sleep(BEAT_MS);
    await beat();
    await peer.withCoordinator('copier', 0, (broker) =>
      peer.ask(broker, leaveGroup, 1, { groupId: 'copier', memberId: member.memberId, members: [] }),
    );
    peer.close();
    const startedAt = network.unixMs();
    await cluster.waitForIdle({ timeoutMs: 2 * SILENCE_MS });
    await cluster.clear({ idleTimeoutMs: 0 });
    assert.ok(network.unixMs() - startedAt < 1_000);
  }));

async function endAfterCut(stage: Stage) {
  const { peer } = await joinAndCut(stage);
  peer.close();
  await stage.network.sleep(BEAT_MS);
}

test('a clear with a short timeout still removes a member that has ended right after a cut', () =>
  real.onStage(ONE_BROKER, async (stage) => {
    await endAfterCut(stage);
    const options = { idleTimeoutMs: 0, timeoutMs: 4_000 };
    await stage.cluster.clear(options);
    assert.equal(await stage.cluster.consumerGroups(), []);
  }));

test('after a reset, nothing waits for a member that has ended right after a cut', () =>
  real.onStage(ONE_BROKER, async (stage) => {
    await endAfterCut(stage);
    await stage.cluster.reset({ rejoinTimeoutMs: 0 });
    await stage.cluster.waitForIdle({ timeoutMs: 3_000 });
    assert.equal(await stage.cluster.consumerGroups(), []);
  }));

test('after a clear, a member that has ended right after a cut no longer counts as a client', () =>
  onSimulatedStage(ONE_BROKER, async (stage) => {
    const { cluster, network } = stage;
    await createInput(stage);
    await endAfterCut(stage);
    await cluster.clear({ idleTimeoutMs: 0 });
    const producer = await stage.producer({ name: 'transactional', clientId: 'gone', transactionalId: 'gone' });
    await producer.send('input', 0, ['abandoned']);
    await producer.close();
    await network.sleep(BEAT_MS);
    assert.equal(await cluster.clear({ idleTimeoutMs: 1_000 }), { busy: [] });
  }));

/** Runs `work` before each such operation of a clear, as if the machine were busy. */
function delayOperation({ cluster }: Stage, type: string, work: () => Promise<unknown>) {
  const store = cluster.store();
  const propose = store.propose.bind(store);
  store.propose = async (operation) => {
    if (operation.type === type) await work();
    return propose(operation);
  };
}

async function createInput({ cluster, network }: Stage) {
  await cluster.store().createTopic('input', { partitions: 1, replicationFactor: network.brokerIds.length });
  await cluster.setBaseline();
}

/** A member of the group `copier`, which never commits. The returned function sends a heartbeat, or joins again. */
async function subscribe({ network }: Stage) {
  const peer = new Peer(network, 'service');
  const member = new ClassicMember(peer, 'copier', 'input');
  const topic = await peer.retrying(() => peer.findTopic('input', false));
  const beat = () => peer.retrying(() => peer.withCoordinator('copier', 0, (broker) => member.beat(broker, topic)));
  await beat();
  return beat;
}

test('a clear waits for the work of a member that was cut off, and has rejoined between two of its steps', () =>
  onSimulatedStage(ONE_BROKER, async (stage) => {
    const { cluster } = stage;
    await createInput(stage);
    const beat = await subscribe(stage);
    await cluster.broker(1).kill();
    await cluster.broker(1).restart();
    await cluster.topic('input').send([{ value: 'unread', timestamp: stage.network.unixMs() }]);
    await cluster.evictMember('copier');
    delayOperation(stage, 'clear_metadata', () => beat().catch(beat));
    const { busy } = await cluster.clear({ idleTimeoutMs: 1_000, waitForCommits: ['*'] });
    assert.match(busy.join(), 'group copier has a lag of 1');
  }));

test('a new leader that aborts an abandoned transaction during a clear leaves no lag', () =>
  onSimulatedStage({ ...ONE_BROKER, brokers: 2, replicas: 2 }, async (stage) => {
    const { cluster, network } = stage;
    await createInput(stage);
    const reader = await stage.reader(COPIER, new Seen());
    await cluster.waitForConsumers('copier');
    const producer = await stage.producer({ name: 'transactional', clientId: 'gone', transactionalId: 'gone' });
    await producer.send('input', 0, ['abandoned']);
    await producer.close();
    await cluster.moveLeader({ topic: 'input', partition: 0 });
    await network.sleep(BEAT_MS);
    delayOperation(stage, 'advance_offsets', async () => {
      // Unlike librdkafka, this reader would commit past the marker.
      await cluster.disturbRequests({ api: 'OffsetCommit', error: 'NOT_COORDINATOR', count: 100 });
      await network.sleep(1_000);
    });
    await cluster.clear({ idleTimeoutMs: 0 });
    const [group] = await cluster.consumerGroups();
    await reader.close();
    assert.equal([group?.offsets[0]?.endOffset, group?.lag], [2, 0]);
  }));

test.run();
