/** The threads of a cluster leave the output streams of the process alone. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../support/clusters.ts';

const test = suite('output of threads');

const listeners = (): number[] =>
  [process.stdout, process.stderr].flatMap((stream) =>
    ['error', 'close', 'finish', 'unpipe'].map((event) => stream.listenerCount(event)),
  );

test('a cluster adds no listeners, which would make the next pipe warn of a leak', async () => {
  const before = listeners();
  await withCluster('output', { nodes: 1, brokers: 1 }, async () => assert.equal(listeners(), before));
});

test.run();
