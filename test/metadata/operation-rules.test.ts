/** Each operation exists from its version of the rules on, and released versions keep their results. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { joinBytes } from '../../src/consensus/state-machine/canonical-json.ts';
import { OPERATION_TYPES } from '../../src/metadata/apply.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';
import { createTester, TIME } from './metadata-tester.ts';

const test = suite('metadata: operations and rules');

/** How many operations each released version knows. Append to this list after a release, and never change it. */
const RELEASED_COUNTS = [30, 30, 30, 30, 30, 32, 32, 32, 40, 42, 43, 45, 45, 52, 54, 54, 54];

function knownOperations(rules: number) {
  return OPERATION_TYPES.filter((type) => {
    const result = createTester(0, rules).applyAny({ type, data: {} });
    return 'value' in result || result.error.code !== 'UnknownOperation';
  });
}

test('no operation is added to a released version of the rules', () => {
  const counts = RELEASED_COUNTS.map((_, rules) => knownOperations(rules).length);
  assert.equal(counts, RELEASED_COUNTS, 'A new operation needs a new version in src/base/versions/rules.ts.');
  assert.equal(knownOperations(NEWEST_RULES), OPERATION_TYPES);
});

const EXTRA = { 'max.message.bytes': '5000', 'cleanup.policy': 'compact' };
const ORDERS = { name: 'orders', partitions: 1, replicationFactor: 1, config: { extra: EXTRA } };

/** The topic's modification time after a clear whose baseline differs in `changes`. */
function clearedAt(rules: number, timestamp: number, changes: object, { isRestored = false } = {}) {
  const tester = createTester(1, rules);
  tester.accept('create_topic', ORDERS);
  if (isRestored) tester.machine.restore(joinBytes(tester.machine.capture().serialize()));
  const baseline = { topics: [{ ...ORDERS, ...changes }], settings: [] };
  const kept = { topics: ['orders'], groups: [], transactionalIds: [], renewedTopics: [] };
  tester.accept('clear_metadata', { baseline, ...kept }, timestamp);
  return tester.ask('get_topic', { name: 'orders' })?.modifiedAt;
}

test('another order of settings is a change only before rules 16', () => {
  const reordered = { config: { extra: Object.fromEntries(Object.entries(EXTRA).reverse()) } };
  assert.is(clearedAt(15, TIME + 1, reordered), TIME + 1);
  assert.is(clearedAt(16, TIME + 1, reordered), TIME);
});

test('under rules 15, a clear after a snapshot has the result that it had without the snapshot', () => {
  assert.is(clearedAt(15, TIME + 1, {}), TIME);
  assert.is(clearedAt(15, TIME + 1, {}, { isRestored: true }), TIME);
});

test('a clear moves the modification time back only before rules 16', () => {
  for (const changes of [{ config: {} }, { partitions: 2 }]) {
    assert.is(clearedAt(15, TIME - 1, changes), TIME - 1);
    assert.is(clearedAt(16, TIME - 1, changes), TIME);
  }
});

test.run();
