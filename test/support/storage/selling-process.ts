/** Runs the shop on a folder, with frequent snapshots, and prints each acknowledged result until it is killed. */
import { startCluster } from '../../../src/index.ts';
import shop from '../machines/shop-machine.ts';

const [dataDir = ''] = process.argv.slice(2);
const stateMachine = new URL('../machines/shop-machine.ts', import.meta.url);
const cluster = await startCluster({ stateMachine, dataDir, snapshotEntries: 100, trailingEntries: 20 });
const client = cluster.client(shop, { timeoutMs: 60_000 });
await Promise.all(
  Array.from({ length: 16 }, async () => {
    for (;;) console.log(await client.sell());
  }),
);
