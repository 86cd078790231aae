/** The table's scenarios in uvu, whose suites cannot be nested. Each group is a suite, and most share one cluster. */
import { testCluster } from 'conclave/uvu';
import { suite } from 'uvu';
import { clientOf, fail, OPTIONS, verbsOf } from './scenarios.cjs';

const groups = [];
const group = (scenario, define) => groups.push([suite(scenario), scenario, define]);
const lookingTests = (test, look, ...steps) => steps.forEach((step) => test(step, () => look(step)));
const nextGroup = (scenario, ...steps) => group(scenario, (test, { look }) => lookingTests(test, look, ...steps));

group('set-up', (test, { leave, look, lookAndLeave }) => {
  test.before(() => leave('prepared'));
  test.after(() => look('teardown'));
  for (const step of ['first', 'next']) test(step, () => lookAndLeave(step, 'left'));
});
group('hooks-of-each-test', (test, { leave, look, lookAndLeave }) => {
  test.before.each(() => leave('own'));
  test.after.each(() => lookAndLeave('after', 'late'));
  lookingTests(test, look, 'first', 'next');
});
group('set-up-throws', (test) => {
  test.before(() => cluster.topic('orders').send('half').then(fail));
  test('never runs', fail);
});
nextGroup('set-up-throws', 'next');
group('hook-before-throws', (test, { leave }) => {
  test.before.each(() => leave('left').then(fail));
  test('never runs', fail);
});
nextGroup('hook-before-throws', 'next', 'later');
group('hook-after-throws', (test, { leave }) => {
  test.after.each(fail);
  test('leaves', () => leave('left'));
});
nextGroup('hook-after-throws', 'next', 'later');
group('teardown-undoes', (test, { leave, look }) => {
  test.before(() => leave('prepared'));
  test.after(() => cluster.deleteTopic('teardown-undoes.prepared'));
  lookingTests(test, look, 'first');
});
nextGroup('teardown-undoes', 'next');
group('same-name', (test, { leave }) => test('leaves', () => leave('left')));
group('same-name', (test, { leave, look }) => {
  test.before(() => leave('prepared'));
  lookingTests(test, look, 'first', 'next');
});
const inUse = clientOf('leftover-in-use.left', () => cluster);
group('leftover-in-use', (test) => test('writes', inUse.write));
group('leftover-in-use', (test, { leave, look }) => {
  test.before(() => leave('prepared'));
  test('disconnects', inUse.disconnect);
  lookingTests(test, look, 'next');
});
const ofGroup = clientOf('leftover-of-group.left', () => cluster);
group('leftover-of-group', (test) => {
  test.after(ofGroup.disconnect);
  test('writes', ofGroup.write);
});
nextGroup('leftover-of-group', 'next');
group('last-hook', (test, { look }) => {
  test('passes', () => undefined);
  test.after(() => look('teardown'));
});

const cluster = testCluster(
  groups.map(([test]) => test),
  OPTIONS,
);
for (const [test, scenario, define] of groups) {
  define(
    test,
    verbsOf(scenario, () => cluster),
  );
  test.run();
}

const first = suite('hooks-declared-first');
const { leave, look, lookAndLeave } = verbsOf('hooks-declared-first', () => own);
first.before(() => leave('prepared'));
first.after(() => look('teardown'));
first.before.each(() => leave('own'));
first.after.each(() => lookAndLeave('after', 'late'));
const own = testCluster(first, OPTIONS);
lookingTests(first, look, 'first', 'next');
first.run();
