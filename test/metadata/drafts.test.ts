/** A follower keeps one draft through many batches, and a leader makes an image after each. Both must agree. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MAX_TRANSACTIONS } from '../../src/metadata/limits.ts';
import type { MetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { encodeJson } from './metadata-tester.ts';
import { createNewestMachine } from './newest-machine.ts';

type Operation = readonly [type: string, data: object];

let index = 0;

function applyAll(machine: MetadataMachine, operations: readonly Operation[]) {
  machine.begin();
  const answers = operations.map(([type, data]) => machine.apply(encodeJson({ type, data }), { index: ++index }));
  machine.end();
  return answers.map((answer) => ('error' in answer ? answer.error.code : 'ok'));
}

const init = (id: number): Operation => [
  'init_producer',
  { transactionalId: `id-${id}`, timeoutMs: 1_000, unusedProducerId: id },
];

test('an id that has changed since the last image counts once against the limit', () => {
  const machine = createNewestMachine();
  applyAll(
    machine,
    Array.from({ length: MAX_TRANSACTIONS - 1 }, (_, id) => init(id)),
  );
  machine.image();
  const answers = applyAll(machine, [init(0), init(MAX_TRANSACTIONS), init(MAX_TRANSACTIONS + 1)]);
  assert.equal(answers, ['ok', 'ok', 'Overloaded']);
});

test('only the brokers of the last batch wake their readers', () => {
  const machine = createNewestMachine();
  applyAll(machine, [['register_broker', { id: 1, addr: 'one:9092' }]]);
  assert.is(machine.changedKeys().size, 1);
  applyAll(machine, [['create_topic', { name: 'orders', partitions: 1, replicationFactor: 1 }]]);
  assert.is(machine.changedKeys().size, 0);
});

for (const readsAfter of [0, 1, 2, 3, 4, 5]) {
  test(`a deleted group loses its pending offsets, with an image made after batch ${readsAfter}`, () => {
    const machine = createNewestMachine();
    const producer = { transactionalId: 'id-7', producerId: 7, producerEpoch: 0 };
    const pending = (groupId: string): Operation => [
      'add_offsets_to_transaction',
      { ...producer, groupId, offsets: [{ topic: 'orders', partition: 0, offset: 1 }] },
    ];
    const operations: Operation[] = [
      ['register_broker', { id: 1, addr: 'one:9092' }],
      ['create_topic', { name: 'orders', partitions: 1, replicationFactor: 1 }],
      init(7),
      pending('gone'),
      pending('kept'),
      ['delete_group', { groupId: 'gone' }],
    ];
    for (const [position, operation] of operations.entries()) {
      assert.equal(applyAll(machine, [operation]), ['ok']);
      if (position === readsAfter) machine.query({ type: 'pending_offsets', groupId: 'gone' });
    }
    assert.equal(machine.query({ type: 'pending_offsets', groupId: 'gone' }), { value: [] });
    const kept = machine.query({ type: 'pending_offsets', groupId: 'kept' });
    assert.equal(kept, { value: [{ topic: 'orders', partition: 0 }] });
  });
}

test.run();
