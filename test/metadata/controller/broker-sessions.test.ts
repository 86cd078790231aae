/**
 * Sessions of brokers on a virtual clock: which brokers are fenced, when and in which order, and the answers to
 * heartbeats.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { CALENDAR_MS, ControllerTester, SESSION_MS } from './controller-tester.ts';

const test = suite('controller: broker sessions');

const ALL_WELL = { fenced: false, mayShutDown: false };
const beatOf = (brokerId: number, brokerEpoch = brokerId) => ({ brokerId, brokerEpoch });

test('a broker that never sends heartbeats keeps its status', () => {
  const tester = new ControllerTester(2);
  tester.pass(10 * SESSION_MS);
  assert.equal(tester.statuses(), ['alive', 'alive']);
  assert.equal(tester.done, []);
});

test('the first heartbeat is answered once every node knows that the broker is supervised', () => {
  const tester = new ControllerTester(1);
  assert.is(tester.beatOnce(beatOf(1)), 'notYet');
  const proposed = tester.take();
  assert.equal(proposed, [
    {
      type: 'record_heartbeats',
      data: { brokers: [{ brokerId: 1, brokerEpoch: 1, agoMs: 0 }] },
      timestamp: CALENDAR_MS,
    },
  ]);
  assert.is(tester.askAgain(beatOf(1)), 'notYet');
  tester.apply(proposed);
  assert.equal(tester.askAgain(beatOf(1)), ALL_WELL);
  assert.is(tester.broker(1).supervised, true);
});

test('a silent broker is fenced at the end of its session, and others are not', () => {
  const tester = new ControllerTester(2);
  tester.beatFor(2 * SESSION_MS, [1, 2]);
  const lastBeatAt = tester.now;
  tester.beatFor(2 * SESSION_MS, [1]);
  assert.equal(tester.statuses(), ['alive', 'unreachable']);
  const [fence, ...others] = tester.done;
  assert.equal([fence?.type, fence?.brokerId, others], ['fence_broker', 2, []]);
  assert.equal(must(fence, 'a fence').at, lastBeatAt + SESSION_MS);
});

test('several silent brokers are fenced one after the other, the longest silent one first', () => {
  const tester = new ControllerTester(4);
  for (const id of [3, 1, 4, 2]) {
    tester.beat(beatOf(id));
    tester.pass(10);
  }
  for (let left = 2 * SESSION_MS; left > 0; left -= SESSION_MS / 20) {
    tester.now += SESSION_MS / 20;
    tester.controller.nextWakeUp({ now: tester.now, unixMs: 0, appliedIndex: 0 });
  }
  const fenced: number[] = [];
  for (const expected of [3, 1, 4, 2]) {
    const proposed = tester.take();
    assert.equal(
      proposed.map(({ type, data }) => [type, 'brokerId' in data && data.brokerId]),
      [['fence_broker', expected]],
    );
    assert.equal(tester.take(), [], 'the next only when this one shows');
    tester.apply(proposed);
    fenced.push(expected);
    assert.equal(tester.statuses().filter((status) => status === 'unreachable').length, fenced.length);
  }
  assert.equal(tester.take(), []);
});

test('a leader that has just been elected gives every supervised broker a whole session', () => {
  const tester = new ControllerTester(3);
  tester.beatFor(SESSION_MS, [1, 2]);
  tester.pass(0.9 * SESSION_MS);
  const electedAt = tester.now;
  tester.lead();
  tester.pass(2 * SESSION_MS);
  assert.equal(
    tester.done.map(({ at, type, brokerId }) => [at - electedAt, type, brokerId]),
    [
      [SESSION_MS, 'fence_broker', 1],
      [SESSION_MS, 'fence_broker', 2],
    ],
  );
  assert.equal(tester.statuses(), ['unreachable', 'unreachable', 'alive']);
});

test('a leader that has resigned answers no heartbeat, and counts none', () => {
  const tester = new ControllerTester(1);
  tester.beat(beatOf(1));
  tester.resign();
  assert.equal(tester.beatOnce(beatOf(1)), { code: 'NotLeader' });
});

test('a heartbeat of an older or newer registration is stale, and extends no session', () => {
  const tester = new ControllerTester(2);
  tester.beat(beatOf(1));
  tester.beat(beatOf(2));
  for (let left = SESSION_MS; left > 0; left -= SESSION_MS / 10) {
    tester.pass(SESSION_MS / 10);
    assert.equal(tester.beat(beatOf(1, 9)), { code: 'StaleEpoch' });
    assert.equal(tester.beat(beatOf(2, 0)), { code: 'StaleEpoch' });
  }
  tester.pass(SESSION_MS / 10);
  assert.equal(tester.statuses(), ['unreachable', 'unreachable']);
  assert.equal(tester.beat(beatOf(3)), { code: 'BrokerNotFound' });
  assert.equal(tester.beat({ ...beatOf(1), appliedIndex: -1 }), { code: 'InvalidArgument' });
});

test('the heartbeat of a fenced broker unfences it, once it knows its own registration', () => {
  const tester = new ControllerTester(2);
  for (const id of [1, 2]) tester.beat(beatOf(id));
  tester.pass(2 * SESSION_MS);
  assert.equal(tester.statuses(), ['unreachable', 'unreachable']);
  assert.equal(tester.beatOnce({ ...beatOf(2), appliedIndex: 1 }), { fenced: true, mayShutDown: false });
  tester.settle();
  assert.is(tester.broker(2).status, 'unreachable');
  assert.is(tester.beatOnce({ ...beatOf(2), appliedIndex: 2 }), 'notYet');
  assert.equal(tester.beat({ ...beatOf(2), appliedIndex: 2 }), ALL_WELL);
  assert.equal(tester.beat(beatOf(1)), ALL_WELL, 'who tells no index lags behind nobody');
  const backAt = tester.now;
  tester.pass(2 * SESSION_MS);
  assert.equal(
    tester.done.slice(-2).map(({ at, type }) => [at - backAt, type]),
    [
      [SESSION_MS, 'fence_broker'],
      [SESSION_MS, 'fence_broker'],
    ],
  );
});

test('a heartbeat that arrives while its broker is being fenced is answered once the broker is unfenced again', () => {
  const tester = new ControllerTester(1);
  tester.beat(beatOf(1));
  while (tester.statuses()[0] === 'alive' && tester.now < 2 * SESSION_MS) {
    tester.now += SESSION_MS / 20;
    const proposed = tester.take();
    if (proposed.some(({ type }) => type === 'fence_broker')) {
      assert.is(tester.beatOnce(beatOf(1)), 'notYet', 'alive is what it is about not to be');
    }
    tester.apply(proposed);
  }
  assert.is(tester.askAgain(beatOf(1)), 'notYet');
  tester.settle();
  assert.equal(tester.askAgain(beatOf(1)), ALL_WELL);
  assert.equal(
    tester.done.map(({ type }) => type),
    ['fence_broker', 'unfence_broker'],
  );
});

test('a proposal without a visible effect is repeated after a while, and not before', () => {
  const tester = new ControllerTester(1);
  tester.beatOnce(beatOf(1));
  assert.is(tester.take().length, 1, 'and lost');
  tester.now += 900;
  assert.equal(tester.take(), []);
  tester.now += 200;
  const [again] = tester.take();
  assert.equal([again?.type, again?.data], ['record_heartbeats', { brokers: [{ ...beatOf(1), agoMs: 1_100 }] }]);
  assert.is(tester.askAgain(beatOf(1)), 'notYet');
});

test('a stall of the controller does not count as silence of the brokers', () => {
  const tester = new ControllerTester(1);
  tester.beatFor(SESSION_MS, [1]);
  tester.now += 20 * SESSION_MS;
  tester.settle();
  assert.equal(tester.statuses(), ['alive'], 'its heartbeats stand in a queue');
  tester.pass(SESSION_MS);
  assert.equal(tester.statuses(), ['unreachable'], 'no, they do not');
});

test('heartbeats without news are visible at the leader, and not written to the log', () => {
  const tester = new ControllerTester(3);
  for (const id of [1, 2, 3]) tester.beat(beatOf(id));
  const { index } = tester.metadata;
  tester.beatFor(4 * SESSION_MS, [1, 2, 3], SESSION_MS / 50);
  assert.is(tester.metadata.index, index);
  const heard = CALENDAR_MS + tester.now;
  const heartbeats = (): number[] => [1, 2, 3].map((id) => tester.broker(id).lastHeartbeat);
  assert.equal(heartbeats(), [heard, heard, heard]);
  tester.pass(SESSION_MS / 2);
  tester.beat(beatOf(2));
  assert.equal(heartbeats(), [heard, heard + SESSION_MS / 2, heard]);
  tester.resign();
  assert.ok(Math.max(...heartbeats()) < heard - 3 * SESSION_MS, 'another node knows what the log has');
});

test('the record of a broker that was fenced for silence contains its last heartbeat', () => {
  const tester = new ControllerTester(2);
  for (const id of [1, 2]) tester.beat(beatOf(id));
  tester.beatFor(3 * SESSION_MS, [1, 2]);
  const heard = CALENDAR_MS + tester.now;
  tester.beatFor(2 * SESSION_MS, [2]);
  tester.resign();
  assert.equal([tester.broker(1).status, tester.broker(1).lastHeartbeat], ['unreachable', heard]);
});

test('reported resources of many brokers are recorded a few times in each session', () => {
  const tester = new ControllerTester(3);
  for (const id of [1, 2, 3]) tester.beat(beatOf(id));
  const { index } = tester.metadata;
  for (let beats = 1; beats <= 200; beats += 1) {
    tester.pass(SESSION_MS / 50);
    for (const id of [1, 2, 3]) tester.beat({ ...beatOf(id), resources: { diskUsedBytes: beats } });
  }
  const records = tester.metadata.index - index;
  assert.ok(records >= 12 && records <= 17, `${records} in four sessions`);
});

test('resources are recorded when they change', () => {
  const tester = new ControllerTester(1);
  tester.beat({ ...beatOf(1), resources: { cpuCores: 4 } });
  assert.is(tester.broker(1).resources.cpuCores, 4);
  tester.beatOnce({ ...beatOf(1), resources: { diskUsedBytes: 7 } });
  tester.pass(SESSION_MS / 3);
  assert.equal([tester.broker(1).resources.cpuCores, tester.broker(1).resources.diskUsedBytes], [4, 7]);
  tester.beatOnce({ ...beatOf(1), resources: { cpuCores: 4, diskUsedBytes: 7 } });
  const { index } = tester.metadata;
  tester.pass(SESSION_MS / 3);
  assert.is(tester.metadata.index, index, 'they are known');
});

test('a new incarnation is supervised like the one before, and has a full session', () => {
  const tester = new ControllerTester(0);
  const register = (incarnationId: string) =>
    tester.write('register_broker', { id: 1, addr: 'a:1', incarnationId }) as { brokerEpoch: number };
  tester.beat(beatOf(1, register('first').brokerEpoch));
  tester.pass(SESSION_MS);
  assert.equal(tester.statuses(), ['unreachable']);
  tester.pass(3 * SESSION_MS);
  const registeredAt = tester.now;
  const { brokerEpoch } = register('second');
  assert.equal(tester.beat(beatOf(1, 1)), { code: 'StaleEpoch' });
  tester.pass(2 * SESSION_MS);
  assert.equal(tester.done.at(-1), { at: registeredAt + SESSION_MS, type: 'fence_broker', brokerId: 1 });
  assert.equal(tester.beat(beatOf(1, brokerEpoch)), ALL_WELL);
});

test('a broker that an operator sets alive has a full session too', () => {
  const tester = new ControllerTester(1);
  tester.beat(beatOf(1));
  tester.pass(5 * SESSION_MS);
  const at = tester.now;
  tester.write('update_broker', { id: 1, change: { status: 'alive' } });
  tester.pass(SESSION_MS / 2);
  assert.equal(tester.statuses(), ['alive']);
  tester.pass(SESSION_MS);
  assert.is(tester.done.at(-1)?.at, at + SESSION_MS);
});

test('the session of a broker is forgotten when it is unregistered', () => {
  const tester = new ControllerTester(2);
  for (const id of [1, 2]) tester.beat(beatOf(id));
  assert.equal(tester.beatOnce({ ...beatOf(1), shuttingDown: true }), 'notYet');
  tester.write('unregister_broker', { id: 1 });
  assert.equal(tester.askAgain(beatOf(1)), { code: 'BrokerNotFound' });
  assert.equal(tester.take(), []);
  tester.beatFor(2 * SESSION_MS, [2]);
  assert.equal(tester.done, []);
});

test.run();
