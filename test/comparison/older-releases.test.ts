/** Brokers with an older `kafkaVersion` respond to the recorded sequences as that release did. */
import { test } from 'uvu';
import { OLDER_RELEASES, scenariosOf } from './older-releases.ts';
import { assertReplay } from './replay.ts';
import { loadScenarios } from './scenario.ts';
import { startConclave } from './sides.ts';
import { isInFull } from '../support/in-full.ts';

const all = await loadScenarios();
const lastSeed = isInFull ? Infinity : 1;

for (const release of Object.keys(OLDER_RELEASES)) {
  test(`the responses are those of Apache Kafka ${release}`, async () => {
    const scenarios = scenariosOf(all, release);
    await using conclave = await startConclave(scenarios, release);
    for (const scenario of scenarios) await assertReplay(conclave, scenario, { kafkaVersion: release, lastSeed });
  });
}

test.run();
