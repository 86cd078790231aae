/**
 * A program for `containers.test.ts`. It starts a cluster on a folder, and then registers a broker for each id that it
 * reads from standard input, until the input ends. Each answer is one line: the result, or the code of the error.
 */
import { createInterface } from 'node:readline';
import { ClusterError, startCluster } from '../../../src/index.ts';

const [dataDir = ''] = process.argv.slice(2);

async function answer(done: string, work: () => Promise<unknown>): Promise<boolean> {
  try {
    await work();
    console.log(done);
    return true;
  } catch (error) {
    console.log(error instanceof ClusterError ? error.code : String(error));
    return false;
  }
}

let cluster: Awaited<ReturnType<typeof startCluster>> | undefined;
const started = await answer('started', async () => {
  cluster = await startCluster({ dataDir, nodes: 1 });
});
if (started && cluster !== undefined) {
  const store = cluster.store();
  for await (const line of createInterface({ input: process.stdin })) {
    await answer(`registered ${line}`, () => store.registerBroker({ id: Number(line), addr: `broker-${line}:9092` }));
  }
  await cluster.stop();
}
