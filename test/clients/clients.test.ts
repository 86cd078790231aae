/**
 * Kafka's clients as their users run them, against three brokers. Topics are created, and messages are written and read
 * by a group while the leading broker is killed. Offsets are committed, and topics deleted.
 * @long It starts some fifty programs, and fetches those that are missing.
 */
import { suite } from 'uvu';
import { startCluster, type Cluster } from '../../src/index.js';
import { CLIENTS } from './clients.js';
import { endAll } from './line-process.js';
import { tryClient } from './try-client.js';

const test = suite('Kafka clients');
let cluster: Cluster;

test.before(async () => {
  cluster = await startCluster({ brokers: 3, proposalTimeoutMs: 30_000 });
});
test.after.each(endAll);
test.after(async () => {
  await cluster.stop();
});

for (const [place, [name, find]] of Object.entries(CLIENTS).entries()) {
  test(name, async () => {
    const client = await find(cluster.bootstrapServers.join(',')).catch(String);
    if (typeof client === 'string') console.log(`skipped: ${name}: ${client}`);
    else await tryClient(cluster, client, `client-${place}`);
  });
}

test.run();
