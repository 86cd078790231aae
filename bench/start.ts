/**
 * How soon is a cluster usable, and how much memory does it take? Three nodes start in turns with the same number of
 * bare threads, since the machine drifts. Also measured is the resident memory of a process that only runs them.
 */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { must } from '../src/base/errors/assert.ts';
import { startCluster } from '../src/index.ts';
import { median, quantity } from './report/figure.ts';
import type { Figure } from './report/figure.ts';
import { startFloor } from './floor.ts';

const threads = 9;
const goals = { startRatio: 2.2, residentMegabytes: 260 };

export async function measureStart({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const threadsMs: number[] = [];
  const clusterMs: number[] = [];
  const rounds = quick ? 5 : 15;
  for (let round = 0; round <= rounds; round += 1) {
    const threads = await startThreads();
    const cluster = await startNodes();
    if (round === 0) continue; // the first of each also loads and compiles code
    threadsMs.push(threads);
    clusterMs.push(cluster);
  }
  const started: Figure[] = [
    {
      name: 'nine bare threads up',
      value: median(threadsMs),
      unit: 'ms',
      repeats: threadsMs,
      isReference: true,
      note: '',
    },
    { name: 'three nodes ready', value: median(clusterMs), unit: 'ms', repeats: clusterMs, note: '' },
    {
      name: 'three nodes ready, in times of nine bare threads',
      value: median(clusterMs.map((ms, round) => ms / must(threadsMs[round], 'in turns'))),
      unit: 'x',
      goal: { atMost: goals.startRatio },
      note: 'the median of each turn',
    },
  ];
  return quick ? started : [...started, ...(await measureResidentMemory())];
}

async function startThreads(): Promise<number> {
  const floor = await startFloor();
  await floor[Symbol.asyncDispose]();
  return floor.upMs;
}

async function startNodes(): Promise<number> {
  const startedAt = performance.now();
  const cluster = await startCluster({ nodes: 3 });
  const readyMs = performance.now() - startedAt;
  await cluster.stop();
  return readyMs;
}

/** Measured in a new process, since this one still holds garbage from earlier benchmarks. */
async function measureResidentMemory(): Promise<Figure[]> {
  const cluster = await weigh('cluster');
  const floor = await weigh('floor');
  const perThread = ({ atRestBytes, emptyBytes }: Weights): number => (atRestBytes - emptyBytes) / threads / 1e6;
  return [
    {
      name: 'resident memory of a process with three nodes',
      value: cluster.atRestBytes / 1e6,
      unit: 'MB',
      goal: { atMost: goals.residentMegabytes },
      note: `${megabytes(cluster.emptyBytes)} before, ${megabytes(cluster.busyBytes ?? 0)} after 1,000 writes`,
    },
    {
      name: 'resident memory of each of their nine threads',
      value: perThread(cluster),
      unit: 'MB',
      note: `of nine bare threads ${quantity(perThread(floor), 'MB')}`,
    },
  ];
}

interface Weights {
  readonly emptyBytes: number;
  readonly atRestBytes: number;
  readonly busyBytes: number | null;
}

async function weigh(what: 'cluster' | 'floor'): Promise<Weights> {
  const file = fileURLToPath(new URL('./idle-cluster.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [file, what]);
  return JSON.parse(stdout) as Weights;
}

function megabytes(bytes: number): string {
  return quantity(bytes / 1e6, 'MB');
}
