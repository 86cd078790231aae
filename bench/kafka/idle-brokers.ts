/**
 * A process that only runs three nodes and three brokers, and prints as JSON the memory and CPU time that they take
 * while idle. `rest.ts` starts it; it is not a benchmark itself.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { startCluster } from '../../src/index.ts';
import { BROKERS } from './contenders.ts';
import { REST_MS, SETTLE_MS, type AtRest } from './rest.ts';

await using _cluster = await startCluster({ nodes: 3, brokers: BROKERS });
await sleep(SETTLE_MS);
const before = process.cpuUsage();
const startedAt = performance.now();
await sleep(REST_MS);
const { user, system } = process.cpuUsage(before);
const atRest: AtRest = {
  residentBytes: process.memoryUsage.rss(),
  coreShare: (user + system) / 1000 / (performance.now() - startedAt),
};
process.stdout.write(JSON.stringify(atRest));
