/**
 * A folder that 64cab531 wrote and could not open. Its snapshots have a topic that was modified before its creation,
 * and the log after them clears topics whose `extra` keys are not sorted. See `write-cleared-folder.ts`.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { recover } from '../../src/index.ts';
import { equalState, withCluster } from '../support/clusters.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { readFixture, restoreFiles, type ClearedFixture } from './fixture.ts';

const test = suite('a data folder that was cleared');

const { files, topics } = readFixture('cleared-64cab531') as ClearedFixture;

function assertWhole(dataDir: string): Promise<void> {
  return withCluster('cleared folder', { brokers: 1, dataDir, proposalTimeoutMs: 60_000 }, async (cluster) => {
    for (const { name } of topics) {
      const messages = await cluster.topic(name).messages({ atLeast: 1, timeoutMs: 120_000 });
      assert.equal(
        messages.map(({ value }) => value),
        [name],
      );
    }
    await equalState(cluster);
    assert.equal(await cluster.store().listTopics(), topics);
  });
}

test('it opens with its messages, and with the topics that the release last reported', () =>
  withDataDir(async (dataDir) => {
    assert.ok(topics.some(({ createdAt, modifiedAt }) => modifiedAt < createdAt));
    restoreFiles(files, dataDir);
    await assertWhole(dataDir);
  }));

test('it can be recovered from one node', () =>
  withDataDir(async (dataDir) => {
    restoreFiles(files, dataDir);
    await recover(dataDir, { fromNode: 1, acceptDataLoss: true });
    await assertWhole(dataDir);
  }));

test.run();
