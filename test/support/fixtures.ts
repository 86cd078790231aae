/** Runs code as a test of `testStore()` or `testCluster({ stateMachine })` does, without a test runner. */
import { Fixture } from '../../src/launchers/node/fixture.ts';
import type {
  MachineTestCluster,
  MachineTestClusterOptions,
  StartingMachineCluster,
  TestStoreOptions,
} from '../../src/launchers/node/clusters/machine-cluster.ts';

export async function asOneTest(
  options: MachineTestClusterOptions,
  body: (cluster: MachineTestCluster) => Promise<unknown>,
) {
  const fixture = new Fixture<StartingMachineCluster>(options, () => undefined);
  try {
    await fixture.beginTest(body, 'a test', null, Infinity);
    await fixture.runChecked(body, () => body(fixture.cluster));
  } finally {
    await fixture.stop();
  }
}

export type StoreFixture = Fixture<StartingMachineCluster>;

export async function withTestStore<Result>(
  options: TestStoreOptions,
  use: (fixture: StoreFixture) => Result | Promise<Result>,
) {
  const fixture: StoreFixture = new Fixture({ proposalTimeoutMs: 60_000, ...options }, () => undefined, 'testStore');
  try {
    return await use(fixture);
  } finally {
    await fixture.stop();
  }
}

export async function runAsTest<Result>(
  fixture: Fixture<PromiseLike<object>>,
  body: () => Promise<Result>,
): Promise<Result> {
  await fixture.beginTest(body, 'a test', null, Infinity);
  return body().finally(() => fixture.endTest(body));
}
