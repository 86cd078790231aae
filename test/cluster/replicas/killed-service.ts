/**
 * The process of `killed-services.test.ts`. It prints its count at the start, and then a line for each acknowledged
 * command, while it causes elections and snapshots. It never ends by itself.
 */
import { writeSync } from 'node:fs';
import { createRandom, drawInteger } from '../../../src/base/random/random.ts';
import { connectStateMachine, startCluster, type ClusterOptions, type ConnectOptions } from '../../../src/index.ts';
import busy, { busyAt } from '../../support/machines/busy-machine.ts';

export interface ServicePlan {
  readonly seed: number;
  readonly version: number;
  readonly place: ClusterOptions | ConnectOptions;
}

const { seed, version, place } = JSON.parse(process.argv[2] ?? '') as ServicePlan;
const random = createRandom(seed);
const options = { stateMachine: busyAt(version), proposalTimeoutMs: 120_000, snapshotEntries: 150 };
const service = await ('endpoints' in place
  ? connectStateMachine({ ...place, ...options })
  : startCluster({ ...place, ...options }));
const client = service.client(busy);
writeSync(1, `started ${await client.count()}\n`);

async function disturb(): Promise<void> {
  if ('upgrade' in service) {
    await (drawInteger(random, 0, 2) === 0 ? service.upgrade() : service.takeSnapshot());
    return;
  }
  const node = service.node(drawInteger(random, 1, service.nodeIds.length + 1));
  const step = drawInteger(random, 0, 4);
  if (step === 0) await node.takeSnapshot();
  else if (step === 1) await service.transferLeadership(node.id).catch(() => undefined);
  else {
    await (step === 2 ? node : await service.waitForLeader()).kill();
    for (const { id, role } of (await service.status()).nodes) if (role === 'stopped') await service.node(id).restart();
  }
}

async function write(): Promise<void> {
  await client.work(drawInteger(random, 0, 1e9)).then(
    () => writeSync(1, 'acknowledged\n'),
    (error: unknown) => {
      if ((error as { details?: { command?: string } }).details?.command === undefined) throw error;
    },
  );
}

for (let writer = 0; writer < 8; writer += 1) {
  void (async () => {
    for (;;) await write();
  })();
}
for (;;) {
  for (let count = drawInteger(random, 1, 30); count > 0; count -= 1) await write();
  await disturb();
}
