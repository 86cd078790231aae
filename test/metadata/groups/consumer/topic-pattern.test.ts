/** Regular expressions for the names of topics, compared with those of JavaScript where both mean the same. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isTopicPattern, topicPattern } from '../../../../src/metadata/groups/consumer/topic-pattern.ts';
import { runsOf } from '../../../support/in-full.ts';

const test = suite('groups: topic patterns');

test('the whole name must match', () => {
  const found = (text: string): string[] =>
    ['orders', 'orders.eu', 'Orders', 'pay_1', 'a-b', 'a+b'].filter((name) => topicPattern(text).matches(name));
  assert.equal(found('order'), []);
  assert.equal(found('orders'), ['orders']);
  assert.equal(found('^orders$'), ['orders']);
  assert.equal(found('(?i)ORDERS'), ['orders', 'Orders']);
  assert.equal(found('(?i:o)rders(\\.(?P<region>eu|us))?'), ['orders', 'orders.eu', 'Orders']);
  assert.equal(found('\\Qa+b\\E'), ['a+b']);
  assert.equal(found('[[:alpha:]]+_\\d|a[+-]b'), ['pay_1', 'a-b', 'a+b']);
  assert.equal(found('[^a-z]\\w{5,}?'), ['Orders']);
  assert.equal(found(''), []);
});

test('what RE2 refuses is refused', () => {
  const refused = ['(', ')', 'a)', '[a', '*', 'a**', 'a{2}{3}', '(?=a)', '(?<!a)b', '\\1', 'a\\', '[b-a]', 'x{1001}'];
  assert.equal(
    refused.filter((text) => isTopicPattern(text)),
    [],
  );
  assert.is(isTopicPattern('((a{1000}){1000}){1000}'), false, 'it would be too long');
  assert.is(isTopicPattern('('.repeat(5_000)), false);
});

test('expressions that would keep a backtracking engine busy for years are decided', () => {
  const name = `${'a'.repeat(248)}b`;
  for (const text of ['(a+)+c', '(a|aa)*c', '(.*)*(.*)*(.*)*c', '(a?){200}a{200}']) {
    assert.is(topicPattern(text).matches(name), false);
  }
});

test('nested repetitions of nothing are decided, although they never reach the limit of steps', () => {
  for (const nothing of ['()', '(?i)', '(b{0})', '(\\Q\\E)']) {
    const pattern = topicPattern(`(((${nothing}{1000}){1000}){1000}){1000}a`);
    assert.equal([pattern.matches('a'), pattern.matches('ba')], [true, false]);
  }
});

test('expressions that re2js reads differently keep their results, since logs may hold them', () => {
  for (const text of ['a{01}', 'a|{2}', 'a|\\é', '(a{1,40}){1,40}'])
    assert.ok(topicPattern(text, 10).matches('a'), text);
  for (const text of ['.(?i)+', '\\Qa\\E{2}']) {
    assert.equal([topicPattern(text, 10).matches('aa'), topicPattern(text).matches('aa')], [false, true], text);
  }
  for (const text of ['a|{2}', 'a|(?i)*'])
    assert.ok(topicPattern(text).isLenient && topicPattern(text).matches('a'), text);
});

test("the rest of Kafka's syntax is known since rules 11", () => {
  for (const text of ['\\ba\\b', '\\pL', '\\P{Lu}', '\\141', '(?U)a', '[^[:space:]]+', '\\Qab\\E?']) {
    assert.equal([isTopicPattern(text, 10), topicPattern(text).matches('a')], [false, true], text);
  }
  assert.equal(
    ['a\\b.*', 'a\\B.*'].map((text) => topicPattern(text).matches('a-b')),
    [true, false],
  );
});

const atom = fc.constantFrom('a', 'b', '.', '[ab]', '[^a]', '\\.', '^', '$', '\\w', '\\b', '\\B');
const { expression } = fc.letrec<{ expression: string }>((tie) => ({
  expression: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    atom,
    fc.tuple(tie('expression'), tie('expression')).map(([one, other]) => one + other),
    fc.tuple(tie('expression'), tie('expression')).map(([one, other]) => `(?:${one}|${other})`),
    fc
      .tuple(tie('expression'), fc.constantFrom('*', '+', '?', '{2}', '{1,}', '{0,2}', '*?'))
      .map(([each, count]) => `(${each})${count}`),
  ),
}));

test('an expression means the same as in JavaScript', async () => {
  const name = fc.array(fc.constantFrom('a', 'b', '.', '-'), { minLength: 1, maxLength: 6 }).map((all) => all.join(''));
  await fc.assert(
    fc.property(expression, name, (text, topic) => {
      assert.is(topicPattern(text).matches(topic), new RegExp(`^(?:${text})$`).test(topic), `${text} on ${topic}`);
    }),
    { numRuns: runsOf(5_000), seed: 1 },
  );
});

test.run();
