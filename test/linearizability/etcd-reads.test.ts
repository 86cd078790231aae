/**
 * The part of `etcd.test.ts` that CI can afford: a history on one member of etcd, whose responses are held back.
 * @long It starts a real etcd.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { etcdProgram, startEtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { recordEtcdRun } from './etcd-run.ts';

const test = suite('reads on etcd');
const program = etcdProgram('a history with outdated responses of etcd');
const NAME = 'a read sees the write before it, even if an older response of etcd arrives in between';

if (program === null) test.skip(NAME);
else
  test(NAME, async () => {
    await using etcd = await startEtcdCluster(program, { size: 1 });
    const options = { seed: 5, operations: 100, processes: 2, faults: ['responsesHeld'] };
    const { problems } = await recordEtcdRun(etcd, { ...options, readsAre: 'linearizable' });
    assert.equal(problems, []);
  });

test.run();
