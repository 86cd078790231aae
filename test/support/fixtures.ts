/** Runs code as a test of `testCluster({ stateMachine })` does, without a test runner. */
import { Fixture } from '../../src/launchers/node/fixture.js';
import type {
  MachineTestCluster,
  MachineTestClusterOptions,
  StartingMachineCluster,
} from '../../src/launchers/node/machine-cluster.js';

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
