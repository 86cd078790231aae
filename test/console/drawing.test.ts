/**
 * The small rules of the live page: positions in the ring, groups, scales, words and numbers, and parsing of the event
 * stream.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { faultText } from '../../src/cluster/faults/link-fault-text.ts';
import { brokerState } from '../../src/console/state/broker-text.ts';
import { assign, cutsOf, groupLists, isSplit, nextGroup, oneGroup } from '../../src/console/state/groups.ts';
import { shortFaultText } from '../../src/console/state/link-text.ts';
import { logWindow, shareOf } from '../../src/console/state/log-window.ts';
import { leavesNoMajority, nodeToRead, roleText } from '../../src/console/state/node-text.ts';
import { compact, duration, niceCeiling } from '../../src/console/state/numbers.ts';
import { reasonText } from '../../src/console/state/reason-text.ts';
import { directionLine, isInside, placeNodes, RING } from '../../src/console/state/ring.ts';
import { dashboard, link, node } from './canned-dashboard.ts';

const test = suite('drawing of the live page');

test('nodes and their labels fit into the box, with the first at the top', () => {
  for (let count = 1; count <= 9; count += 1) {
    const ids = Array.from({ length: count }, (_, place) => place + 1);
    const places = [...placeNodes(ids)];
    for (const [, { x, y }] of places) {
      assert.ok(x > RING.nodeRadius + 30 && x < RING.width - RING.nodeRadius - 30, `${count}: x ${x}`);
      assert.ok(y > RING.nodeRadius + 20 && y < RING.height - RING.nodeRadius - 20, `${count}: y ${y}`);
    }
    assert.is(Math.min(...places.map(([, { y }]) => y)), must(places[0], 'a node')[1].y);
  }
});

test('the two directions of a link run beside each other', () => {
  const places = placeNodes([1, 2, 3]);
  const one = must(places.get(1), 'node 1');
  const two = must(places.get(2), 'node 2');
  const there = directionLine(one, two);
  const back = directionLine(two, one);
  const apart = Math.hypot(there.start.x - back.end.x, there.start.y - back.end.y);
  assert.ok(Math.abs(apart - 7) < 0.001, `${apart} apart`);
});

test('a line drawn around nodes contains those inside', () => {
  const square = [
    { x: 0, y: 0 },
    { x: 10, y: 0 },
    { x: 10, y: 10 },
    { x: 0, y: 10 },
  ];
  assert.ok(isInside({ x: 5, y: 5 }, square));
  assert.not.ok(isInside({ x: 15, y: 5 }, square));
  assert.not.ok(isInside({ x: 5, y: 5 }, square.slice(0, 1)));
});

test('groups: the cuts that are shown, the request that is sent, and the place of the next groups', () => {
  const nodes = [1, 2, 3];
  assert.not.ok(isSplit(oneGroup, nodes));
  assert.equal(cutsOf(oneGroup, nodes), []);
  const split = assign(oneGroup, [3], nextGroup(oneGroup, nodes));
  assert.equal(groupLists(split, nodes), [[1, 2], [3]]);
  assert.equal(cutsOf(split, nodes), [
    [1, 3],
    [2, 3],
  ]);
  assert.is(nextGroup(split, nodes), 'C');
  assert.equal(groupLists(assign(split, [1, 2], 'B'), nodes), [[1, 2, 3]], 'all together again');
});

test('all logs share one scale, which covers the slowest live node', () => {
  assert.equal(logWindow([node(1, { lastLogIndex: 20, appliedIndex: 20 })]), { from: 0, to: 64 });
  const window = logWindow([
    node(1, { lastLogIndex: 10_000, appliedIndex: 10_000 }),
    node(2, { lastLogIndex: 9_000, appliedIndex: 9_000 }),
    node(3, { role: 'stopped', lastLogIndex: 5, appliedIndex: 5 }),
  ]);
  assert.equal(window, { from: 10_000 - 2_048, to: 10_000 });
  assert.equal([shareOf(window, 5), shareOf(window, 10_000), shareOf(window, 20_000)], [0, 1, 1]);
});

test('words for nodes, links and reasons', () => {
  assert.is(roleText(node(1, { role: 'stopped', stopReason: 'killed' })), 'stopped (killed)');
  assert.is(roleText(node(1, { paused: true, answers: false })), 'paused follower');
  assert.is(roleText(node(1, { answers: false })), 'silent follower');
  assert.is(faultText({ delayMs: [1, 20], dropRate: 0.125 }), '1–20 ms, 12.5 % lost');
  assert.is(faultText({ delayMs: 0, dropRate: 0, duplicateRate: 0, reorderRate: 0 }), '');
  assert.is(shortFaultText({ delayMs: 40, dropRate: 0.3 }), '40ms 30%');
  const names = ['a:0', 'a:1', 'a:2', 'a:3', 'a:4', 'a:5'];
  const reason = { reason: 'offlinePartitions', count: 2_000, names, detail: '' };
  assert.is(reasonText(reason), '2,000 partitions have no leader: a:0, a:1, a:2, a:3, a:4, …');
  assert.is(reasonText({ ...reason, reason: 'tired', detail: 'it is tired' }), 'it is tired');
});

test('a running broker, a stopped one, and one that is only a record', () => {
  const running = { id: 1, state: 'running', counts: null } as const;
  assert.equal(brokerState('alive', running), { text: 'running', tone: '' });
  assert.equal(brokerState('draining', running), { text: '! running, draining', tone: 'warn' });
  assert.equal(brokerState('unreachable', { ...running, state: 'killed' }), { text: '! killed', tone: 'bad' });
  assert.equal(brokerState('alive', { ...running, state: 'paused' }), { text: '! paused', tone: 'warn' });
  assert.equal(brokerState('alive', undefined), { text: 'record', tone: '' });
  assert.equal(brokerState('unreachable', undefined), { text: '! record, unreachable', tone: 'bad' });
});

test('finds a node whose end would leave no majority', () => {
  const three = [node(1), node(2), node(3)];
  assert.not.ok(leavesNoMajority({ nodes: three, links: [] }, 1));
  assert.ok(leavesNoMajority({ nodes: [node(1), node(2), node(3, { role: 'stopped' })], links: [] }, 1));
  assert.ok(leavesNoMajority({ nodes: [node(1), node(2, { paused: true }), node(3)], links: [] }, 1));
  assert.not.ok(
    leavesNoMajority({ nodes: [...three, node(4, { voter: false })], links: [] }, 4),
    'a learner is no voter',
  );
});

test('numbers are short', () => {
  assert.equal([0, 7.4, 950, 999.7, 1_234, 98_400, 1_300_000].map(compact), [
    '0',
    '7',
    '950',
    '1.0k',
    '1.2k',
    '98k',
    '1.3M',
  ]);
  assert.equal([0.238, 3.14, 48.2, 1_250].map(duration), ['0.24 ms', '3.1 ms', '48 ms', '1.3 s']);
  assert.equal([0, 0.3, 7, 20, 21, 800].map(niceCeiling), [1, 0.5, 10, 20, 50, 1_000]);
});

test('a kill within a partition can lose the majority', () => {
  const nodes = [1, 2, 3, 4, 5].map((id) => node(id));
  const links = [1, 2].flatMap((a) => [3, 4, 5].map((b) => link(a, b, { cut: true })));
  assert.equal(
    [1, 5].map((id) => leavesNoMajority({ nodes, links }, id)),
    [false, true],
  );
});

test('"any node" is a diverged one only if no other runs', () => {
  const reasons = (...names: string[]) => [{ reason: 'divergedNodes', count: names.length, names, detail: '' }];
  assert.is(nodeToRead(dashboard({ reasons: reasons('2') })), 3);
  assert.is(nodeToRead(dashboard({ reasons: reasons('2', '3') })), 1);
  assert.is(nodeToRead(dashboard({ reasons: reasons('1', '2'), links: [] })), 3);
  assert.is(nodeToRead(dashboard({ reasons: reasons('1', '2', '3') })), 2);
});

test('"any node" is never a follower that gets no messages', () => {
  const deaf = { faults: { dropRate: 1 } };
  assert.is(nodeToRead(dashboard()), 2);
  assert.is(nodeToRead(dashboard({ links: [link(1, 2, deaf), link(1, 3)] })), 3);
  assert.is(nodeToRead(dashboard({ links: [link(1, 2, deaf), link(1, 3, deaf)] })), 1);
});

test('"any node" is never a paused leader', () => {
  const nodes = [node(1, { role: 'leader', paused: true }), node(2), node(3)];
  assert.is(nodeToRead(dashboard({ nodes, links: [link(1, 2, { cut: true }), link(1, 3, { cut: true })] })), 2);
});

test.run();
