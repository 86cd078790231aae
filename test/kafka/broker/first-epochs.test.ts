/** The memory of deleted topics' first leader epochs is bounded. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FirstEpochs, MAX_REMEMBERED_TOPICS } from '../../../src/kafka/broker/first-epochs.ts';

const test = suite('first epochs');

test('a broker forgets the oldest deleted topic, and no existing one', () => {
  const epochs = new FirstEpochs();
  epochs.noteTopic('kept', 'id', 1);
  for (let number = 0; number <= MAX_REMEMBERED_TOPICS; number += 1) {
    epochs.noteTopic(`t${number}`, `id${number}`, 1);
    epochs.noteDeletion(`t${number}`);
  }
  assert.equal(
    ['kept', 't0', 't1'].map((name) => epochs.ofNewTopic(name)),
    [1, 0, 1],
  );
});

test.run();
