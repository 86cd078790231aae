/**
 * Conclave responds to the recorded sequences as Apache Kafka did, apart from the listed departures.
 * @long It replays every recording on real brokers.
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { loadDepartures } from './departure.js';
import { Reach } from './reach.js';
import { readRecordings } from './recordings.js';
import { loadScenarios } from './scenario.js';
import { inLanes, runSequence, scriptOf } from './sequence.js';
import { startConclave, type Side } from './sides.js';
import { Transcript } from './transcript.js';

const LANES = 8;
const MAX_SHOWN_SCRIPTS = 3;

const scenarios = await loadScenarios();
const departures = await loadDepartures();
let conclave: Side;

test.before(async () => {
  conclave = await startConclave(scenarios);
});
test.after(() => conclave[Symbol.asyncDispose]() as Promise<void>);

for (const scenario of scenarios) {
  test(`${scenario.name}: the responses are those of Apache Kafka`, async () => {
    const recordings = readRecordings(scenario).map((recording) => ({ ...recording, scenario }));
    assert.ok(recordings.length > 0);
    const scripts: string[] = [];
    await inLanes(recordings, LANES, async (recording, lane) => {
      const transcript = new Transcript(recording.responses, departures);
      await runSequence(recording, { addresses: conclave.addresses, lane, transcript });
      const [difference] = transcript.differences;
      if (difference !== undefined)
        scripts.push(`${recording.title}\n${scriptOf(transcript, difference).split('\n').slice(-20).join('\n')}`);
    });
    assert.is(
      scripts.length,
      0,
      `${scripts.length} sequences differ\n${scripts.slice(0, MAX_SHOWN_SCRIPTS).join('\n')}`,
    );
  });
}

test('the recordings have every API in every version', () => {
  const reach = new Reach();
  for (const { responses } of scenarios.flatMap(readRecordings)) reach.add(responses);
  assert.equal(reach.missed, []);
});

test.run();
