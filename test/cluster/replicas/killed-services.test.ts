/**
 * A correct definition is never refused: its process is killed under load, among elections, snapshots and upgrades, and
 * each start has every acknowledged command. `CONCLAVE_TEST_KILLS` asks for another count on each engine.
 * @long Each kill is a process.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { createRandom, drawChance, drawInteger } from '../../../src/base/random/random.ts';
import { connectStateMachine } from '../../../src/index.ts';
import { onEtcd, optionsAt } from '../../support/etcd/stores-in-etcd.ts';
import { isInFull } from '../../support/in-full.ts';
import busy, { busyAt } from '../../support/machines/busy-machine.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';
import type { ServicePlan } from './killed-service.ts';

const test = suite('killed services');
const withEtcd = onEtcd(test, 'killed services', { size: 1 });
const KILLS = Number(process.env['CONCLAVE_TEST_KILLS'] ?? (isInFull ? 40 : 5));
const SERVICE = fileURLToPath(new URL('./killed-service.ts', import.meta.url));

/** Resolves with the count that the next start must have at least. */
async function runUntilKilled(plan: ServicePlan, leastCount: number, commands: number): Promise<number> {
  const env = { ...process.env, VERBOSE: String(plan.seed % 2 === 0) };
  const child = spawn(process.execPath, [SERVICE, JSON.stringify(plan)], { env, timeout: 240_000 });
  const closed = once(child, 'close');
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  let started = -1;
  let acknowledged = 0;
  for await (const line of createInterface(child.stdout)) {
    if (line.startsWith('started')) started = Number(line.split(' ')[1]);
    else acknowledged += 1;
    if (acknowledged === commands) child.kill('SIGKILL');
  }
  const [, signal] = (await closed) as [number | null, string | null];
  assert.equal([stderr, signal], ['', 'SIGKILL'], `seed ${plan.seed}`);
  assert.ok(started >= leastCount, `seed ${plan.seed} has started with ${started} of ${leastCount} commands`);
  return started + acknowledged;
}

async function killRepeatedly(place: ServicePlan['place'], afterFirst?: () => Promise<void>): Promise<void> {
  const random = createRandom(1);
  let version = 1;
  let count = 0;
  for (let seed = 1; seed <= KILLS; seed += 1) {
    count = await runUntilKilled({ seed, version, place }, count, drawInteger(random, 0, 400));
    if (seed === 1) await afterFirst?.();
    if (seed === 2 || drawChance(random, 0.15)) version += 1;
  }
}

test('in a data folder', () => withDataDir((dataDir) => killRepeatedly({ dataDir, durability: 'os' })));

withEtcd('on etcd, beside a process that never diverges', async (etcd) => {
  const place = optionsAt(etcd, 0, { prefix: '/killed', controllerTimeoutMs: 500, proposalTimeoutMs: 120_000 });
  let observer: Awaited<ReturnType<typeof connectStateMachine>> | undefined;
  try {
    await killRepeatedly(place, async () => {
      observer = await connectStateMachine({ ...place, stateMachine: busyAt(KILLS + 1) });
    });
    assert.ok(Number(await observer?.client(busy).count()) > 0);
    assert.is((await observer?.status())?.divergence, undefined);
  } finally {
    await observer?.close();
  }
});

test.run();
