/**
 * Storage: every damage to a log's tail, a crash at every disk call, and a cluster whose nodes and whose process are
 * killed again and again.
 */
import { killAllUnderLoad } from '../cluster/hosts/all-killed.ts';
import { killProcessUnderLoad } from '../cluster/hosts/process-killed.ts';
import { crashAtEveryCall } from '../simulation/disk/every-disk-call.ts';
import { flipTail, truncateTail, zeroSectors } from '../consensus/storage/log-tail.ts';
import type { Gate, GateOptions, GateRow } from './gate.ts';
import { inThread } from './in-thread.ts';

const LOG_TAIL = import.meta.resolve('../consensus/storage/log-tail.ts');
const EVERY_CALL = import.meta.resolve('../simulation/disk/every-disk-call.ts');

export const gate: Gate = async (options) => {
  options.progress('a log damaged in every way, a crash at every disk call');
  const rows = await Promise.all([tailDamage(options), everyDiskCall(options)]);
  options.progress('nodes killed under load');
  rows.push(await killedUnderLoad(options));
  return rows;
};

/** A silent difference throws, and so fails the whole gate. */
async function tailDamage({ size }: GateOptions): Promise<GateRow> {
  const stride = size === 'quick' ? 17 : 1;
  const every = stride === 1 ? 'every' : `every ${stride}th`;
  const truncated = await inThread(LOG_TAIL, truncateTail, stride);
  const flipped = await inThread(LOG_TAIL, flipTail, stride);
  const zeroed = await inThread(LOG_TAIL, zeroSectors);
  return {
    gate: 'G9',
    goal:
      `a log truncated at ${every} byte of its last 64 KiB, ${every} bit of its last 4 KiB flipped, ` +
      'every sector zeroed: all that was acknowledged, or a refusal',
    reached: `${truncated.tried} truncations, ${flipped.tried} flips, ${zeroed.tried} sectors, 0 silent differences`,
    anchor: 'etcd: a torn-write test and 5 repair tests, a handful of positions',
    passed: truncated.tried > 65_536 / stride && flipped.tried >= 32_768 / stride && zeroed.tried >= 128,
  };
}

async function everyDiskCall({ size, tell }: GateOptions): Promise<GateRow> {
  const seeds = size === 'long' ? 30 : 1;
  let calls = 0;
  let crashes = 0;
  const failures: string[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    for (const durability of ['fsync', 'os'] as const) {
      const report = await inThread(EVERY_CALL, crashAtEveryCall, seed, durability);
      calls += report.calls;
      crashes += report.crashes;
      if (report.failure !== null) failures.push(`seed ${seed}, ${durability}: ${report.failure}`);
    }
  }
  failures.forEach(tell);
  return {
    gate: 'G10',
    goal:
      `a crash at every disk call of ${seeds} x 140 operations (snapshot, compaction, membership change), ` +
      'unsynced bytes lost, kept, torn, reordered',
    reached: `${calls} calls, ${crashes} recoveries, ${failures.length} lost or invented something`,
    anchor: 'etcd: 27 points at which it can be made to panic',
    passed: failures.length === 0 && crashes >= 10_000,
  };
}

async function killedUnderLoad({ size }: GateOptions): Promise<GateRow> {
  const rounds = { quick: 1, full: 5, long: 100 }[size];
  const kills = { quick: 5, full: 50, long: 1000 }[size];
  let acknowledged = 0;
  for (const nodes of [1, 3, 5]) acknowledged += await killAllUnderLoad(nodes, rounds);
  acknowledged += await killProcessUnderLoad(kills);
  const isSound = acknowledged > kills * 20;
  return {
    gate: 'G11',
    goal:
      `all of 1, 3, 5 nodes killed at once ${rounds} times each, the process ${kills} times, under load: ` +
      'nothing acknowledged is missing',
    reached: `${rounds} and ${kills} times: ${acknowledged} acknowledged, 0 missing`,
    anchor: 'Kafka: all killed, in simulation; etcd: one process a time',
    passed: isSound,
  };
}
