/** Each fault of a direction by its rate; seeded, with bounds of several standard deviations. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LinkLimits } from '../../../src/consensus/transport/limits.ts';
import { directionsOf, nextWakeUp, report } from '../../../src/consensus/transport/link-state.ts';
import { heal, setFaults, setRegionDelay } from '../../../src/consensus/transport/link.ts';
import { advance, connectedScenario, nodeOf, rounds, send, settle } from './scenario.ts';
import type { Scenario } from './scenario.ts';

const faults = suite('transport: faults');
const MESSAGES = 2_000;

function sendMany(scenario: Scenario): readonly number[] {
  for (let first = 1; first <= MESSAGES; first += 10) {
    send(scenario, 1, rounds(first, first + 9));
    advance(scenario, 1);
  }
  advance(scenario, 1_000);
  return nodeOf(scenario, 2).received;
}

function overtakenIn(received: readonly number[]): number {
  return received.filter((round, position) => position > 0 && round < (received[position - 1] ?? 0)).length;
}

for (const seed of [1, 2, 3]) {
  faults(`a drop rate loses that part and keeps the order of the rest (seed ${seed})`, () => {
    const scenario = connectedScenario(seed);
    setFaults(scenario.link, { dropRate: 0.3 }, null, scenario.now);
    const received = sendMany(scenario);
    assert.ok(Math.abs(received.length - 0.7 * MESSAGES) < 120, `${received.length} received`);
    assert.is(overtakenIn(received), 0);
    assert.is(report(scenario.link).dropped, MESSAGES - received.length);
    assert.is(report(scenario.link).delivered, received.length);
    const kinds = directionsOf(scenario.link).flatMap((direction) => Object.entries(direction.kinds));
    assert.equal(
      kinds.filter(([, count]) => count > 0),
      [['heartbeat', received.length]],
      'counted by kind',
    );
  });

  faults(`a duplicate rate delivers that part twice, the second time later (seed ${seed})`, () => {
    const scenario = connectedScenario(seed);
    setFaults(scenario.link, { duplicateRate: 0.2 }, null, scenario.now);
    const received = sendMany(scenario);
    assert.is(new Set(received).size, MESSAGES);
    assert.ok(Math.abs(received.length - 1.2 * MESSAGES) < 120, `${received.length} received`);
    assert.ok(overtakenIn(received) > 0);
  });

  faults(`a reorder rate lets later messages overtake and loses nothing (seed ${seed})`, () => {
    const scenario = connectedScenario(seed);
    setFaults(scenario.link, { reorderRate: 0.1 }, null, scenario.now);
    const received = sendMany(scenario);
    assert.is(received.length, MESSAGES);
    assert.equal(
      [...received].sort((a, b) => a - b),
      rounds(1, MESSAGES),
    );
    const overtaken = overtakenIn(received);
    assert.ok(overtaken > 0.02 * MESSAGES && overtaken < 0.3 * MESSAGES, `${overtaken} overtaken`);
  });
}

faults('the delay between regions outlives a heal, and only a fault with a delay replaces it', () => {
  const scenario = connectedScenario();
  const { link } = scenario;
  const travelMs = (meanwhile = (): void => undefined): number => {
    const { now } = scenario;
    const { length } = nodeOf(scenario, 2).received;
    send(scenario, 1, [1]);
    meanwhile();
    settle(scenario);
    while (nodeOf(scenario, 2).received.length === length) advance(scenario, 1);
    return scenario.now - now;
  };
  setRegionDelay(link, 70);
  assert.is(
    travelMs(() => heal(link, scenario.now)),
    70,
  );
  for (const [settings, expectedMs] of [
    [{ delayMs: 5 }, 5],
    [{ delayMs: 0 }, 0],
    [{ refuseHandshakes: 1 }, 70],
  ] as const) {
    setFaults(link, settings, null, scenario.now);
    assert.is(travelMs(), expectedMs);
  }
  setFaults(link, { delayMs: 900 }, null, scenario.now);
  assert.is(
    travelMs(() => heal(link, scenario.now)),
    70,
  );
});

faults('the same seed gives the same run', () => {
  const run = (seed: number): readonly number[] => {
    const scenario = connectedScenario(seed);
    setFaults(
      scenario.link,
      { dropRate: 0.2, duplicateRate: 0.2, reorderRate: 0.2, delayMs: [1, 30] },
      null,
      scenario.now,
    );
    return sendMany(scenario);
  };
  assert.equal(run(5), run(5));
  assert.not.equal(run(5), run(6));
});

faults('a fixed delay delivers at its time, not before', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { delayMs: 40 }, null, scenario.now);
  send(scenario, 1, [1]);
  advance(scenario, 39);
  assert.equal(nodeOf(scenario, 2).received, []);
  advance(scenario, 1);
  assert.equal(nodeOf(scenario, 2).received, [1]);
  assert.is(nextWakeUp(scenario.link), null);
});

faults('a delay drawn from a range stays within it and keeps the order', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { delayMs: [10, 50] }, null, scenario.now);
  send(scenario, 1, rounds(1, 100));
  advance(scenario, 9);
  assert.is(nodeOf(scenario, 2).received.length, 0);
  advance(scenario, 41);
  assert.equal(nodeOf(scenario, 2).received, rounds(1, 100));
  assert.ok(nodeOf(scenario, 2).frames.length > 1, 'not all at the same time');
});

faults('faults of one direction leave the other alone, and later ones replace earlier ones', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { dropRate: 1 }, 1, scenario.now);
  send(scenario, 1, [1]);
  send(scenario, 2, [2]);
  assert.equal([nodeOf(scenario, 1).received, nodeOf(scenario, 2).received], [[2], []]);
  setFaults(scenario.link, { delayMs: 5 }, 1, scenario.now);
  send(scenario, 1, [3]);
  advance(scenario, 5);
  assert.equal(nodeOf(scenario, 2).received, [3]);
});

faults('heal clears every fault and delivers at once what they held back', () => {
  const scenario = connectedScenario();
  setFaults(
    scenario.link,
    { delayMs: 60_000, duplicateRate: 1, refuseHandshakes: 3, closeAfterMessages: 9 },
    null,
    scenario.now,
  );
  send(scenario, 1, [1]);
  heal(scenario.link, scenario.now);
  settle(scenario);
  assert.equal(nodeOf(scenario, 2).received, [1, 1]);
  send(scenario, 1, rounds(2, 20));
  assert.equal(nodeOf(scenario, 2).received, [1, 1, ...rounds(2, 20)]);
  assert.is(report(scenario.link).state, 'connected');
});

faults('a shorter delay applies at once to later messages', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { delayMs: 60_000 }, null, scenario.now);
  send(scenario, 1, [1]);
  setFaults(scenario.link, { delayMs: 5 }, null, scenario.now);
  settle(scenario);
  send(scenario, 1, [2]);
  advance(scenario, 5);
  assert.equal(nodeOf(scenario, 2).received, [1, 2]);
});

faults('heal ends a pause between two attempts', () => {
  const scenario = connectedScenario();
  setFaults(scenario.link, { refuseHandshakes: 100, closeAfterMessages: 1 }, null, scenario.now);
  send(scenario, 1, [1]);
  advance(scenario, 5 * LinkLimits.maxBackOffMs);
  assert.is(report(scenario.link).state, 'connecting');
  heal(scenario.link, scenario.now);
  settle(scenario);
  assert.is(report(scenario.link).state, 'connected');
});

faults.run();
