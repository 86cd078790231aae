/**
 * G5: every known way to get Raft or Kafka's replication wrong that can be planted here is found, and soon.
 * This proves that the harness can find defects. The detectors must also report nothing
 * on the correct code.
 */
import { search } from '../simulation/detectors/search.ts';
import { occurrences } from '../simulation/defective-core.ts';
import type { DetectorName } from '../simulation/seeded-defect.ts';
import { SEEDED_DEFECTS } from '../simulation/seeded-defects.ts';
import { searchAll } from '../simulation/seeded-search.ts';
import { figuresOf, resultsInTable, WRITE_COMMAND } from '../simulation/seeded-table.ts';
import type { Gate } from './gate.ts';

const MINIMUM_ROWS = 45;
const MAXIMUM_MEDIAN = 50;
/** The most seeds that a defect may take. The simulation and the run over all disk calls have gates of their own. */
const SOUND_SEEDS = { quick: 20, full: 1_000, long: 20_000 } as const;
const detectors: readonly DetectorName[] = [
  'stability',
  'exactly once',
  'client',
  'transport',
  'metadata',
  'quorum',
  'brokers',
  'upgrades',
];

export const gate: Gate = async ({ size, progress, tell }) => {
  const stale = SEEDED_DEFECTS.filter((defect) => occurrences(defect) !== 1);
  for (const { name, file, text } of stale) tell(`does not occur exactly once in ${file}.ts: ${name}\n${text}`);
  let done = 0;
  const recorded = resultsInTable();
  // A quick proof tries the recorded seeds first. The others measure how many seeds a search needs.
  const results = await searchAll(size === 'quick' ? recorded : [], ({ name }, found) => {
    done += 1;
    progress(`${done} of ${SEEDED_DEFECTS.length} defects searched`);
    if (found === null) tell(`not found: ${name}`);
  });
  // `test/checks` takes a name in the table as evidence that this check can fail.
  const fired = new Set(results.map((found) => found?.check));
  const silent = recorded.flatMap((result) => (result === null || fired.has(result.check) ? [] : [result.check]));
  for (const check of silent) tell(`"${check}" has found no defect, although the table says so: ${WRITE_COMMAND}`);

  const soundSeeds = SOUND_SEEDS[size];
  let falseAlarms = 0;
  for (const detector of detectors) {
    progress(`${soundSeeds} seeds of ${detector} over the sound code`);
    const alarm = await search({ detector, maximumSeeds: soundSeeds });
    if (alarm === null) continue;
    falseAlarms += 1;
    tell(`${detector}, seed ${alarm.seeds}, finds in the sound code: ${alarm.message}`);
  }

  const { defects, rowsFound, medianSeeds, mostSeeds, found: count } = figuresOf(results);
  const isSound = [
    stale.length + silent.length === 0,
    count === defects,
    rowsFound >= MINIMUM_ROWS,
    medianSeeds <= MAXIMUM_MEDIAN,
    falseAlarms === 0,
  ].every(Boolean);
  return [
    {
      gate: 'G5',
      goal: `${MINIMUM_ROWS} rows of known bugs planted, all found within 1,000 seeds, median ${MAXIMUM_MEDIAN}`,
      reached:
        `${defects} defects searched, ${defects - count} not found, ${rowsFound} rows, ` +
        `median ${medianSeeds}, most ${mostSeeds}; ` +
        `false alarms ${falseAlarms}`,
      anchor: 'openraft: 1 bug, about 50 iterations; etcd: 9-10 repro targets, 100-200 reruns',
      passed: isSound,
    },
  ];
};
