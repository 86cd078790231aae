/**
 * A fault from a set-up ends before the first test, with one note.
 * @long Most cases start several clusters.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import { Fixture } from '../../../src/launchers/node/fixture.ts';
import { eachTestHook } from '../../../src/service/isolation/test-notes.ts';
import { runAsTest } from '../../support/fixtures.ts';
import { casesOf } from '../../support/in-full.ts';

type Step = (cluster: Cluster) => unknown;

const test = suite('the faults of a set-up');
const NOTE = /faults that began during a set-up: (.*)\. Inject them in .*beforeEach/g;

/** The faults that each note names, for nested set-ups and two tests. */
async function notesOf(fixture: Fixture, setUps: readonly Step[], body: Step = () => undefined): Promise<unknown[]> {
  const cluster = (await fixture.cluster).inProcess;
  let printed = '';
  process.stderr.write = (text) => Boolean((printed += String(text)));
  try {
    for (const setUp of setUps) {
      await fixture.beginHooks(setUp, 'set-up');
      await setUp(cluster);
      await fixture.endHooks(setUp);
    }
    for (const step of [body, () => undefined])
      await runAsTest(fixture, () => cluster.waitForHealthy({ timeoutMs: 60_000 }).then(() => step(cluster)));
  } finally {
    Reflect.deleteProperty(process.stderr, 'write');
  }
  return Array.from(printed.matchAll(NOTE), ([, faults]) => faults);
}

const kill: Step = (cluster) => cluster.node(3).kill();
const FAULTS: Readonly<Record<string, Step>> = {
  'node 3 was killed': kill,
  'node 2 is paused': (cluster) => cluster.node(2).pause(),
  'node 2 is stopped; node 3 is stopped': (cluster) => Promise.all([2, 3].map((id) => cluster.node(id).stop())),
  'the network is partitioned: 1 | 2, 3': (cluster) => cluster.partition([[1], [2, 3]]),
  'broker 1 was killed': (cluster) => cluster.broker(1).kill(),
  'broker 1 is paused': (cluster) => cluster.broker(1).pause(),
  'Produce requests wait 5 ms (1 left)': (cluster) => cluster.disturbRequests({ api: 'Produce', delayMs: 5 }),
};

for (const name of ['testStore', 'testCluster'] as const) {
  const options = { nodes: 3, brokers: 1, ...(name === 'testCluster' && { topics: ['orders'] }) };
  const fixture = new Fixture(options, () => undefined, name);
  test.after(() => fixture.stop());

  for (const [text, inject] of casesOf(FAULTS, 'node 2 is stopped; node 3 is stopped', 'broker 1 was killed'))
    test(`${name}: ${text}`, async () => assert.equal(await notesOf(fixture, [inject]), [text]));

  test(`${name}: a later set-up keeps the note of an earlier one`, async () => {
    assert.equal(await notesOf(fixture, [kill, () => undefined]), ['node 3 was killed']);
  });

  test(`${name}: a fault that a set-up has ended gets no note, and neither does that of a test`, async () => {
    assert.equal(await notesOf(fixture, [kill, (cluster) => cluster.node(3).restart()], kill), []);
  });
}

test("the note names the hook of the launcher's own runner", () => {
  assert.match(eachTestHook('"between_tests": "clear" in the fixture kafka_options'), 'fixture');
  assert.match(eachTestHook('BetweenTests: "clear" in ClusterOptions'), 'BeginTest');
  assert.match(eachTestHook('betweenTests = "clear" in @ConclaveTest'), '@BeforeEach');
});

test.run();
