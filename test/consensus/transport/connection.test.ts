/** Breaks, cuts and deaths: their effect on messages in flight, and which end is notified. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LinkLimits } from '../../../src/consensus/transport/limits.ts';
import { directionsOf, nextWakeUp, report } from '../../../src/consensus/transport/link-state.ts';
import { cut, heal, receive, setFaults } from '../../../src/consensus/transport/link.ts';
import {
  advance,
  attachInstance,
  connectedScenario,
  end,
  helloOf,
  heartbeat,
  nodeOf,
  restart,
  rounds,
  send,
  settle,
} from './scenario.ts';
import type { Scenario } from './scenario.ts';

const connection = suite('transport: connection');

function kindsOf(scenario: Scenario, id: number): string[] {
  return nodeOf(scenario, id).events.map(({ kind }) => kind);
}

connection('a connection that breaks in the middle of a frame reconnects and loses or doubles nothing', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { closeAfterMessages: 7 }, null, scenario.now);
  send(scenario, 1, rounds(1, 4));
  send(scenario, 1, rounds(5, 10));
  assert.equal(nodeOf(scenario, 2).received, rounds(1, 7));
  assert.is(report(scenario.link).state, 'connecting');
  send(scenario, 1, rounds(11, 12));
  assert.equal(nodeOf(scenario, 2).received, rounds(1, 7), 'nothing passes while it is broken');
  advance(scenario, LinkLimits.initialBackOffMs);
  assert.equal(nodeOf(scenario, 2).received, rounds(1, 12));
  send(scenario, 1, rounds(13, 40));
  assert.equal(nodeOf(scenario, 2).received, rounds(1, 40), 'it breaks once');
  assert.equal(report(scenario.link), {
    state: 'connected',
    delivered: 40,
    dropped: 0,
    reconnects: 1,
    lastError: 'closed by an injected fault',
  });
  for (const id of [1, 2]) {
    assert.equal(kindsOf(scenario, id).slice(2, 5), ['disconnected', 'dial', 'connected']);
  }
});

connection('a fault that is used up is no longer reported', () => {
  const scenario = connectedScenario();
  const reported = (): unknown => directionsOf(scenario.link)[0]?.faults;
  setFaults(scenario.link, { closeAfterMessages: 1, refuseHandshakes: 1, dropRate: 0 }, null, scenario.now);
  assert.equal(reported(), { closeAfterMessages: 1, refuseHandshakes: 1, dropRate: 0 });
  send(scenario, 1, rounds(1, 2));
  advance(scenario, 10_000);
  assert.equal(reported(), { dropRate: 0 });
});

connection('a break counts the messages of both directions, or of one where it was set for one', () => {
  const both = connectedScenario();
  setFaults(both.link, { closeAfterMessages: 5 }, null, both.now);
  send(both, 1, rounds(1, 3));
  send(both, 2, rounds(1, 3));
  assert.equal([nodeOf(both, 1).received, nodeOf(both, 2).received], [rounds(1, 2), rounds(1, 3)]);
  const one = connectedScenario();
  setFaults(one.link, { closeAfterMessages: 5 }, 1, one.now);
  send(one, 2, rounds(1, 9));
  send(one, 1, rounds(1, 4));
  assert.is(report(one.link).state, 'connected');
  send(one, 1, [5]);
  assert.is(report(one.link).state, 'connecting');
});

connection('frames that come while the connection is broken wait for the next one', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { closeAfterMessages: 3 }, null, scenario.now);
  send(scenario, 1, rounds(1, 3));
  send(scenario, 1, rounds(4, 6));
  assert.equal(nodeOf(scenario, 2).received, rounds(1, 3));
  advance(scenario, LinkLimits.initialBackOffMs);
  assert.equal(nodeOf(scenario, 2).received, rounds(1, 6));
});

connection('the end of a life is reported to the other end at once, but only if they were connected', () => {
  const scenario = connectedScenario();
  end(scenario, 2, 20);
  assert.equal(nodeOf(scenario, 1).events.at(-1), { kind: 'peerDown', member: helloOf(2, 20).member, instanceId: 20 });
  nodeOf(scenario, 2).hello = null;
  attachInstance(scenario, 2, 21);
  end(scenario, 2, 21);
  assert.is(kindsOf(scenario, 1).filter((kind) => kind === 'peerDown').length, 1);
  assert.is(report(scenario.link).state, 'connecting');
  assert.is(nextWakeUp(scenario.link), null, 'nothing to do until a new life is attached');
  restart(scenario, 2, 22);
  assert.equal(nodeOf(scenario, 1).events.at(-1), { kind: 'connected', peer: helloOf(2, 22) });
  assert.is(report(scenario.link).reconnects, 1);
});

connection('a new life ends the one before it, whose late messages and close change nothing', () => {
  const scenario = connectedScenario();
  restart(scenario, 2, 21);
  assert.equal(kindsOf(scenario, 1), ['dial', 'connected', 'peerDown', 'dial', 'connected']);
  end(scenario, 2, 20);
  receive(scenario.link, { end: 2, instanceId: 20 }, { kind: 'credit', frames: 5 }, scenario.now);
  send(scenario, 2, rounds(1, 3), { from: 20, to: 10 });
  assert.is(report(scenario.link).state, 'connected');
  assert.equal(nodeOf(scenario, 1).received, []);
  assert.is(report(scenario.link).dropped, 3);
});

connection('a new life hears nothing of a peer that only the life before it was connected to', () => {
  const scenario = connectedScenario();
  end(scenario, 1, 10);
  nodeOf(scenario, 1).hello = null;
  attachInstance(scenario, 1, 11);
  nodeOf(scenario, 1).events = [];
  end(scenario, 2, 20);
  assert.equal(nodeOf(scenario, 1).events, []);
});

connection('what was meant for a life that ended, or came from it, is discarded', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { delayMs: 50 }, null, scenario.now);
  send(scenario, 1, rounds(1, 3));
  send(scenario, 2, rounds(4, 5));
  restart(scenario, 2, 21);
  send(scenario, 1, rounds(6, 9), { from: 10, to: 20 });
  advance(scenario, 100);
  assert.equal([nodeOf(scenario, 1).received, nodeOf(scenario, 2).received], [[], []]);
  assert.is(report(scenario.link).dropped, 9);
  send(scenario, 1, [10], { from: 10, to: 21 });
  advance(scenario, 100);
  assert.equal(nodeOf(scenario, 2).received, [10]);
});

connection('a new port of the same life reconnects, and does not count as a death', () => {
  const scenario = connectedScenario();
  attachInstance(scenario, 2, 20);
  assert.equal(kindsOf(scenario, 1), ['dial', 'connected', 'dial', 'connected']);
});

connection('cut, drop, delay and break are never reported as a death', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { dropRate: 1, delayMs: 5, closeAfterMessages: 1 }, null, scenario.now);
  send(scenario, 1, rounds(1, 5));
  setFaults(scenario.link, { closeAfterMessages: 1 }, null, scenario.now);
  send(scenario, 1, rounds(1, 5));
  cut(scenario.link, null);
  settle(scenario);
  advance(scenario, 10_000);
  heal(scenario.link, scenario.now);
  settle(scenario);
  assert.not.ok([...kindsOf(scenario, 1), ...kindsOf(scenario, 2)].includes('peerDown'));
  assert.is(report(scenario.link).state, 'connected');
});

connection('a cut of one direction drops only that direction, and notifies no one', () => {
  const scenario = connectedScenario();
  cut(scenario.link, 1);
  settle(scenario);
  send(scenario, 1, rounds(1, 3));
  send(scenario, 2, rounds(4, 6));
  assert.equal([nodeOf(scenario, 1).received, nodeOf(scenario, 2).received], [rounds(4, 6), []]);
  assert.equal(report(scenario.link), { state: 'cut', delivered: 3, dropped: 3, reconnects: 0 });
  heal(scenario.link, scenario.now);
  settle(scenario);
  send(scenario, 1, rounds(7, 8));
  assert.equal(nodeOf(scenario, 2).received, [7, 8], 'the connection goes on: the lives are the same');
  assert.is(report(scenario.link).reconnects, 0);
  assert.equal(kindsOf(scenario, 1), ['dial', 'connected']);
});

connection('a cut drops what is on its way, and keeps handshakes from passing until it heals', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { delayMs: 50 }, null, scenario.now);
  send(scenario, 1, rounds(1, 3));
  cut(scenario.link, 1);
  assert.is(report(scenario.link).dropped, 3);
  restart(scenario, 1, 11);
  advance(scenario, 60_000);
  assert.is(kindsOf(scenario, 2).filter((kind) => kind === 'dial').length, 1);
  assert.is(report(scenario.link).state, 'cut');
  heal(scenario.link, scenario.now);
  settle(scenario);
  assert.is(report(scenario.link).state, 'connected');
});

connection(
  'news of a death does not pass a cut: it comes when the cut heals, before the next life is connected',
  () => {
    const scenario = connectedScenario();
    cut(scenario.link, 2);
    restart(scenario, 2, 21);
    assert.equal(kindsOf(scenario, 1), ['dial', 'connected']);
    heal(scenario.link, scenario.now);
    settle(scenario);
    assert.equal(kindsOf(scenario, 1).slice(2), ['peerDown', 'dial', 'connected']);
  },
);

connection('a hello on its way does not pass a cut', () => {
  const scenario = connectedScenario();
  nodeOf(scenario, 2).hello = null;
  attachInstance(scenario, 2, 21);
  cut(scenario.link, 1);
  const hello = { kind: 'hello', attempt: scenario.link.attempt, hello: helloOf(2, 21) } as const;
  receive(scenario.link, { end: 2, instanceId: 21 }, hello, scenario.now);
  settle(scenario);
  assert.is(report(scenario.link).reconnects, 0);
  assert.is(kindsOf(scenario, 2).filter((kind) => kind === 'connected').length, 1);
});

connection('a frame that nothing hinders leaves in the same call, as it came', () => {
  const scenario = connectedScenario();
  const messages = [heartbeat(1, 1), heartbeat(1, 2)];
  receive(scenario.link, { end: 1, instanceId: 10 }, { kind: 'frame', toInstanceId: 20, messages }, scenario.now);
  const [post] = scenario.link.posts;
  assert.is(post?.end, 2);
  assert.ok(post?.message.kind === 'frame' && post.message.messages === messages && post.message.fromInstanceId === 10);
});

connection('a node that is attached again is no longer named as the reason', () => {
  const scenario = connectedScenario();
  restart(scenario, 1, 11);
  assert.is(report(scenario.link).lastError, undefined);
});

connection.run();
