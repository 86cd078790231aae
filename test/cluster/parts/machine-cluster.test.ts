/**
 * A state machine's cluster has nothing of Kafka in its way. The compiler checks the types here.
 * @alone It counts calls with the profiler, which misses those of code that another file has already run.
 */
import { rejects } from 'node:assert/strict';
import { Session } from 'node:inspector/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { LoadContext } from '../../../bench/index.ts';
import { startCluster, type Cluster, type ClusterOptions, type MachineCluster } from '../../../src/index.ts';
import type * as jest from '../../../src/launchers/node/jest.ts';
import type * as nodeTest from '../../../src/launchers/node/node-test.ts';
import type * as uvu from '../../../src/launchers/node/uvu.ts';
import type * as vitest from '../../../src/launchers/node/vitest.ts';
import { withCluster } from '../../support/clusters.ts';
import { moduleOf, v1 } from '../../support/machines/till.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite("a state machine's cluster");
const stateMachine = moduleOf('v1');

interface Runners {
  readonly jest: typeof jest;
  readonly nodeTest: typeof nodeTest;
  readonly uvu: typeof uvu;
  readonly vitest: typeof vitest;
}

declare module '../../../src/launchers/node/vitest.ts' {
  interface MachineTestCluster {
    readonly addedByUser?: number;
  }
}

/** Only compiled. */
export async function useTypes(runners: Runners, options: ClusterOptions, context: LoadContext): Promise<unknown[]> {
  const starting = runners.vitest.testCluster({ stateMachine });
  const machines: MachineCluster[] = [
    starting,
    await starting,
    starting.inProcess,
    runners.jest.testCluster({ stateMachine }),
    runners.nodeTest.testCluster({ stateMachine }),
    runners.uvu.testCluster(test, { stateMachine }),
  ];
  const fixture: vitest.MachineTestCluster = starting;
  const clusters: Cluster[] = [...machines, fixture];
  return [
    clusters,
    starting.addedByUser,
    (await startCluster(options)).client(v1),
    (await startCluster(options)).broker(1),
    context.cluster.client(v1),
    runners.vitest.testStore().store(),
  ];
}

/* oxlint-disable typescript/no-unsafe-argument -- Options without a type are the subject. */
/** Only compiled. Such options may ask for brokers, so they keep every call. */
export async function useUntypedOptions(runners: Runners, json: string): Promise<unknown[]> {
  return [
    (await startCluster(JSON.parse(json))).broker(1),
    runners.jest.testCluster(JSON.parse(json)).broker(1),
    runners.nodeTest.testCluster(JSON.parse(json)).broker(1),
    runners.uvu.testCluster(test, JSON.parse(json)).broker(1),
    (await runners.vitest.testCluster(JSON.parse(json))).inProcess.store(),
  ];
}
/* oxlint-enable typescript/no-unsafe-argument */

test('the calls for Kafka do not compile, and are refused through a Cluster', async () => {
  const cluster = await startCluster({ stateMachine, nodes: 1 });
  try {
    const general: Cluster = cluster;
    // @ts-expect-error -- a state machine has no brokers
    assert.throws(() => void cluster.broker(1), /custom state machine/);
    // @ts-expect-error -- a state machine has no store
    assert.throws(() => void cluster.store(), /custom state machine/);
    const message = /^This cluster runs a custom state machine\. Use client\(\).* start a new cluster/;
    for (const call of ['clear', 'reset', 'setBaseline'] as const)
      await rejects(general[call](), { code: 'InvalidArgument', message });
    assert.equal([await cluster.client(v1).pay(5), cluster.brokerIds, cluster.findings()], [5, [], []]);
  } finally {
    await cluster.stop();
  }
});

test("its start never calls the brokers' parser", async () => {
  const session = new Session();
  session.connect();
  const countParses = async (options: ClusterOptions): Promise<number> => {
    await withCluster('parsed', { nodes: 1, ...options }, () => Promise.resolve());
    const { result } = await session.post('Profiler.takePreciseCoverage');
    const parser = result.flatMap(({ functions }) => functions).find((each) => each.functionName === 'brokerOptions');
    return parser?.ranges[0]?.count ?? 0;
  };
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true });
    assert.is(await countParses({}), 1, 'the metadata');
    assert.is(await countParses({ stateMachine }), 0);
    assert.is(await countParses({ stateMachine, brokers: 0, schemaRegistry: false, brokerSessionTimeoutMs: 50 }), 0);
  } finally {
    session.disconnect();
  }
});

test("Kafka's options are refused, unless they ask for nothing", async () => {
  const refusals: [ClusterOptions, RegExp][] = [
    [{ brokers: 1 }, /Remove brokers/],
    [{ brokers: {} }, /Remove brokers/],
    [{ brokers: { count: 0, host: '' } }, /brokers.host/],
    [{ schemaRegistry: true }, /Remove schemaRegistry/],
    [{ brokerSessionTimeoutMs: 1 }, /brokerSessionTimeoutMs/],
  ];
  for (const [options, message] of refusals) await rejects(startCluster({ stateMachine, ...options }), message);
  await withDataDir(async (dataDir) => {
    const brokers = { count: 0, config: { 'log.dirs': dataDir } };
    await withCluster('first', { stateMachine, nodes: 1, brokers }, (cluster) => cluster.client(v1).pay(5));
    assert.is(await withCluster('second', { stateMachine, dataDir }, (cluster) => cluster.client(v1).euros()), 5);
  });
});

test.run();
