/** The controller's image follows brokers and members at once, but a change of topics or offsets costs it no copy. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createTester } from '../metadata-tester.ts';

const test = suite("the controller's image");

test('only a change of a broker or of a group itself makes a new one', () => {
  const { machine } = createTester(1);
  let index = 100;
  const renews = (type: string, data: object): boolean => {
    const before = machine.image();
    machine.begin();
    assert.ok('value' in machine.apply(Buffer.from(JSON.stringify({ type, data })), { index: (index += 1) }));
    machine.end();
    return machine.membershipImage() !== before;
  };
  const commit = (offset: number) =>
    renews('commit_offsets', { groupId: 'g', offsets: [{ topic: 't', partition: 0, offset }] });
  assert.not(renews('create_topic', { name: 't', partitions: 1, replicationFactor: 1 }));
  assert.ok(commit(1), 'the first commit creates the group');
  assert.not(commit(2));
  assert.ok(renews('update_broker', { id: 1, change: { rack: 'other' } }));
});

test.run();
