/** The part of a group's lag that lies before the log start offset. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { kafkaInternals, type KafkaInternals } from '../../../src/cluster/kafka/internals.ts';
import type { Cluster, ConsumerGroup } from '../../../src/index.ts';
import { withDeletedLag } from '../../../src/service/results/deleted-lag.ts';
import type { Served } from '../../../src/service/served.ts';

const test = suite('service: deleted lag');

test('each partition has its deleted lag, and the group their sum', async () => {
  const cluster = {} as Cluster;
  const endOffsets: KafkaInternals['endOffsets'] = () => Promise.resolve([5, 2, 9]);
  kafkaInternals.set(cluster, { endOffsets } as KafkaInternals);
  const partitions = [0, 1, 2].map((partition) => ({ topic: 'a', partition, offset: 2, endOffset: 10, unread: 8 }));
  const [first, second, third] = partitions;
  assert.equal(await withDeletedLag({ cluster } as Served, [{ partitions } as ConsumerGroup]), [
    { partitions: [{ ...first, deletedLag: 3 }, second, { ...third, deletedLag: 7 }], deletedLag: 10 },
  ]);
});

test.run();
