/** The lists of the gate `kafka-tests`, and how results are judged by them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FAILURE_REASONS, check, kindOf, methodsToRun, parseList, type Result } from './lists.ts';
import { FOLDER } from './suites.ts';

const test = suite("the lists of Kafka's tests");
const read = (file: string): string => readFileSync(join(FOLDER, file), 'utf8');

test('each expected failure has an allowed reason, and a departure quotes the manual', () => {
  const manual = ['../../src/docs/reference/compatibility.md', '../comparison/departures/README.md'].map(read).join();
  for (const entry of parseList(read('expected-failures.txt'))) {
    assert.ok(FAILURE_REASONS.includes(kindOf(entry)), entry.reason);
    const quote = /"(.+)"/.exec(entry.reason)?.[1];
    if (kindOf(entry) === 'departure') assert.ok(quote !== undefined && manual.includes(quote), entry.reason);
  }
});

test('a failure that is not listed is unexpected, and a listed test that passes is outdated', () => {
  const expected = parseList('wording: Ours differs.\n  tools/A.one#2\n  tools/A.two\n  tools/B\n');
  const result = (method: string, run: number, failure: string): Result => ({
    owner: 'tools/A',
    ms: 0,
    method,
    run,
    failure,
  });
  const unexpected = [result('one', 1, 'no'), result('one', 21, 'no'), result('twoMore', 1, 'no')];
  assert.equal(check([...unexpected, result('one', 2, 'no'), result('two', 1, '')], expected), {
    passed: 1,
    excused: { wording: 1 },
    unexpected,
    outdated: [{ pattern: 'tools/A.two', reason: 'wording: Ours differs.' }],
  });
});

test('patterns choose suites, classes and methods', () => {
  const notRun = parseList('later: Not yet.\n  */*Share*\n  */*.*Share*\n');
  const chosen = (owner: string, wanted: string): string[] | null => {
    const source = methodsToRun(owner, [wanted], notRun);
    return source === null
      ? null
      : ['list', 'listAll', 'listShared'].filter((name) => new RegExp(`^${source}$`).test(name));
  };
  assert.equal(chosen('tools/GroupsTest', '*'), ['list', 'listAll']);
  assert.equal(chosen('tools/GroupsTest', 'tools/Gr*.list#2'), ['list']);
  assert.is(chosen('tools/GroupsTest', 'requests'), null);
  assert.is(chosen('tools/ShareTest', 'tools'), null);
});

test.run();
