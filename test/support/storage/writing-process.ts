/**
 * A program for `process-killed.test.ts`. It runs a cluster on a folder, prints the topics that it found, and then
 * creates topics and prints the name of each acknowledged one. It continues until it is killed, or ends on request.
 * Standard output is a pipe here, and is written before the next step.
 */
import { startCluster } from '../../../src/index.ts';

const [dataDir = '', round = '', last = ''] = process.argv.slice(2);
const CLIENTS = 16;

const cluster = await startCluster({ dataDir, snapshotEntries: 400, trailingEntries: 100 });
const store = cluster.store();
const found = (await store.listTopics()).map((topic) => topic.name);
process.stdout.write(`found ${JSON.stringify(found)}\n`);
if (last === 'last') {
  await cluster.waitForHealthy();
  await cluster.stop();
} else {
  let sent = 0;
  const client = async (): Promise<void> => {
    for (;;) {
      const name = `topic-${round}-${(sent += 1)}`;
      await store.createTopic(name, { partitions: 1, replicationFactor: 1, assignment: 'none' });
      process.stdout.write(`acknowledged ${name}\n`);
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
}
