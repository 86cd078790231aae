/** The flags of the benchmark, its bar, and its tables. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { barText, createProgress } from '../../bench/report/progress.ts';
import { parseSettings, type Settings } from '../../bench/settings.ts';
import { changeTable, figureTable, goalTable } from '../../bench/report/tables.ts';
import { compareAnswers } from '../../bench/report/compare.ts';
import { coloursFor } from '../../src/cli/output/screen.ts';
import { answer } from './samples.ts';

const flags = suite('flags');

const parse = (words: string): Settings | undefined => {
  return parseSettings(words === '' ? [] : words.split(' '), ['clients', 'nodes'], () => undefined);
};

flags('no flags: all questions, no files, no comparison', () => {
  const files = { json: null, compare: null, charts: null, kafkaJars: null, checkout: null };
  assert.equal(parse(''), { only: null, quick: false, thresholdPercent: 20, ...files });
});

flags('all flags', () => {
  const all = '--quick --only nodes,clients --only nodes --json a --compare b --threshold 7.5 --charts c';
  const jars = '--kafka-jars d --checkout e --warm-rounds 8';
  assert.equal(parse(`${all} ${jars}`), {
    only: ['nodes', 'clients', 'nodes'],
    quick: true,
    json: 'a',
    compare: 'b',
    thresholdPercent: 7.5,
    charts: 'c',
    kafkaJars: 'd',
    checkout: 'e',
    warmRounds: 8,
  });
});

flags('a mistake causes one line with the correct form', () => {
  assert.throws(() => parse('--only latency'), /'latency' is not a question; choose from clients, nodes\.$/);
  assert.throws(() => parse('--threshold much'), /It must be a number of percent, such as 20\.$/);
  assert.throws(() => parse('--warm-rounds 0'), /It must be a number of rounds, such as 8\.$/);
  assert.throws(() => parse('--quik'), /^unknown option '--quik' \(Did you mean --quick\?\)$/);
  assert.throws(() => parse('clients'), /too many arguments/);
});

flags('--threshold without --compare is refused', () => {
  assert.throws(() => parse('--threshold 5'), /--threshold has no effect without --compare/);
});

flags.run();

const bar = suite('progress');

const steps = [
  { name: 'start', seconds: 10 },
  { name: 'clients', seconds: 30 },
];

bar('progress is counted in seconds, not questions, and never decreases', () => {
  assert.match(barText(steps, 0, 5), /^█{4}░{26} 13 % {2}start \(1 of 2\) {2}35 s left$/);
  assert.match(barText(steps, 0, 999), /25 % .* 30 s left$/);
  assert.match(barText(steps, 1, 0), /25 % .*clients \(2 of 2\)/);
  assert.match(barText(steps, 1, 30), /^█{30} 100 % /);
});

bar('nothing is written without a terminal; on a terminal one line that is removed at the end', () => {
  const write = (isTTY: boolean): string => {
    let written = '';
    const progress = createProgress({ isTTY, columns: 100, write: (text) => (written += text) }, steps);
    progress.begin(0);
    progress.end();
    return written;
  };
  assert.is(write(false), '');
  const written = write(true);
  assert.not.match(written, /\n/);
  assert.match(written, /start/);
  assert.ok(written.endsWith('\r\u001b[2K'));
});

bar.run();

const tables = suite('tables');

const plain = coloursFor({ write: () => undefined }, {});

tables('the goals: which were reached or missed, and which could not be measured', () => {
  const answers = [
    answer('fast work', 50, { unit: '%', goal: { atLeast: 40 } }),
    answer('slow work', 30, { unit: '%', goal: { atLeast: 40 } }),
    answer('beside it', 1000),
    answer('etcd', Number.NaN, { note: 'not installed' }),
  ];
  assert.equal(goalTable(answers, plain).split('\n').slice(1), [
    'fast work      50 %   >= 40 %   ok',
    'slow work      30 %   >= 40 %   missed',
    'etcd              -             not installed',
  ]);
  assert.match(figureTable(answers, plain), /beside it +1,000 ops\/s/);
});

tables('the changes: before, now, percent', () => {
  const changes = compareAnswers([answer('a', 200), answer('b', 1)], [answer('a', 150)], 20);
  assert.equal(
    changeTable(changes, plain)
      .split('\n')
      .slice(1)
      .map((line) => line.split(/ {2,}/)),
    [
      ['clients', 'a', '200 ops/s', '150 ops/s', '-25.0 %', 'worse'],
      ['clients', 'b', '1 ops/s', '-', '-'],
    ],
  );
});

tables("the help begins with ops and a user's load, and only then describes the suite", () => {
  let help = '';
  parseSettings(['--help'], ['start'], (text) => (help += text));
  assert.match(help, /\$ conclave bench ops .*\$ conclave bench \.\/load\.mjs .*own suite.*--quick/s);
});

tables.run();
