/**
 * The cost of a large group. The test does everything that a node does for it: the metadata, the delayed answers and
 * the controller.
 * @proof It builds large states.
 * @alone The steps of code that another file has already run are not all counted.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createController } from '../../../src/metadata/controller/controller.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { ReadQueue } from '../../../src/consensus/state-machine/read-queue.ts';
import { assertGrowth } from '../../support/runtime/work.ts';
import { encodeJson } from '../metadata-tester.ts';

const test = suite('large groups');

const groupId = 'g';
const JOINING = {
  groupId,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: '{"topics":["orders"]}' }],
  sessionTimeoutMs: 600_000,
  rebalanceTimeoutMs: 60_000,
};

/** One node on which every operation is a batch of its own, so that batching saves no work. */
function createNode() {
  const machine = createMetadataMachine();
  const controller = createController(machine, { brokerSessionTimeoutMs: 9_000 });
  let index = 0;
  let asked = 0;
  let answered = 0;
  const desk = new ReadQueue({
    machine: {
      changedKeys: machine.changedKeys,
      query(request) {
        asked += 1;
        return machine.query(request);
      },
    },
    answerControl: () => undefined,
    appliedIndex: () => index,
    post(message) {
      if (message.kind === 'parkedAnswers') answered += message.answers.length;
    },
  });
  const moment = () => ({ now: index / 100, unixMs: index, appliedIndex: index });
  controller.lead(moment());
  return {
    asked: () => asked,
    answered: () => answered,
    write(type: string, data: object): unknown {
      index += 1;
      machine.begin();
      const answer = machine.apply(encodeJson({ type, data, timestamp: index }), { index });
      machine.end();
      machine.takeChanges();
      desk.applied();
      controller.takeProposals(moment());
      assert.ok('value' in answer, JSON.stringify(answer));
      return answer.value;
    },
    hold(request: object): void {
      desk.answerLocal({ id: asked + 1, requests: [request] });
    },
  };
}

/** Members join one after the other, sync and leave. */
function live(count: number): void {
  const node = createNode();
  const join = (memberId: string): string => {
    const joined = node.write('join_group', { ...JOINING, memberId }) as { memberId: string };
    node.hold({ type: 'await_join', groupId, memberId: joined.memberId });
    return joined.memberId;
  };
  const [leader = '', ...others] = Array.from({ length: count }, () => join(''));
  assert.is(node.answered(), 0, 'the first got its answer at once, all others wait for it');
  join(leader);
  assert.is(node.answered(), count - 1);
  for (const memberId of others) {
    node.write('sync_group', { groupId, memberId, generation: 2 });
    node.hold({ type: 'await_sync', groupId, memberId, generation: 2 });
  }
  node.write('sync_group', { groupId, memberId: leader, generation: 2 });
  assert.is(node.answered(), 2 * (count - 1));
  for (const memberId of [leader, ...others]) node.write('leave_group', { groupId, memberId });
  assert.ok(node.asked() <= 4 * count, `${node.asked()} questions of ${count} members`);
}

test('four times the members cost four times as much, not sixteen times', () =>
  assertGrowth(
    () => live(1_000),
    () => live(4_000),
    8,
  ));

test.run();
