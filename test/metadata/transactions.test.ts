/** Transactions in the metadata: who may use a transactional id, how outcomes are decided, and what is stored. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { EndingTransaction } from '../../src/metadata/transactions/ending.ts';
import type { ProducerEpoch } from '../../src/metadata/transactions/transaction.ts';
import { createMetadataMachine } from '../../src/metadata/metadata-state-machine.ts';
import { joinBytes } from '../../src/consensus/state-machine/canonical-json.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';
import { createTester, TIME, type MetadataTester } from './metadata-tester.ts';

const ID = 'payments-1';
const offsets = [{ topic: 'orders', partition: 1, offset: 7 }];

function begin(rules = NEWEST_RULES): {
  metadata: MetadataTester;
  producer: { transactionalId: string } & ProducerEpoch;
} {
  const metadata = createTester(1);
  if (rules < NEWEST_RULES) {
    const machine = createMetadataMachine();
    machine.begin();
    machine.useRules(rules);
    machine.end();
    metadata.machine.restore(joinBytes(machine.capture().serialize()));
    metadata.accept('register_broker', { id: 1, addr: 'broker-1:9092', incarnationId: '1' });
  }
  metadata.accept('create_topic', { name: 'orders', partitions: 3, replicationFactor: 1 });
  return { metadata, producer: { transactionalId: ID, ...init(metadata) } };
}

function init(metadata: MetadataTester, unusedProducerId = 70, current?: ProducerEpoch): ProducerEpoch {
  const data = { transactionalId: ID, timeoutMs: 1_000, unusedProducerId };
  return metadata.accept('init_producer', current === undefined ? data : { ...data, current }) as ProducerEpoch;
}

const transactions = suite('transactions: outcome');

transactions('partitions and offsets are committed together, and once', () => {
  const { metadata, producer } = begin();
  const partitions = [{ topic: 'orders', partition: 2 }];
  assert.equal(metadata.accept('add_to_transaction', { ...producer, partitions }), { number: 1, timeoutMs: 1_000 });
  metadata.accept('add_offsets_to_transaction', { ...producer, groupId: 'g', offsets });
  assert.equal(metadata.ask('fetch_offsets', { groupId: 'g' }), []);
  assert.equal(metadata.ask('pending_offsets', { groupId: 'g' }), [{ topic: 'orders', partition: 1 }]);
  const end = { ...producer, commits: true, unusedProducerId: 71 };
  const ending = metadata.accept('end_transaction', end) as EndingTransaction;
  const { producerId, producerEpoch } = producer;
  const writer = { producerId, producerEpoch };
  assert.equal(ending, { ...writer, number: 1, commits: true, partitions, isOpen: true, writer });
  assert.equal(metadata.ask('fetch_offsets', { groupId: 'g' }), [{ ...offsets[0], metadata: '' }]);
  assert.equal(metadata.ask('pending_offsets', { groupId: 'g' }), []);
  assert.equal(metadata.accept('end_transaction', end), ending, 'a repeated call has the same answer');
  assert.is(metadata.reject('end_transaction', { ...end, commits: false }), 'InvalidTransaction');
  assert.is(metadata.reject('add_to_transaction', { ...producer, partitions }), 'TransactionEnding');
  metadata.accept('complete_transaction', { transactionalId: ID, number: 1 });
  assert.is((metadata.accept('end_transaction', end) as EndingTransaction).isOpen, false);
  assert.equal(metadata.accept('add_to_transaction', { ...producer, partitions }), { number: 2, timeoutMs: 1_000 });
});

transactions('an end with the number of an earlier transaction is refused, but not under rules 18', () => {
  for (const rules of [18, NEWEST_RULES]) {
    const { metadata, producer } = begin(rules);
    const end = { ...producer, commits: true, unusedProducerId: 71, number: 1 };
    metadata.accept('add_offsets_to_transaction', { ...producer, groupId: 'g', offsets });
    metadata.accept('end_transaction', end);
    metadata.accept('complete_transaction', { transactionalId: ID, number: 1 });
    metadata.accept('add_offsets_to_transaction', { ...producer, groupId: 'g', offsets });
    if (rules === 18) assert.is((metadata.accept('end_transaction', end) as EndingTransaction).number, 2);
    else assert.is(metadata.reject('end_transaction', end), 'InvalidTransaction');
  }
});

transactions('an aborted transaction leaves no offsets', () => {
  const { metadata, producer } = begin();
  metadata.accept('add_offsets_to_transaction', { ...producer, groupId: 'g', offsets });
  metadata.accept('end_transaction', { ...producer, commits: false, unusedProducerId: 71 });
  assert.equal(metadata.ask('fetch_offsets', { groupId: 'g' }), []);
});

transactions('offsets of a topic that was deleted in the meantime are left out', () => {
  const { metadata, producer } = begin();
  metadata.accept('add_offsets_to_transaction', { ...producer, groupId: 'g', offsets });
  metadata.accept('delete_topic', { name: 'orders' });
  metadata.accept('end_transaction', { ...producer, commits: true, unusedProducerId: 71 });
  assert.equal(metadata.ask('fetch_offsets', { groupId: 'g' }), []);
});

transactions('one that takes too long is aborted, and its producer is fenced', () => {
  const { metadata, producer } = begin();
  metadata.accept('add_to_transaction', { ...producer, partitions: [{ topic: 'orders', partition: 0 }] });
  const late = { transactionalId: ID, number: 1 };
  metadata.accept('abort_late_transaction', late, TIME + 10);
  assert.is(metadata.ask('get_transaction', { transactionalId: ID })?.state, 'Ongoing');
  metadata.accept('abort_late_transaction', late, TIME + 5_000);
  const aborted = metadata.ask('get_transaction', { transactionalId: ID });
  assert.is(aborted?.state, 'PrepareAbort');
  assert.is(aborted?.ending?.writer.producerEpoch, producer.producerEpoch + 1);
  const end = { ...producer, commits: true, unusedProducerId: 71 };
  assert.is(metadata.reject('end_transaction', end), 'ProducerFenced');
});

for (const rules of [10, 11]) {
  transactions(`under rules ${rules}, a producer goes on after a timeout: ${String(rules >= 11)}`, () => {
    const { metadata, producer } = begin(rules);
    const { transactionalId, ...current } = producer;
    metadata.accept('add_to_transaction', { ...producer, partitions: [] });
    metadata.accept('abort_late_transaction', { transactionalId, number: 1 }, TIME + 5_000);
    metadata.accept('complete_transaction', { transactionalId, number: 1 });
    const answers = [
      metadata.apply('end_transaction', { ...producer, commits: false, raisesEpoch: true, unusedProducerId: 71 }),
      metadata.apply('init_producer', { transactionalId, timeoutMs: 1_000, unusedProducerId: 71, current }),
    ];
    const expected = rules >= 11 ? 1 : 'ProducerFenced';
    const outcomes = answers.map((each) =>
      'error' in each ? each.error.code : (each.value as ProducerEpoch).producerEpoch,
    );
    assert.equal(outcomes, [expected, expected]);
  });

  transactions(`under rules ${rules}, a later commit counts before a pending offset: ${String(rules >= 11)}`, () => {
    const { metadata, producer } = begin(rules);
    const other = { transactionalId: 'other', producerId: 80, producerEpoch: 0 };
    metadata.accept('init_producer', { transactionalId: 'other', timeoutMs: 1_000, unusedProducerId: 80 });
    const at = (offset: number, ...partitions: number[]) => ({
      groupId: 'g',
      offsets: partitions.map((partition) => ({ topic: 'orders', partition, offset })),
    });
    metadata.accept('add_offsets_to_transaction', { ...producer, ...at(1, 0, 1, 2) });
    metadata.accept('commit_offsets', at(2, 0), TIME + 1);
    metadata.accept('add_offsets_to_transaction', { ...other, ...at(3, 1) }, TIME + 2);
    for (const each of [producer, other]) {
      metadata.accept('end_transaction', { ...each, commits: true, unusedProducerId: 71 }, TIME + 3);
    }
    const committed = metadata.ask('fetch_offsets', { groupId: 'g' }).map(({ offset }) => offset);
    assert.equal(committed, [rules >= 11 ? 2 : 1, 3, 1]);
  });
}

const producers = suite('transactions: producers');

producers('the next producer with the same id fences the one before it, and aborts its transaction', () => {
  const { metadata, producer } = begin();
  metadata.accept('add_to_transaction', { ...producer, partitions: [] });
  assert.equal(init(metadata, 71), { ending: true });
  assert.equal(init(metadata, 71), { ending: true }, 'until it has ended');
  metadata.accept('complete_transaction', { transactionalId: ID, number: 1 });
  assert.equal(init(metadata, 71), { producerId: 70, producerEpoch: 2 });
  assert.is(metadata.reject('add_to_transaction', { ...producer, partitions: [] }), 'ProducerFenced');
  const unknown = { ...producer, producerId: 99, partitions: [] };
  assert.is(metadata.reject('add_to_transaction', unknown), 'UnknownProducer');
});

producers('a producer that goes on after an error gets its next epoch, also when it repeats the request', () => {
  const { metadata, producer } = begin();
  const { producerId, producerEpoch } = producer;
  const current = { producerId, producerEpoch };
  metadata.accept('add_to_transaction', { ...producer, partitions: [] });
  assert.equal(init(metadata, 71, current), { ending: true });
  metadata.accept('complete_transaction', { transactionalId: ID, number: 1 });
  assert.equal(init(metadata, 71, current), { producerId, producerEpoch: 1 });
  assert.equal(init(metadata, 71, current), { producerId, producerEpoch: 1 });
  assert.equal(init(metadata, 71, { producerId, producerEpoch: 1 }), { producerId, producerEpoch: 2 });
  const data = { transactionalId: ID, timeoutMs: 1_000, unusedProducerId: 71, current };
  assert.is(metadata.reject('init_producer', data), 'ProducerFenced');
});

producers('after the last epoch the producer gets another id', () => {
  const { metadata } = begin();
  const text = new TextDecoder().decode(joinBytes(metadata.machine.capture().serialize()));
  metadata.machine.restore(new TextEncoder().encode(text.replace('"producerEpoch":0', '"producerEpoch":32765')));
  assert.equal(init(metadata, 71), { producerId: 70, producerEpoch: 32_766 });
  assert.equal(init(metadata, 71), { producerId: 71, producerEpoch: 0 });
});

producers('with rising epochs, each transaction ends under the next one', () => {
  const { metadata, producer } = begin();
  metadata.accept('add_to_transaction', { ...producer, partitions: [] });
  const end = { ...producer, commits: true, raisesEpoch: true, unusedProducerId: 71 };
  const ending = metadata.accept('end_transaction', end) as EndingTransaction;
  assert.is(ending.producerEpoch, 1);
  assert.is(ending.writer.producerEpoch, 1);
  assert.equal(metadata.accept('end_transaction', end), ending);
});

const stored = suite('transactions: stored');

stored('a snapshot keeps them, and a state without them is written as before', () => {
  const { metadata, producer } = begin();
  metadata.accept('add_to_transaction', { ...producer, partitions: [{ topic: 'orders', partition: 2 }] });
  metadata.accept('add_offsets_to_transaction', { ...producer, groupId: 'g', offsets });
  const bytes = joinBytes(metadata.machine.capture().serialize());
  const restored = createMetadataMachine();
  restored.restore(bytes);
  assert.is(restored.digest(), metadata.machine.digest());
  assert.equal(joinBytes(restored.capture().serialize()), bytes);
  const empty = createMetadataMachine();
  assert.not.match(new TextDecoder().decode(joinBytes(empty.capture().serialize())), /transactions/);
});

transactions.run();
producers.run();
stored.run();
