/** Which nodes a link accepts, and when it tries again. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { backOffMs } from '../../../src/consensus/transport/connection.ts';
import { LinkLimits } from '../../../src/consensus/transport/limits.ts';
import { nextWakeUp, report } from '../../../src/consensus/transport/link-state.ts';
import { receive, setFaults } from '../../../src/consensus/transport/link.ts';
import type { Hello } from '../../../src/consensus/transport/messages.ts';
import { createRandom } from '../../../src/base/random/random.ts';
import {
  advance,
  attachInstance,
  createScenario,
  helloOf,
  nodeOf,
  restart,
  settle,
  type Scenario,
} from './scenario.ts';

const handshake = suite('transport: handshake');

/** The pauses until the link is connected, in order. */
function pausesUntilConnected(scenario: Scenario): number[] {
  const pauses: number[] = [];
  for (let next = nextWakeUp(scenario.link); next !== null; next = nextWakeUp(scenario.link)) {
    pauses.push(next - scenario.now);
    advance(scenario, next - scenario.now);
  }
  return pauses;
}

handshake('both ends are notified once both have said hello', () => {
  const scenario = createScenario();
  attachInstance(scenario, 1, 10);
  assert.equal(nodeOf(scenario, 1).events, [], 'nobody is dialled while an end is missing');
  attachInstance(scenario, 2, 20);
  assert.equal(nodeOf(scenario, 1).events, [
    { kind: 'dial', attempt: 1 },
    { kind: 'connected', peer: helloOf(2, 20) },
  ]);
  assert.equal(nodeOf(scenario, 2).events.at(-1), { kind: 'connected', peer: helloOf(1, 10) });
  assert.equal(report(scenario.link), { state: 'connected', delivered: 0, dropped: 0, reconnects: 0 });
});

handshake('five refused handshakes, each after a longer pause, then connected', () => {
  const scenario = createScenario();
  setFaults(scenario.link, { refuseHandshakes: 5 }, null, scenario.now);
  attachInstance(scenario, 1, 10);
  attachInstance(scenario, 2, 20);
  assert.is(report(scenario.link).state, 'connecting');
  const pauses = pausesUntilConnected(scenario);
  assert.is(pauses.length, 5);
  for (let failure = 1; failure < pauses.length; failure += 1) {
    assert.ok((pauses[failure] ?? 0) > (pauses[failure - 1] ?? 0), `pauses ${pauses.join(', ')}`);
  }
  assert.is(report(scenario.link).state, 'connected');
  assert.is(report(scenario.link).reconnects, 0);
  assert.match(report(scenario.link).lastError ?? '', /refused by an injected fault/);
  assert.is(nodeOf(scenario, 1).events.filter(({ kind }) => kind === 'dial').length, 6);
});

handshake('refusals set for one direction refuse only hellos from that node', () => {
  const scenario = createScenario();
  setFaults(scenario.link, { refuseHandshakes: 2 }, 2, scenario.now);
  attachInstance(scenario, 1, 10);
  attachInstance(scenario, 2, 20);
  assert.match(report(scenario.link).lastError ?? '', /node 2/);
  assert.is(pausesUntilConnected(scenario).length, 2);
});

handshake('pauses stay below their maximum and start short again after a success', () => {
  const scenario = createScenario();
  setFaults(scenario.link, { refuseHandshakes: 12 }, null, scenario.now);
  attachInstance(scenario, 1, 10);
  attachInstance(scenario, 2, 20);
  const pauses = pausesUntilConnected(scenario);
  assert.ok(Math.max(...pauses) <= LinkLimits.maxBackOffMs);
  assert.ok((pauses.at(-1) ?? 0) >= LinkLimits.maxBackOffMs * (1 - LinkLimits.backOffJitter));
  setFaults(scenario.link, { refuseHandshakes: 1 }, null, scenario.now);
  restart(scenario, 2, 21);
  assert.ok((pausesUntilConnected(scenario)[0] ?? Infinity) <= LinkLimits.initialBackOffMs);
});

handshake('two links that failed together do not retry together', () => {
  assert.is.not(backOffMs(3, createRandom(1)), backOffMs(3, createRandom(2)));
});

const wrongHellos: [string, Partial<Hello>, RegExp][] = [
  ['another cluster', { clusterId: 'green' }, /belongs to cluster green, but this is cluster blue/],
  ['another protocol version', { protocolVersion: 2 }, /protocol version 2, expected 1/],
  ['another node id', { member: { id: 7, incarnation: 'storage-2' } }, /node 7 responded where node 2/],
  ['a stale incarnation', { member: { id: 2, incarnation: 'lost' } }, /incarnation lost, expected storage-2/],
  ['an earlier life', { instanceId: 19 }, /run 19, expected run 20/],
];

for (const [what, wrong, reason] of wrongHellos) {
  handshake(`${what} is refused with its reason, and the right one is let in at the next attempt`, () => {
    const scenario = createScenario();
    attachInstance(scenario, 1, 10);
    const right = helloOf(2, 20);
    nodeOf(scenario, 2).hello = null;
    attachInstance(scenario, 2, 20);
    const attempt = { kind: 'hello', attempt: scenario.link.attempt, hello: { ...right, ...wrong } } as const;
    receive(scenario.link, { end: 2, instanceId: 20 }, attempt, scenario.now);
    settle(scenario);
    assert.is(report(scenario.link).state, 'connecting');
    assert.match(report(scenario.link).lastError ?? '', reason);
    nodeOf(scenario, 2).hello = right;
    advance(scenario, LinkLimits.maxBackOffMs);
    assert.is(report(scenario.link).state, 'connected');
  });
}

handshake('a silent node fails the attempt after the time-out, and its late hello does not count', () => {
  const scenario = createScenario();
  nodeOf(scenario, 2).hello = null;
  attachInstance(scenario, 1, 10);
  attachInstance(scenario, 2, 20);
  advance(scenario, LinkLimits.handshakeTimeoutMs - 1);
  assert.is(report(scenario.link).lastError, undefined);
  advance(scenario, 1);
  assert.match(report(scenario.link).lastError ?? '', /no hello from node 2 within/);
  receive(
    scenario.link,
    { end: 2, instanceId: 20 },
    { kind: 'hello', attempt: 1, hello: helloOf(2, 20) },
    scenario.now,
  );
  assert.is(report(scenario.link).state, 'connecting');
  advance(scenario, LinkLimits.maxBackOffMs);
  receive(
    scenario.link,
    { end: 2, instanceId: 20 },
    { kind: 'hello', attempt: 1, hello: helloOf(2, 20) },
    scenario.now,
  );
  assert.is(report(scenario.link).state, 'connecting', 'nor does it in the next attempt');
});

handshake.run();
