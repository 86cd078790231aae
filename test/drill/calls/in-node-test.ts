/** A drill whose worker crashes, under a runner that listens for uncaught errors itself. */
import { test } from 'node:test';
import { drillCalls } from '../../../src/index.ts';

await test('a worker that crashes', () =>
  drillCalls({
    async run(cluster) {
      const read = cluster.store().listTopics();
      void read.then(() => undefined);
      await read.catch(() => undefined);
    },
  }).then(() => undefined));
