/** What a drill makes of the tests that launchers mark: their places, their names, and those that did not begin. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { junitXml } from '../../src/drill/output/junit.ts';
import { KnownFailures } from '../../src/drill/verdicts/known.ts';
import { notTried } from '../../src/drill/plan/not-tried.ts';
import { readOptions } from '../../src/drill/options.ts';
import { testOfStep, type QuietRuns } from '../../src/drill/plan/plan.ts';
import { failureLines } from '../../src/drill/output/report-text.ts';
import { TestMarks } from '../../src/drill/runs/test-marks.ts';
import { testNameAt } from '../../src/drill/places/test-spans.ts';
import type { Recording } from '../../src/drill/recording.ts';
import { check } from '../../src/drill/verdicts/verdict.ts';
import type { ClientRequest, DrillResult } from '../../src/index.ts';
import { idsOf, plan, recordingOf, write } from './records.ts';

const test = suite('the tests of a drill');
const EACH = { only: ['ack-lost'], isEachTest: true };

/** The first test lasts from 100 to 190, the second from 200 to 290, and so on. */
function withTests(names: string[], requests: ClientRequest[], topics?: string[]): Recording {
  const tests = names.map((name, at) => ({ name, startedAt: 100 * at + 100, endedAt: 100 * at + 190 }));
  return { ...recordingOf(requests, 1_000, topics), tests };
}

const oneWriteEach = (...names: string[]): Recording =>
  withTests(
    names,
    names.map((_, at) => write(100 * at + 110, 'abcdef'.charAt(at), { offset: at })),
  );
const twice = (run: Recording): QuietRuns => [run, run];
const THREE = twice(oneWriteEach('a.py::one', 'a.py::two[x y]', 'a.py::three'));

test('only the first test is struck, and the report counts the others', () => {
  const planned = plan(THREE, { only: ['ack-lost'] });
  assert.equal([idsOf(planned), planned.steps.map(testOfStep)], [['ack-lost:billing:bills'], ['a.py::one']]);
  assert.match(notTried(planned, 1, readOptions({}))[0] ?? '', /2 tests were not struck at all. --each-test/);
});

test('each test has a place, which can be named, skipped and known', () => {
  const ids = ['one', 'two-x-y', 'three'].map((name) => `ack-lost:billing:bills:a.py-${name}`);
  const [one = '', two = '', three = ''] = ids;
  assert.equal(idsOf(plan(THREE, EACH)), ids);
  assert.equal(idsOf(plan(THREE, { ...EACH, only: ['ack-lost:billing:bills'], skip: ['*:*:*:*two*'] })), [one, three]);
  const { steps, places } = plan(THREE, { only: [two] });
  assert.equal(
    steps.map((step) => [testOfStep(step), step.isReplay]),
    [['a.py::two[x y]', true]],
  );
  const known = new KnownFailures([two, 'ack-lost:billing:bills', 'ack-lost:billing:bills:*three'], places, 'host');
  assert.equal([ids.map((id) => known.has(id)), known.goneAfter([])], [[false, true, true], []]);
});

test('a write of the set-up keeps its place, and unmarked tests are refused', () => {
  const run = withTests(['one'], [write(1, 'a', { offset: 0 }), write(110, 'b', { offset: 1 })]);
  assert.equal(idsOf(plan(twice(run), EACH)), ['ack-lost:billing:bills', 'ack-lost:billing:bills:one']);
  assert.throws(() => plan(twice({ ...run, tests: [] }), EACH), /--each-test needs .* launchers/);
});

test('ids depend neither on the order of the tests nor on random names, and similar names stay apart', () => {
  const run = (random: string, names: string[]): Recording => {
    const topics = names.map((_, at) => `t-${random}${at}`);
    return withTests(
      names,
      topics.map((topic, at) => write(100 * at + 110, 'a', { topic, offset: 0 })),
      topics,
    );
  };
  const idsWith = (first: string, second: string): string[] =>
    idsOf(plan([run(first, ['a+b', 'a-b', `c[${first}]`]), run(second, [`c[${second}]`, 'a-b', 'a+b'])], EACH)).sort();
  assert.equal(idsWith('17', '28'), idsWith('39', '40'));
  assert.is(new Set(idsWith('17', '28')).size, 3);
});

test('marks hide passwords, number a name that comes again, and prefer a subtest', async () => {
  const marks = new TestMarks((name) => name.replace('sesame', '[hidden]'));
  await marks.begin('sesame\n');
  marks.end('sesame\n');
  for (const name of ['sesame\n', 'TestA', 'TestA/sub', 'TestAB']) await marks.begin(name);
  assert.equal(marks.running, ['[hidden]\\u{a} (2)', 'TestA/sub', 'TestAB']);
  const tests = marks.until(Infinity).slice(2);
  assert.is(testNameAt({ tests }, Number.MAX_VALUE), 'TestA/sub or TestAB');
});

/** The first write is doubled, and the run fails. */
function checked(quiet: QuietRuns, begun: string[]): DrillResult {
  const { steps, namings } = plan(quiet, { only: ['ack-lost'] });
  const requests = [write(110, 'a', { offset: 0 }, { fault: 1, closed: true }), write(120, 'a', { offset: 1 })];
  const who = { faultId: 1, broker: 1, clientId: 'billing', listener: 'PLAINTEXT', subject: 'bills', group: null };
  const hit = { ...who, at: 110, overAt: 110, killedAt: null, ended: [], planted: [] };
  const trial = { end: 'failed', output: '', recording: withTests(begun, requests), hit, problem: null } as const;
  const background = { quiet: quiet[1], earlier: quiet[0], namings, outageMs: 0, replayOf: String };
  return check(must(steps[0], 'step'), trial, background);
}

test('a test that did not begin misses nothing, and the reports name the one that was struck', () => {
  const result = checked(THREE, ['a.py::one']);
  assert.equal([result.permitted, result.test], ['duplicates', 'a.py::one']);
  assert.is(result.evidence.at(-1), 'The accounts leave out 2 tests that did not begin.');
  assert.match(failureLines(result).join('\n'), /In test +a.py::one/);
  assert.match(junitXml({ ok: false, results: [result], leftOut: [], durationMs: 0 }, null), 'in the test a.py::one');
});

test('what is missing in a test that began, just after it, or in the teardown is never excused', () => {
  const lateAt = (at: number): QuietRuns =>
    twice(withTests(['one', 'two'], [write(110, 'a', { offset: 0 }), write(at, 'b', { offset: 1 })]));
  assert.equal(
    [180, 195, 300, 210].map((at) => checked(lateAt(at), ['one']).permitted),
    [null, null, null, 'duplicates'],
  );
  assert.is(checked(THREE, ['a.py::one', 'a.py::three']).permitted, null);
  assert.is(checked(THREE, ['a.py::one', 'renamed']).permitted, null);
});

test.run();
