/** When the benchmark takes a cluster for warm, and what it makes of the rounds. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { drawCharts } from '../../bench/report/charts.ts';
import { isMet, type Figure } from '../../bench/report/figure.ts';
import { figuresOfLoad, isWarm, warmingFigures, type Measured } from '../../bench/kafka/warm-figures.ts';
import { questionsFor } from '../../bench/questions.ts';
import { must } from '../../src/base/errors/assert.ts';

const test = suite('warm brokers');
const series = (...loads: number[][]) => loads.map((rates) => rates.map((rate) => ({ rate, cpuUs: 1, wakeUps: 2 })));
const steady = (rate: number): number[] => [rate, rate, rate, rate];

/** Kafka is warm at 100 a second, and the goal is twice that. */
function measured(conclave: number, inMemory: number, work = 'commits'): Measured {
  const [kafka = [], own = [], volatile = []] = series([25, 100, 100, 900], steady(conclave), steady(inMemory));
  const sides = [
    { name: 'Apache Kafka', rounds: kafka },
    { name: 'Conclave on disk', rounds: own },
    { name: 'Conclave in memory', rounds: volatile },
  ] as const;
  return { load: { work, method: 'commit', topic: 'narrow', goal: 2 }, sides };
}

const find = (figures: readonly Figure[], end: string): Figure =>
  must(
    figures.find(({ name }) => name.endsWith(end)),
    end,
  );
const RATIO = 'Conclave on disk, times a warm Apache Kafka';

test('figures that still rise or fall, or too few of them, are not warm', () => {
  assert.not.ok(isWarm(series([1, 2, 3, 4, 5, 6])));
  assert.not.ok(isWarm(series([5, 5, 5, 3, 3, 3])));
  assert.not.ok(isWarm(series([5, 5, 5, 5, 5])));
  assert.not.ok(isWarm(series([5, 5, 5, 5, 5, 5], [1, 1, 1, 2, 2, 2])));
});

test('one fast round, or a rise that another load offsets, is noise', () => {
  assert.ok(isWarm(series([1, 2, 5, 5, 5, 5, 9, 5])));
  assert.ok(isWarm(series([5, 5, 5, 6, 6, 6], [6, 6, 6, 5, 5, 5])));
});

test('only Conclave on disk has a goal, as a multiple of the warm Kafka', () => {
  const figures = figuresOfLoad(measured(189, 210));
  assert.equal(find(figures, RATIO).goal, { atLeast: 2 });
  assert.not.ok(isMet(find(figures, RATIO)));
  assert.is(find(figures, 'Conclave in memory, times a warm Apache Kafka').value, 2.1);
  assert.is(figures.filter(({ goal }) => goal !== undefined).length, 1);
});

test('the warming shows each round against the warm Kafka, as a mean of the loads', () => {
  const figures = warmingFigures([measured(100, 150), measured(400, 600)]);
  const lines = figures.map(({ line }) => line?.values.map((value) => Number(value.toFixed(6))));
  assert.equal(lines, [steady(2), steady(3), [0.25, 1, 1, 9]]);
  assert.is(figures[0]?.note, 'not yet warm after 4 rounds');
});

test('in the charts, a loss points left, a win right, and the goal stands at its value', () => {
  const loads = [measured(50, 200, 'a <loss>')];
  const figures = [...loads.flatMap(figuresOfLoad), ...warmingFigures(loads)];
  const charts = drawCharts(figures.map((figure) => ({ question: 'kafka-warm', ...figure })));
  assert.equal([...charts.keys()], ['kafka-warming.svg', 'kafka-warm.svg']);
  for (const svg of charts.values()) assert.not.match(svg, /NaN|undefined|Infinity|<loss/);
  const svg = must(charts.get('kafka-warm.svg'), 'drawn');
  const bars = [...svg.matchAll(/^ *<rect x="([\d.]+)" y="\d+" width="([\d.]+)"[^>]*>$/gm)];
  const [[left = 0, lost = 0] = [], [one = 0, won = 0] = []] = bars.map((bar) => bar.slice(1).map(Number));
  const goal = Number(/mark" d="M([\d.]+) [^<]*$/m.exec(svg)?.[1]);
  const distances = [left + lost - one, lost - won, one + won - goal];
  assert.ok(won > 100 && distances.every((distance) => Math.abs(distance) < 0.3), distances.join());
});

test("the warm loads run alone, or once as a part of 'kafka' unless the run is quick", () => {
  const asked = (only: string[], quick = false): string[] => questionsFor({ only, quick }).map(({ name }) => name);
  assert.equal(asked(['kafka-warm']), ['kafka-warm']);
  assert.equal(asked(['kafka']), [
    'kafka-cycle',
    'kafka-warm',
    'kafka-produce',
    'kafka',
    'kafka-start',
    'kafka-failover',
  ]);
  assert.equal(asked(['kafka', 'kafka-warm']), [
    'kafka-cycle',
    'kafka-warm',
    'kafka-produce',
    'kafka',
    'kafka-start',
    'kafka-failover',
  ]);
  assert.equal(asked(['kafka'], true), ['kafka']);
});

test.run();
