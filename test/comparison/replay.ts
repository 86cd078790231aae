/** Replays Kafka's recorded responses on Conclave. */
import * as assert from 'uvu/assert';
import { loadDepartures } from './departure.ts';
import { readRecordings } from './recordings.ts';
import type { Scenario } from './scenario.ts';
import { inLanes, runSequence, scriptOf } from './sequence.ts';
import type { Side } from './sides.ts';
import { Transcript } from './transcript.ts';

const LANES = 8;
const MAX_SHOWN_SCRIPTS = 3;

interface ReplayOptions {
  /** That of the side, if it is an older one. */
  readonly kafkaVersion?: string;
  /** The kept scripts always run. Default: every seed does too. */
  readonly lastSeed?: number;
}

/** Fails for a difference that is no listed departure. */
export async function assertReplay(
  { addresses, outages }: Side,
  scenario: Scenario,
  { kafkaVersion, lastSeed = Infinity }: ReplayOptions,
): Promise<void> {
  const departures = await loadDepartures(kafkaVersion);
  const recordings = readRecordings(scenario, kafkaVersion)
    .filter(({ title }) => Number(/^seed (\d+)$/.exec(title)?.[1] ?? 0) <= lastSeed)
    .map((recording) => ({ ...recording, scenario }));
  assert.ok(recordings.length > 0);
  const scripts: string[] = [];
  await inLanes(recordings, scenario.stopsBroker ? recordings.length : LANES, async (recording, lane) => {
    const transcript = new Transcript(recording.responses, departures);
    await runSequence(recording, { addresses, outages, lane, transcript, kafkaVersion });
    const [difference] = transcript.differences;
    if (difference !== undefined)
      scripts.push(`${recording.title}\n${scriptOf(transcript, difference).split('\n').slice(-20).join('\n')}`);
  });
  assert.is(scripts.length, 0, `${scripts.length} sequences differ\n${scripts.slice(0, MAX_SHOWN_SCRIPTS).join('\n')}`);
}
