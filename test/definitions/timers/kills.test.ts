/**
 * A process whose timers run all the time is killed again and again, on both engines.
 * @long Each kill needs a new process.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStateMachine, startCluster, type Cluster, type ConnectedStateMachine } from '../../../src/index.ts';
import { withDeadline } from '../../support/deadline.ts';
import { onEtcd, optionsAt } from '../../support/etcd/stores-in-etcd.ts';
import { isInFull } from '../../support/in-full.ts';
import alarms, { alarmsModule } from '../../support/machines/alarms-machine.ts';
import { withDataDir } from '../../support/storage/data-dirs.ts';

const test = suite('timers across kills');
const withEtcd = onEtcd(test, 'timers across kills on etcd', { size: 1 });
const PROGRAM = fileURLToPath(new URL('../../support/storage/ringing-process.ts', import.meta.url));
/** Each series has a new log. No killed process lives to save a snapshot, so each start replays all earlier runs. */
const SERIES = isInFull ? 3 : 1;
const KILLS = isInFull ? 20 : 3;
const DEADLINES = 8 * KILLS;
const OFF = { stateMachine: alarmsModule('?version=1'), timers: false, proposalTimeoutMs: 60_000 };

/** Returns the runs that the process has shown. The wait before the kill covers the time between two runs. */
async function ringUntilKilled(options: object, round: number): Promise<string[]> {
  const child = spawn(process.execPath, [PROGRAM, JSON.stringify(options)], { stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  const shown: string[] = [];
  const read = async (): Promise<void> => {
    for await (const line of createInterface({ input: child.stdout }))
      if (shown.push(line) === 2) AbortSignal.timeout((round * 7) % 25).onabort = () => child.kill('SIGKILL');
  };
  await withDeadline('a run', 120_000, read()).finally(() => child.kill('SIGKILL'));
  await closed;
  assert.ok(shown.length >= 2, 'the process has ended before a run');
  return shown.filter((line) => line !== 'null');
}

async function killRepeatedly(options: object, open: () => Promise<Cluster | ConnectedStateMachine>): Promise<void> {
  // A process on a slow machine runs more of them before its kill.
  const deadlines = Array.from({ length: DEADLINES + 500 }, (_, at) => at);
  {
    await using first = await open();
    await first.client(alarms, { now: 0 }).set('ring', ...deadlines);
  }
  const shown: string[] = [];
  for (let round = 0; round < KILLS; round += 1) shown.push(...(await ringUntilKilled(options, round)));
  await using last = await open();
  const rung = await last.client(alarms).rung();
  assert.ok(rung.length >= KILLS);
  assert.equal(
    rung.map(({ dueAt }) => dueAt),
    deadlines.slice(0, rung.length),
  );
  // A repeated run would have another time.
  const stored = new Set(rung.map((run) => JSON.stringify(run)));
  assert.equal(
    shown.filter((run) => !stored.has(run)),
    [],
  );
}

for (let series = 1; series <= SERIES; series += 1) {
  test(`in a data folder, no deadline runs twice or is missed (series ${series})`, () =>
    withDataDir((dataDir) => killRepeatedly({ dataDir }, () => startCluster({ ...OFF, dataDir }))));

  withEtcd(`on etcd, no deadline runs twice or is missed (series ${series})`, (etcd) => {
    const options = optionsAt(etcd, 0, { prefix: `/kills-${series}`, controllerTimeoutMs: 200 });
    return killRepeatedly(options, () => connectStateMachine({ ...options, ...OFF }));
  });
}

test.run();
