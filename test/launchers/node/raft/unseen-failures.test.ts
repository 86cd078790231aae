/**
 * Which failures of a state machine fail a test of `testCluster()`.
 * @long Each test starts a cluster.
 */
import { rejects } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { MachineFailures } from '../../../../src/cluster/replicas/machine-failures.ts';
import { invalid } from '../../../../src/base/errors/errors.ts';
import { UnseenFailures } from '../../../../src/launchers/node/clusters/unseen-failures.ts';
import { eventually } from '../../../support/deadline.ts';
import { asOneTest } from '../../../support/fixtures.ts';
import stamps from '../../../support/machines/stamping-machine.ts';
import { withDataDir } from '../../../support/storage/data-dirs.ts';
import { warningsOf } from '../../../support/warnings.ts';
import { inRepository } from '../../programs.ts';

const test = suite('unseen failures');
const OPTIONS = {
  stateMachine: pathToFileURL(inRepository('test/launchers/node/raft/sum.cjs')),
  proposalTimeoutMs: 60_000,
};
const CRASH = Uint8Array.of(1, 3, 1);
const DIVERGE = Uint8Array.of(1, 3);

test('a divergence shows the call that caused it, and an earlier status does not excuse it', () =>
  rejects(
    asOneTest(OPTIONS, async function diverge(cluster) {
      // As the leader, node 3 would count as the sound one.
      await cluster.transferLeadership(1);
      await cluster.status();
      await cluster.propose(DIVERGE);
    }),
    { stack: /Node 3 has diverged.*\n +at diverge / },
  ));

test('a divergence in a far region is found, although the last entry takes over a second to get there', () =>
  rejects(
    asOneTest({ ...OPTIONS, regions: [[1, 2]], linkDelayMs: 1_100, preferredLeaders: [1, 2] }, (cluster) =>
      cluster.propose(DIVERGE),
    ),
    /Node 3 has diverged/,
  ));

test('compareResults: false excuses a divergence, but no crash', async () => {
  const options = { ...OPTIONS, compareResults: false };
  await asOneTest(options, (cluster) => cluster.propose(DIVERGE));
  await rejects(
    asOneTest(options, (cluster) => cluster.propose(CRASH)),
    /Node 3 has crashed/,
  );
});

test('a crash that a status has shown passes', async () => {
  await asOneTest(OPTIONS, async (cluster) => {
    await cluster.propose(CRASH);
    await eventually(async () => (await cluster.status()).problems.join().includes('planted'), 'the crash');
  });
  await asOneTest(OPTIONS, async (cluster) => {
    await cluster.propose(CRASH);
    await eventually(async () => (await cluster.node(3).status()).role === 'stopped', 'the crash');
  });
});

test('an event counts only once the test has read it', async () => {
  await asOneTest(OPTIONS, async (cluster) => {
    const events = cluster.events();
    await cluster.propose(CRASH);
    for await (const { change, node } of events) {
      if (change !== 'stopped') continue;
      assert.is(node, 3);
      break;
    }
  });
  await rejects(
    asOneTest(OPTIONS, (cluster) => (cluster.events(), cluster.propose(CRASH))),
    /has crashed/,
  );
});

test('a rejected call counts only if it reports the crash', async () => {
  await asOneTest({ ...OPTIONS, nodes: 1 }, (cluster) => rejects(cluster.propose(Uint8Array.of(1, 1, 1)), /planted/));
  const unrelated = asOneTest(OPTIONS, async (cluster) => {
    await cluster.propose(CRASH);
    await rejects(cluster.propose(CRASH, { node: 9 }), { code: 'NodeNotFound' });
  });
  await rejects(unrelated, /has crashed/);
});

test('an error that only has the words of a failure does not excuse it', async () => {
  const failures = new MachineFailures();
  failures.addStateDifference('state.sum differs');
  const unseen = new UnseenFailures(() => failures.list());
  await rejects(unseen.observe('client', Promise.reject(invalid('Its replicas have diverged.'))) as Promise<never>);
  assert.ok(unseen.take());
});

test('a wait that fails because of a crash or a divergence has shown it', async () => {
  await asOneTest(OPTIONS, async (cluster) => {
    await cluster.propose(CRASH);
    const wait = () => cluster.waitForHealthy({ timeoutMs: 200 }).then(() => '', String);
    await eventually(async () => (await wait()).includes('planted'), 'the crash');
  });
  await asOneTest(OPTIONS, async (cluster) => {
    await cluster.propose(DIVERGE);
    await rejects(cluster.waitForHealthy(), /diverged/);
  });
});

test("a definition's states are compared, also after a restore, and the error has the path", async () => {
  const options = {
    ...OPTIONS,
    stateMachine: new URL('../../../support/machines/stamping-machine.ts', import.meta.url),
  };
  const run = (isDeterministic: boolean) =>
    asOneTest(options, async (cluster) => {
      await cluster.client(stamps).add('a', true);
      await cluster.waitForHealthy();
      await cluster.node(3).takeSnapshot();
      await cluster.node(3).kill();
      await cluster.node(3).restart();
      await cluster.client(stamps).add('b', isDeterministic);
    });
  await run(true);
  await rejects(run(false), /diverged: state\.jobs\.get\(.b.\)\.at differs between nodes/);
});

test('a difference of states that verify() has shown passes', async () => {
  const options = {
    ...OPTIONS,
    stateMachine: new URL('../../../support/machines/stamping-machine.ts', import.meta.url),
  };
  await asOneTest(options, async (cluster) => {
    await cluster.client(stamps).add('a', false);
    assert.is((await cluster.verify()).equal, false);
  });
});

test('a comparison of states that leaves out a node warns, unless two others stand in for a paused one', async () => {
  const options = {
    ...OPTIONS,
    stateMachine: new URL('../../../support/machines/stamping-machine.ts', import.meta.url),
  };
  const warningsWith = (paused: number) =>
    warningsOf(() =>
      asOneTest(options, async (cluster) => {
        await cluster.client(stamps).add('a', true);
        const { leader } = await cluster.waitForHealthy();
        for (const id of cluster.nodeIds.filter((each) => each !== leader).slice(0, paused))
          await cluster.node(id).pause();
      }),
    );
  assert.equal(await warningsWith(1), []);
  assert.match((await warningsWith(2)).join(), /states were not all compared.*Node \d is paused.*Node \d is paused/);
});

test('a rejected call also reports a crash whose cause is not an error', async () => {
  for (const thrown of ['"unknown opcode"', 'undefined']) {
    const source = `export default () => ({ apply() { throw ${thrown}; }, snapshot: () => new Uint8Array(), restore() {} });`;
    await withDataDir(async (folder) => {
      const stateMachine = pathToFileURL(`${folder}/machine.mjs`);
      writeFileSync(stateMachine, source);
      await asOneTest({ ...OPTIONS, nodes: 1, stateMachine }, (cluster) => rejects(cluster.propose(CRASH)));
    });
  }
});

test.run();
