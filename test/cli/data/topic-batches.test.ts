/** How an import shares requests among its topics. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { batchTopics } from '../../../src/cli/data/topic-batches.ts';

const test = suite('import: batches of topics');

test('topics share a request within its limits, and only the refused one fails', async () => {
  const sizes: number[] = [];
  const error = { code: 'TopicExists', message: 'It exists.', retryable: false, details: {} };
  const create = batchTopics((topics) => {
    sizes.push(topics.length);
    return Promise.resolve(topics.map((topic) => ('isRefused' in topic ? { error } : {})));
  });
  const outcomes = await Promise.allSettled(
    Array.from({ length: 1_002 }, (_, at) => create(at === 1_001 ? { isRefused: true } : {})),
  );
  assert.equal(
    outcomes.flatMap(({ status }, at) => (status === 'rejected' ? at : [])),
    [1_001],
  );
  await Promise.all([1, 2, 3].map(() => create({ text: 'x'.repeat(200_000) })));
  assert.equal(sizes, [1_000, 2, 2, 1]);
});

test.run();
