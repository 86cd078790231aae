/** After its topic was replaced, a clear waits for the next fetch of a slow member. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerSet } from '../../../../src/cluster/kafka/hosts/broker-set.ts';
import { LOOKUP_TIMEOUT_MS } from '../../../../src/kafka/broker/wait-durations.ts';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { PartitionClient } from '../../../support/kafka/partition-client.ts';
import { pause } from '../../../support/runtime/pause.ts';
import { recordWaits } from '../../../support/runtime/recorded-waits.ts';
import { warningsOf } from '../../../support/warnings.ts';

const test = suite('a clear after a replaced topic');

const clearReplacedTopic = () =>
  withCluster('replaced topic', { nodes: 1, brokers: 1, proposalTimeoutMs: 120_000 }, async (cluster) => {
    await cluster.topic('orders').send(['a', 'b']);
    const member = await PartitionClient.open(cluster, 'orders');
    await member.join('billing', 'one');
    await cluster.clear();
    await cluster.store().deleteTopic('orders');
    await cluster.store().createTopic('orders', { partitions: 1, replicationFactor: 1 });
    // The member takes its new assignment, so that only its fetch is missing.
    await member.join('billing', 'one');
    const fetcher = await PartitionClient.open(cluster, 'orders');
    const clearing = cluster.clear({ waitForCommits: ['*'] });
    const reason = 'group billing has not fetched all its partitions';
    await recordWaits(cluster, (reasons) => eventually(() => reasons.has(reason), reason));
    // A clear that gives up also reports nothing as busy, but warns.
    const warnings = await warningsOf(async () => {
      // Like a consumer, it keeps fetching, since a later step of the clear needs a later fetch.
      const fetchAgain = () => fetcher.fetch(0, { maxWaitMs: 50 }).then(() => false);
      await eventually(() => Promise.race([clearing.then(() => true), fetchAgain()]), 'the clear ends', 60_000);
      assert.equal(await clearing, { busy: [] });
    });
    assert.equal(warnings, []);
    // Waits for the fetch in flight, which a close would reject.
    await fetcher.fetch(0);
    for (const { connection } of [member, fetcher]) connection.close();
  });

test('waits for the next fetch of a slow member', clearReplacedTopic);

test('also waits if the brokers respond slowly', async () => {
  const activity = Reflect.get(BrokerSet.prototype, 'activity');
  BrokerSet.prototype.activity = async function (...given) {
    await pause(LOOKUP_TIMEOUT_MS + 100);
    return activity.apply(this, given);
  };
  await clearReplacedTopic().finally(() => (BrokerSet.prototype.activity = activity));
});

test.run();
