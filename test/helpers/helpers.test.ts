/**
 * The cases for every cluster on strict brokers of Conclave: in the process, and through `connectKafka`.
 * @long Consumers join groups.
 */
import { suite } from 'uvu';
import { connectKafka, type Cluster, type ConnectedKafka } from '../../src/index.ts';
import { rethrowPrintable, startTestCluster } from '../support/clusters.ts';
import { helperCases } from './helper-cases.ts';

const test = suite('helpers');

let cluster: Cluster;
let connected: ConnectedKafka;
test.before(async () => {
  const brokers = { count: 2, strict: true, initialRebalanceDelayMs: 0 };
  cluster = await startTestCluster({ nodes: 1, proposalTimeoutMs: 60_000, brokers });
  connected = await connectKafka({ bootstrapServers: cluster.bootstrapServers.join() });
});
test.after(async () => {
  await connected.close();
  await cluster.stop();
});

for (const [title, check] of Object.entries(helperCases)) {
  const on = (helpers: Cluster | ConnectedKafka): Promise<void> =>
    check({ helpers, plainServers: cluster.bootstrapServers }).catch(rethrowPrintable);
  test(`in the process: ${title}`, () => on(cluster));
  test(`connected: ${title}`, () => on(connected));
}

test.run();
