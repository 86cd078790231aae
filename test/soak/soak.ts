/**
 * One cluster under faults for a long time. Each round of recorded calls is checked and then discarded. Memory is
 * compared between two quiet moments: once everything has reached its limits, and at the end.
 */
import { must } from '../../src/base/errors/assert.ts';
import { startCluster, type Cluster } from '../../src/index.ts';
import { createRandom } from '../../src/base/random/random.ts';
import { checkCertificate, type Position } from '../linearizability/certificate.ts';
import { Clients } from '../linearizability/clients.ts';
import { metadataModel } from '../linearizability/metadata-model.ts';
import type { Scenario } from '../linearizability/nemesis.ts';
import { doHarm, makeWhole } from '../linearizability/run.ts';
import { createWorkload, type Workload } from '../linearizability/workload.ts';
import { equalState } from '../support/clusters.ts';
import { eventually } from '../support/deadline.ts';
import { heldBytes } from '../support/runtime/memory.ts';
import { countOpenHandles, countWorkerThreads, workerHeapBytes } from '../support/runtime/threads.ts';

const NODES = 3;
const ROUND_CALLS = 30_000;
const ELECTION_TIMEOUT_MS = 150;
const HEARTBEAT_INTERVAL_MS = 30;
/** The limit for calls to a node between the rounds, none of which should take this long. */
const PATIENCE_MS = 30_000;
/** The share of the time before the first reading. */
const WARM_UP = 1 / 6;

interface Holding {
  readonly threads: number;
  readonly handles: number | undefined;
  /** Timers, ports and everything else that keeps a process alive. */
  readonly resources: number;
}

export interface SoakReport {
  readonly commands: number;
  readonly rounds: number;
  readonly faults: number;
  readonly problems: readonly string[];
  readonly early: Memory;
  readonly late: Memory;
  /** The resources of the process before the cluster was started, and after it was stopped. */
  readonly before: Holding;
  readonly after: Holding;
}

export interface SoakOptions {
  readonly durationMs: number;
  readonly dataDir: string;
  readonly seed: number;
  readonly progress: (line: string) => void;
}

export async function soak({ durationMs, dataDir, seed, progress }: SoakOptions): Promise<SoakReport> {
  // Prints a first line now, so that the handles which it opens do not count for the cluster.
  progress('soak: begins');
  await heldBytes();
  const before = holding();
  const startedAt = performance.now();
  const elapsed = (): number => (performance.now() - startedAt) / durationMs;
  const cluster = await startCluster({
    nodes: NODES,
    dataDir,
    durability: 'os',
    electionTimeoutMs: ELECTION_TIMEOUT_MS,
    heartbeatIntervalMs: HEARTBEAT_INTERVAL_MS,
    proposalTimeoutMs: PATIENCE_MS,
    seed,
  });
  const scenario: Scenario = {
    cluster,
    random: createRandom(seed),
    durable: true,
    electionTimeoutMs: ELECTION_TIMEOUT_MS,
    busy: new Set(),
    leader: null,
  };
  const workload = createWorkload(createRandom(seed + 1));
  const problems: string[] = [];
  let position: Position<string> = { states: new Map(), changes: 0 };
  let commands = 0;
  let faults = 0;
  let rounds = 0;
  let early: Memory | null = null;
  try {
    while (rounds === 0 || (elapsed() < 1 && problems.length === 0)) {
      const round = await runRound(scenario, workload, `soak-${seed}-${rounds}`, position);
      position = round.end;
      problems.push(...round.problems);
      commands += round.commands;
      faults += round.faults;
      rounds += 1;
      progress(
        `soak: ${Math.floor(elapsed() * 100)} %, ${commands.toLocaleString('en-US')} commands, ${faults} faults`,
      );
      if (early === null && elapsed() >= WARM_UP) early = await memory();
    }
    const late = await memory();
    await cluster.stop();
    await settleDown(before);
    return { commands, rounds, faults, problems, early: early ?? late, late, before, after: holding() };
  } finally {
    await cluster.stop();
  }
}

interface Round {
  readonly commands: number;
  readonly faults: number;
  readonly problems: string[];
  readonly end: Position<string>;
}

/** The history of a round is garbage once the round has ended. */
async function runRound(scenario: Scenario, workload: Workload, name: string, start: Position<string>): Promise<Round> {
  const clients = new Clients(scenario.cluster, workload, name);
  if (start.states.size === 0) await clients.prepare();
  const fired = await doHarm(scenario, clients, { operations: ROUND_CALLS, log: () => undefined });
  await clients.stop();
  await makeWhole(scenario.cluster);
  await restoreSize(scenario.cluster);
  await clients.conclude();
  await equalState(scenario.cluster);
  const { verdict, end } = checkCertificate(clients.history, metadataModel, start);
  const problems = [...clients.violations];
  if (verdict.kind !== 'legal') problems.push(`${name}: ${verdict.kind}, ${verdict.reason}`);
  return { commands: clients.settled, faults: fired.length, problems, end };
}

/** Membership changes that timed out may have left more or fewer nodes. */
async function restoreSize(cluster: Cluster): Promise<void> {
  while (cluster.nodeIds.length < NODES) await cluster.addNode({ timeoutMs: PATIENCE_MS });
  while (cluster.nodeIds.length > NODES) {
    await cluster.removeNode(must(cluster.nodeIds.at(-1), 'a node'), { timeoutMs: PATIENCE_MS });
  }
}

interface Memory {
  /** The heap of this thread, after a forced collection. */
  readonly heapBytes: number;
  /** The heaps of all other threads together, including garbage. */
  readonly workerBytes: number;
}

async function memory(): Promise<Memory> {
  return { heapBytes: await heldBytes(), workerBytes: workerHeapBytes() };
}

/** An ended thread closes its handles slightly later. Those that are never closed appear in the report. */
async function settleDown(before: Holding): Promise<void> {
  // Timers are not compared, since this wait uses one itself.
  const settled = (): boolean => countWorkerThreads() === before.threads && countOpenHandles() === before.handles;
  await eventually(settled, 'the end of all threads', PATIENCE_MS).catch(() => undefined);
}

function holding(): Holding {
  return {
    threads: countWorkerThreads(),
    handles: countOpenHandles(),
    // Standard output and similar streams appear as wraps.
    resources: process.getActiveResourcesInfo().filter((name) => !name.endsWith('Wrap')).length,
  };
}
