/** The marks of `cluster.age()` stay small. `upgrade/broker-folder.test.ts` has those of older rules. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageAgedMs, withMessageMark, type MessageAges } from '../../src/metadata/message-ages.ts';
import { MAX_SETTING_LENGTH } from '../../src/metadata/limits.ts';
import { sizeOfChange } from '../../src/metadata/watching/kept-change.ts';
import { createTester } from './metadata-tester.ts';

const test = suite('the ages of messages');

test('over 10,000 calls, a partition keeps only the marks of the messages that it has', () => {
  const metadata = createTester(1);
  metadata.accept('create_topic', { name: 'days', partitions: 1, replicationFactor: 1 });
  const topicId = metadata.ask('get_topic', { name: 'days' })?.id ?? '';
  for (let day = 1; day <= 10_000; day += 1)
    metadata.accept('age_messages', { ms: 1, topics: [{ topicId, ends: [day], starts: [Math.max(0, day - 2)] }] });
  const stored = [...metadata.machine.image().settings.values()].map(({ values }) => values);
  assert.equal(stored, [{ messages: '[[9999,1,1],[10000,1,1]]' }]);
});

test('marks that pile up fit into a setting, and make no message older than it is', () => {
  let ages: MessageAges = [];
  const offset = 2 ** 52;
  const epoch = 2 ** 31 - 2_000;
  const ms = 2 ** 44;
  for (let call = 1; call <= 1_000; call += 1) ages = withMessageMark(ages, [offset + call, epoch + call, ms], 0);
  assert.ok(JSON.stringify(ages).length < MAX_SETTING_LENGTH);
  assert.is(messageAgedMs(ages, offset, epoch), 1_000 * ms);
  for (let calls = 1; calls <= 1_000; calls += 1)
    assert.ok(messageAgedMs(ages, offset + 1_000 - calls, epoch) <= calls * ms);
});

test('a long setting counts as many records among the changes that a store keeps', () => {
  const after = { kind: 'age', name: '', values: { marks: 'x'.repeat(32_000) } } as const;
  assert.is(sizeOfChange({ kind: 'settings', before: undefined, after }), 1_001);
});

test.run();
