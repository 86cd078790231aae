/** The messages of a metadata-store to subscribers of its changes: their order, their credit, and their first index. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { watchLimits } from '../../../src/metadata/watching/limits.ts';
import { readChanges } from '../../../src/metadata/watching/posted-changes.ts';
import { leaderChange, registration, Replica, topic } from './replica.ts';
import type { Posted } from './replica.ts';

const test = suite('metadata: publisher of changes');

function indexesIn(messages: readonly Posted<'subscription:changes'>[]): number[] {
  return messages.flatMap(({ records: changes }) =>
    changes === null ? [] : Array.from(readChanges(changes), ({ index }) => index),
  );
}

/** Entries 1 to 3: a broker, a topic, and a refused operation. */
function begun(): Replica {
  const replica = new Replica();
  replica.apply(registration(1), topic('t'), topic('t'));
  return replica;
}

/** Applies this many leader changes, a few at a time. */
function change(replica: Replica, count: number): void {
  for (let done = 0; done < count; done += 100) {
    const operations = Array.from({ length: Math.min(100, count - done) }, (_, at) => {
      return leaderChange('t', 0, replica.index + at + 10);
    });
    replica.apply(...operations);
  }
}

test('kept changes are sent at once, and later ones when they are applied', () => {
  const replica = begun();
  replica.subscribe('changes', 1);
  const first = replica.takenOf('subscription:changes');
  assert.equal(indexesIn(first), [2]);
  assert.is(first.at(-1)?.throughIndex, 3, 'what changed nothing has been told of too');
  replica.apply(leaderChange('t', 0, 2), leaderChange('t', 0, 2), leaderChange('t', 0, 3));
  const next = replica.takenOf('subscription:changes');
  assert.equal([next.length, ...indexesIn(next)], [1, 4, 6]);
});

test('a subscriber that is ahead of this store waits for new changes', () => {
  const replica = begun();
  replica.subscribe('changes', 5);
  replica.apply(leaderChange('t', 0, 2), leaderChange('t', 0, 3));
  assert.equal(replica.taken(), []);
  replica.apply(leaderChange('t', 0, 4));
  assert.equal(indexesIn(replica.takenOf('subscription:changes')), [6]);
});

test('nothing is sent beyond the credit, and all waiting changes are sent with the next one', () => {
  const replica = begun();
  replica.subscribe('changes', 3, { credit: 2 });
  for (let epoch = 2; epoch < 10; epoch += 1) replica.apply(leaderChange('t', 0, epoch));
  assert.equal(indexesIn(replica.takenOf('subscription:changes')), [4, 5]);
  replica.receive({ kind: 'subscription:credit', subscription: 1, messages: 1 });
  assert.equal(indexesIn(replica.takenOf('subscription:changes')), [6, 7, 8, 9, 10, 11]);
  replica.apply(leaderChange('t', 0, 10));
  assert.equal(replica.taken(), []);
});

test('a message has a limited number of changes and of records', () => {
  const replica = begun();
  const records = watchLimits.maxRecordsPerMessage - 1;
  replica.apply(topic('large', records - 1), topic('small', 1), topic('larger', 2 * records), topic('last', 1));
  replica.subscribe('changes', 3);
  assert.equal(
    replica.takenOf('subscription:changes').map((message) => indexesIn([message])),
    [[4], [5], [6], [7]],
  );
  change(replica, watchLimits.maxChangesPerMessage + 1);
  replica.taken();
  replica.subscribe('changes', 7);
  assert.equal(
    replica.takenOf('subscription:changes').map((message) => indexesIn([message]).length),
    [watchLimits.maxChangesPerMessage, 1],
  );
});

test('a subscription from before the kept changes is Compacted, with the oldest possible index', () => {
  const replica = begun();
  change(replica, watchLimits.maxKeptChanges);
  replica.subscribe('changes', 1);
  const [ended, ...others] = replica.taken();
  assert.equal(others, []);
  assert.is(ended?.kind, 'subscription:unsubscribed');
  const { error } = ended as Posted<'subscription:unsubscribed'>;
  assert.equal([error.code, error.details], ['Compacted', { oldestIndex: 2 }]);
  replica.subscribe('changes', 2);
  assert.is(indexesIn(replica.takenOf('subscription:changes'))[0], 4, 'and from there on all is told');
});

test('a subscriber that does not read ends as SlowConsumer, with its position', () => {
  const replica = begun();
  replica.subscribe('changes', 3, { credit: 1 });
  change(replica, 100);
  assert.is(replica.takenOf('subscription:changes').at(-1)?.throughIndex, 103);
  change(replica, watchLimits.maxKeptChanges);
  assert.equal(replica.taken(), [], 'all that it missed is kept');
  change(replica, 1);
  const [ended] = replica.takenOf('subscription:unsubscribed');
  assert.equal([ended?.error.code, ended?.error.details], ['SlowConsumer', { resumeFrom: 103 }]);
  replica.receive({ kind: 'subscription:credit', subscription: 1, messages: 5 });
  assert.equal(replica.taken(), [], 'it has ended');
});

test('a snapshot leaves a gap: affected subscribers get Compacted, and others continue', () => {
  const ahead = begun();
  change(ahead, 7);
  const replica = begun();
  replica.subscribe('changes', 3, { subscription: 1 });
  replica.subscribe('changes', 10, { subscription: 2 });
  replica.restoreFrom(ahead);
  const [ended, ...others] = replica.taken();
  assert.equal(others, []);
  const { subscription, error } = ended as Posted<'subscription:unsubscribed'>;
  assert.equal([subscription, error.code, error.details], [1, 'Compacted', { oldestIndex: 10 }]);
  change(replica, 1);
  const [message] = replica.takenOf('subscription:changes');
  assert.equal([message?.subscription, ...indexesIn(message ? [message] : [])], [2, 11]);
});

test('a cancelled subscription receives nothing', () => {
  const replica = begun();
  replica.subscribe('changes', 3, { subscription: 1 });
  replica.subscribe('changes', 3, { subscription: 2 });
  replica.receive({ kind: 'subscription:unsubscribe', subscription: 1 });
  change(replica, 1);
  assert.equal(
    replica.taken().map(({ subscription }) => subscription),
    [2],
  );
});

test('an image that has not changed is sent only up to the wanted index, and now and then', () => {
  const replica = begun();
  const indexes = (): number[] => replica.takenOf('subscription:image').map(({ index }) => index);
  replica.receive({
    kind: 'subscription:subscribe',
    subscription: 1,
    to: 'image',
    fromIndex: null,
    credit: 100,
    wantedIndex: 0,
  });
  assert.equal(indexes(), [3]);
  replica.apply(topic('t'));
  assert.equal(indexes(), []);
  replica.receive({ kind: 'subscription:want', subscription: 1, index: 5 });
  replica.apply(topic('t'));
  replica.apply(topic('t'));
  assert.equal(indexes(), [4, 5]);
  replica.apply(topic('other'));
  assert.equal(indexes(), [7]);
  for (let count = 0; count < 300; count += 1) replica.apply(topic('t'));
  assert.equal(indexes(), [7 + 256]);
});

test.run();
