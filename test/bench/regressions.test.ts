/** Comparisons on a simulated clock with noise: planted regressions are caught, and equal builds pass. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { compare, compareWithSaved, formatComparison } from '../../bench/harness/comparison-report.ts';
import { figureOf } from '../../bench/harness/report.ts';
import { coloursFor } from '../../src/cli/output/screen.ts';
import { createRandom, drawInteger } from '../../src/base/random/random.ts';
import { measureServices, type Scenario, type Service } from './simulated-load.ts';

const test = suite('calibration of comparisons');

type Build = () => Service;

const CLOSED = { clients: 2, warmUpMs: 100 };
const OPEN = { clients: 4, rate: 50, warmUpMs: 100 };
const PLAIN = coloursFor({ write: () => true }, {});

const taking =
  (ms: number): Build =>
  () =>
  () =>
    ms;
const slowingDown: Build = () => (_, sequence) => 20 + sequence / 3;

/** All calls wait for a stall, which begins at the calls that `begins` selects. */
function stalling(stallMs: number, begins: (sequence: number) => boolean): Build {
  return () => {
    let endsAt = 0;
    return (nowMs, sequence) => {
      if (begins(sequence)) endsAt = nowMs + stallMs;
      return 20 + Math.max(0, endsAt - nowMs);
    };
  };
}

const periodicStall = stalling(600, (sequence) => sequence % 95 === 60);
const singleStall = (ms: number): Build => stalling(ms, (sequence) => sequence === 90);

/** Each call varies by 20 %, and one in 200 is up to 100 ms late. */
function withNoise(service: Service, seed: number): Service {
  const random = createRandom(seed);
  return (nowMs, sequence) => {
    const lateMs = drawInteger(random, 0, 200) === 0 ? drawInteger(random, 0, 100) : 0;
    return (service(nowMs, sequence) * drawInteger(random, 800, 1200)) / 1000 + lateMs;
  };
}

for (const flag of ['--checkout', '--compare']) {
  const verdictsOf = async (before: Build, now: Build, scenario: Scenario, seed: number): Promise<string> => {
    const earlier = withNoise(before(), 2 * seed);
    const later = withNoise(now(), 2 * seed + 1);
    const saved = flag === '--compare' ? await measureServices([earlier], scenario) : null;
    const rows = [await measureServices(saved === null ? [later, earlier] : [later], scenario)];
    const [row] =
      saved === null
        ? compare({ measurements: rows })
        : compareWithSaved({ figures: [figureOf(saved)], measurements: [saved] }, rows, 20);
    return [...new Set(row?.changes.map(({ verdict }) => verdict))].join('');
  };

  for (const [name, before, now, scenarios] of [
    ['slower calls', taking(20), taking(30), [CLOSED, OPEN]],
    ['a periodic stall', taking(20), periodicStall, [CLOSED, OPEN]],
    ['a stall that grew from one second to seven', singleStall(1000), singleStall(7000), [CLOSED, OPEN]],
    ['a falling rate', taking(20), slowingDown, [CLOSED]],
    ['more dropped calls beyond the capacity', taking(200), taking(400), [{ ...OPEN, rate: 1000 }]],
  ] as const) {
    test(`${flag} catches ${name}`, async () => {
      for (const scenario of scenarios) {
        for (const seed of [1, 2, 3]) assert.is(await verdictsOf(before, now, scenario, seed), 'worse', `seed ${seed}`);
        assert.is(await verdictsOf(now, before, scenario, 1), 'better');
        assert.is.not(await verdictsOf(now, now, scenario, 1), 'worse');
      }
    });
  }

  test(`${flag} gives at most one false alarm in 20 comparisons of equal builds`, async () => {
    for (const scenario of [CLOSED, OPEN]) {
      const verdicts: string[] = [];
      for (let seed = 1; seed <= 20; seed += 1) verdicts.push(await verdictsOf(taking(20), taking(20), scenario, seed));
      assert.ok(verdicts.filter((verdict) => verdict === 'worse').length <= 1, verdicts.join());
    }
  });
}

test('rows that cannot be compared are named, and not counted', async () => {
  const row = await measureServices([() => 20], CLOSED);
  const failing = { ...(await measureServices([() => 20], { ...CLOSED, fails: () => true })), load: 'failing' };
  const measurements = [row, failing, { ...row, load: 'removed' }];
  const rows = ['service', 'failing', 'added'].map((load) => ({ ...row, load }));
  assert.match(
    formatComparison(compareWithSaved({ figures: measurements.map(figureOf), measurements }, rows, 20), PLAIN),
    /Not compared:\n +failing.*no operation.*\n +added.*missing.*\n +removed.*only in.*\n\n0 of 1 worse/,
  );
  assert.match(formatComparison(compare({ measurements: [{ ...row, checkout: failing }] }), PLAIN), /^Not compared/);
});

test.run();
