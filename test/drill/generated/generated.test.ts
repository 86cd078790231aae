/**
 * The short form of the gate `truth`. A slow machine changes what happens in a run, but the ledger changes with it.
 * @long It runs kafkajs against real clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isInFull } from '../../support/in-full.ts';
import type { Checked } from './checked.ts';
import { Ledger, TEST } from './ledger.ts';
import { checkMistakes, checkService, textOf } from './oracle.ts';
import { MISTAKES } from './mistakes.ts';
import { dutiesOf, ORDERS, outputsOf, planOf } from './plan.ts';
import { checkPrograms } from './programs/oracle.ts';
import { programPlanOf, type ProgramPlan } from './programs/plan.ts';
import { reportRules } from './report-rules.ts';
import { checkStatements } from './statements.ts';
import { truthOf } from './truth.ts';
import type { WatchedTest } from './watched-test.ts';

const test = suite('generated services');

function assertTrue(all: readonly Checked[]): void {
  assert.is(
    all
      .filter(({ errors }) => errors.length > 0)
      .map(textOf)
      .join('\n'),
    '',
  );
}

test('a false statement is an error, and so is one that no rule knows', () => {
  const { errors } = checkStatements('has 2, has 3. It may have 4.', [['has (\\d+)', (count) => count === '2']]);
  assert.match(errors.join('\n'), /^false statement "has 3" .*\nunknown statement "It may have 4\." .*$/);
});

test('a commit that rewinds a group while the report is made allows each lag between the two', () => {
  const ledger = new Ledger();
  const order = (offset: number) => ({ topic: 'orders', partition: 0, offset });
  const done = { client: 'biller', group: 'billing', got: [], topics: ['orders'], error: null };
  ledger.acts.push(
    { ...done, name: 'produce', began: 1, ended: 2, entries: [0, 1, 2, 3, 4, 5, 6].map(order) },
    { ...done, name: 'offsetCommit', began: 3, ended: 4, entries: [order(6)] },
    { ...done, name: 'offsetCommit', began: 100, ended: 101, entries: [order(4)] },
  );
  const watched = { ledger, beginning: { began: 0, ended: 0 } } as unknown as WatchedTest;
  const trueLagsAt = (began: number) => {
    const rules = reportRules(watched, { began, ended: began + 5, lines: [] }, {});
    const isTrue = (lag: number) => checkStatements(`billing: Empty, 0 members, lag ${lag}`, rules).errors.length === 0;
    return [0, 1, 2, 3, 4].filter(isTrue);
  };
  assert.equal([50, 100, 200].map(trueLagsAt), [[1], [1, 2, 3], [3]]);
});

test('a result that the stopped service still owed may be called lost only if its order was committed', () => {
  const plan = planOf(13);
  const ledger = new Ledger();
  const done = { group: 'billing', got: [], topics: ['orders'], error: null, began: 1, ended: 2 };
  const entries = ORDERS.map(({ id }, offset) => ({ topic: 'orders', partition: 0, offset, value: id }));
  ledger.acts.push({ ...done, client: TEST, name: 'produce', entries });
  for (const duty of dutiesOf(outputsOf(plan, ORDERS))) ledger.owed.add(duty);
  assert.equal(truthOf(plan, ledger).abandoned, []);
  ledger.acts.push({ ...done, client: 'biller', name: 'offsetCommit', entries: entries.slice(1, 2) });
  assert.equal(truthOf(plan, ledger).abandoned, dutiesOf(outputsOf(plan, ORDERS.slice(0, 1))));
});

if (isInFull)
  test('the report of each mistake has only true statements, and shows the mistake', async () => {
    const all = await checkMistakes({ from: 0, runs: Object.keys(MISTAKES).length, atOnce: 2 });
    assertTrue(all);
    assert.ok(all.filter(({ kind }) => kind === 'mistake visible').length >= 12, all.map(textOf).join('\n'));
  });

if (isInFull)
  test('drills permit no harm, fail no harmless pass, and say only what is true', async () => {
    const seeds = [14, 15, 16, 58];
    assert.equal(
      seeds.map(planOf).map(({ errors, isStrict }) => `${errors}, ${isStrict ? 'strict' : 'lax'}`),
      ['drop, lax', 'drop, strict', 'idempotent, strict', 'dead-letter, lax'],
    );
    const drills = await Promise.all(
      seeds.map((seed) => checkService(seed, seed === 16 ? ['ack-lost', 'evicted'] : ['write-refused'])),
    );
    assertTrue(drills.flat());
    assert.ok(drills.every((runs) => runs.some(({ checked }) => checked > 0)));
  });

if (isInFull)
  test('a consumer that skips or retries all that it cannot decode fails under one fault, and a careful one under none', async () => {
    const drills = await Promise.all([13, 34, 30].map((seed) => checkService(seed, ['unreadable', 'registry-outage'])));
    assertTrue(drills.flat());
    assert.equal(
      drills.map((runs) => runs.map(({ kind }) => kind.split(' ')[0]).join()),
      ['passed,failed', 'failed,passed', 'passed,passed'],
    );
  });

if (isInFull)
  test('a lost row and a dead worker are not permitted, and the write that a kill drops is named', async () => {
    const usual = { ...programPlanOf(1), output: 'topic', isStarted: true, partitions: 1, test: 'complete' } as const;
    const cases: [Partial<ProgramPlan>, string][] = [
      [{ output: 'database', commits: 'buffered', hasProducer: true, patienceMs: null }, 'service-killed-after-commit'],
      [{ commits: 'after', errors: 'dies', patienceMs: 5_000 }, 'coordinator-moved'],
      [{ commits: 'before', test: 'lax', patienceMs: null }, 'service-killed-after-delivery'],
    ];
    const drills = await Promise.all(cases.map(([own, fault]) => checkPrograms({ ...usual, ...own }, [fault])));
    assertTrue(drills.flat());
    assert.equal(
      drills.flat().map(({ kind }) => kind),
      ['failed with harm', 'failed with a dead worker', 'passed with a loss, named'],
    );
  });

test.run();
