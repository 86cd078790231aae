/**
 * Conclave responds to the recorded sequences as Apache Kafka did, apart from the listed departures.
 * @long It replays the recordings on real brokers: in CI, the kept scripts and one seed of each scenario.
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isInFull } from '../support/in-full.ts';
import { Reach } from './reach.ts';
import { readRecordings } from './recordings.ts';
import { assertReplay } from './replay.ts';
import { loadScenarios } from './scenario.ts';
import { startConclave, type Side } from './sides.ts';

const scenarios = await loadScenarios();
const lastSeed = isInFull ? Infinity : 1;
let conclave: Side;

test.before(async () => {
  conclave = await startConclave(scenarios);
});
test.after(() => conclave[Symbol.asyncDispose]() as Promise<void>);

for (const scenario of scenarios.filter(({ stopsBroker }) => !stopsBroker)) {
  test(`${scenario.name}: the responses are those of Apache Kafka`, () =>
    assertReplay(conclave, scenario, { lastSeed }));
}

test('while a broker is down, the responses are those of Apache Kafka', async () => {
  const degraded = scenarios.filter(({ stopsBroker }) => stopsBroker);
  await Promise.all(degraded.map((scenario) => assertReplay(conclave, scenario, { lastSeed })));
});

test('the recordings have every API in every version', () => {
  const reach = new Reach();
  for (const { responses } of scenarios.flatMap((scenario) => readRecordings(scenario))) reach.add(responses);
  assert.equal(reach.missed, []);
});

test.run();
