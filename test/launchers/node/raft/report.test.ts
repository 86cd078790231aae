/** The events in the report of a failed test. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../../src/index.ts';
import { MachineCluster } from '../../../../src/launchers/node/clusters/machine-cluster.ts';
import type { ClusterOwner } from '../../../../src/launchers/node/clusters/managed-cluster.ts';

const test = suite('report of a failed test');

const owner: ClusterOwner = {
  catchUp: () => null,
  noteUse: () => undefined,
  longestWaitMs: () => Infinity,
  noteStart: () => undefined,
  blame(error) {
    throw error;
  },
};

test('it has the last twenty events with their times, one line for a partition or a heal, and no handshakes', async () => {
  const fixture = new MachineCluster(
    { regions: [[1, 2]], linkDelayMs: 1, electionTimeoutMs: 60_000 },
    owner,
    'testStore',
  );
  const cluster = fixture.createHandle() as Cluster;
  fixture.announceTest(test);
  try {
    await fixture.start();
    for (let delayMs = 1; delayMs <= 20; delayMs += 1) await cluster.link(1, 2).setFaults({ delayMs });
    await cluster.partition([[1], [2, 3]]);
    await cluster.heal();
    const events = (await fixture.explain()).flatMap((line) => /^ {2}[\d:.]{12} {2}\w+ +(.*)/.exec(line)?.[1] ?? []);
    assert.is(events.length, 20);
    assert.equal(events.slice(-3), [
      'link 1-2 is delayed by 20 ms',
      'network partitioned: 1 | 2, 3',
      'all links healed',
    ]);
    const follower = cluster.node(((await cluster.waitForLeader()).id % 3) + 1);
    await follower.kill();
    await follower.restart();
    await cluster.waitForHealthy({ timeoutMs: 60_000 });
    assert.ok(cluster.recentEvents().some(({ change }) => change === 'connected'));
    assert.not.match((await fixture.explain()).join('\n'), /link +link .*connected/);
  } finally {
    await fixture.stop(new Error('The test has ended.'));
  }
});

test.run();
