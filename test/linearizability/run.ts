/**
 * One run: a real cluster, clients, and a nemesis that draws faults until enough have fired. At the end it makes every
 * available check: both checkers, equal states, and violations planted into the recorded history. The seed decides the
 * calls and the faults, while threads and time decide how they meet.
 */
import { ClusterError, startCluster, type Cluster } from '../../src/index.ts';
import { createRandom, drawChance, drawInteger } from '../../src/base/random/random.ts';
import { must } from '../../src/base/errors/assert.ts';
import { equalState } from '../support/clusters.ts';
import { eventually, withDeadline } from '../support/deadline.ts';
import { Clients } from './clients.ts';
import { begin, faultKinds, losesLog, type ActiveFault, type FaultKind, type Scenario } from './nemesis.ts';
import { createWorkload } from './workload.ts';
import type { HistoryOperation } from './history.ts';
import type { MetadataCall } from './metadata-model.ts';

export interface RunOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly operations: number;
  /** Null for a cluster in memory. */
  readonly dataDir: string | null;
  readonly log?: (line: string) => void;
}

export interface RecordedRun {
  readonly history: HistoryOperation<MetadataCall>[];
  /** The kinds of faults that fired. */
  readonly fired: readonly FaultKind[];
  readonly unknownOutcomes: number;
  readonly violations: readonly string[];
}

export const FAULTS_A_RUN = 5;
const ELECTION_TIMEOUT_MS = 150;
const HEARTBEAT_INTERVAL_MS = 30;
const SNAPSHOT_ENTRIES = 300;
const TRAILING_ENTRIES = 50;
const HEALTHY_TIMEOUT_MS = 30_000;
const RUN_TIMEOUT_MS = 300_000;
/**
 * More episodes than planned faults, since some do not fire: a cluster may refuse a change of members while it has no
 * quorum.
 */
const MAX_EPISODES = 4 * FAULTS_A_RUN;
/** The fewest calls around a fault, even if there are more faults than planned. */
const MIN_CALLS = 40;
/** During a fault, this many attempts without an answer are enough. */
const UNANSWERED_ENOUGH = 6;

export async function recordRun(options: RunOptions): Promise<RecordedRun> {
  const { seed, nodes, dataDir } = options;
  const cluster = await startCluster({
    nodes,
    seed,
    electionTimeoutMs: ELECTION_TIMEOUT_MS,
    heartbeatIntervalMs: HEARTBEAT_INTERVAL_MS,
    snapshotEntries: SNAPSHOT_ENTRIES,
    trailingEntries: TRAILING_ENTRIES,
    startTimeoutMs: HEALTHY_TIMEOUT_MS,
    proposalTimeoutMs: HEALTHY_TIMEOUT_MS,
    ...(dataDir === null ? {} : { dataDir, durability: 'os' }),
  });
  try {
    return await withDeadline(`run of seed ${seed}`, RUN_TIMEOUT_MS, exercise(cluster, options));
  } finally {
    await cluster.stop();
  }
}

async function exercise(cluster: Cluster, options: RunOptions): Promise<RecordedRun> {
  const { seed, operations, dataDir, log = () => undefined } = options;
  const random = createRandom(seed);
  const clients = new Clients(cluster, createWorkload(createRandom(seed + 1)), `run-${seed}`);
  await clients.prepare();
  const scenario: Scenario = {
    cluster,
    random,
    durable: dataDir !== null,
    electionTimeoutMs: ELECTION_TIMEOUT_MS,
    busy: new Set(),
    leader: null,
  };
  const fired = await doHarm(scenario, clients, { operations, log });
  await clients.flow(Infinity, Infinity);
  await makeWhole(cluster);
  // Calls that certainly had no effect are not in the history, and a slow machine has more of them.
  while (clients.history.length < operations && clients.violations.length === 0) {
    clients.grant(operations - clients.history.length);
    await clients.flow(Infinity, Infinity);
  }
  await clients.stop();
  await clients.conclude();
  const violations = [...clients.violations];
  await withDeadline('equal states', HEALTHY_TIMEOUT_MS, equalState(cluster)).catch((error: unknown) => {
    violations.push(error instanceof Error ? error.message : String(error));
  });
  return { history: clients.history, fired, unknownOutcomes: clients.unknownOutcomes, violations };
}

interface Harm {
  readonly operations: number;
  readonly log: (line: string) => void;
}

/** Causes faults with calls in flight before, during and after each. In total there are at least `operations` calls. */
export async function doHarm(scenario: Scenario, clients: Clients, { operations, log }: Harm): Promise<FaultKind[]> {
  const fired: FaultKind[] = [];
  const share = Math.ceil(operations / (2 * FAULTS_A_RUN + 1));
  let left = operations;
  const grant = async (): Promise<void> => {
    const calls = Math.max(Math.min(share, left), MIN_CALLS);
    left -= calls;
    clients.grant(calls);
    await clients.flow(Math.floor(calls / 3), UNANSWERED_ENOUGH);
  };
  await grant();
  for (let episode = 0; episode < MAX_EPISODES && fired.length < FAULTS_A_RUN; episode += 1) {
    const kinds = drawEpisode(scenario);
    const needsHealth = kinds.some((kind) => losesLog(kind, scenario.durable));
    if (needsHealth) await makeWhole(scenario.cluster);
    await grant();
    const faults: { kind: FaultKind; fault: ActiveFault }[] = [];
    for (const kind of kinds) {
      const fault = await begin(kind, scenario).catch((error: unknown) => complain(kind, error, log));
      if (fault !== null) faults.push({ kind, fault });
    }
    await clients.flow(Math.floor(share / 3), UNANSWERED_ENOUGH);
    await holdOn(scenario);
    for (const { kind, fault } of faults) {
      const did = await fault.fired();
      if (did) fired.push(kind);
      log(`${kind} ${fault.target}${did ? '' : ': nothing came of it'}`);
    }
    await grant();
    for (const { kind, fault } of faults) await fault.end().catch((error: unknown) => complain(kind, error, log));
    if (needsHealth) await makeWhole(scenario.cluster);
  }
  clients.grant(Math.max(0, left));
  return fired;
}

/** Draws one fault, or in larger clusters sometimes two at once on different nodes. */
function drawEpisode({ random, durable, cluster }: Scenario): FaultKind[] {
  // A change that timed out may have left two members. If one of them lost its log, the cluster would be lost.
  const isSmall = cluster.nodeIds.length < 3;
  const kinds = faultKinds(durable).filter((kind) => !isSmall || !(losesLog(kind, durable) || kind === 'removeNode'));
  const draw = (from: readonly FaultKind[]): FaultKind => must(from[drawInteger(random, 0, from.length)], 'a kind');
  const first = draw(kinds);
  if (cluster.nodeIds.length < 5 || !drawChance(random, 0.4)) return [first];
  const second = draw(kinds.filter((kind) => !losesLog(kind, durable) && kind !== 'killAll' && kind !== first));
  return first === 'killAll' || first === 'killMajority' || second === 'killMajority' ? [first] : [first, second];
}

/** Waits for up to two election time-outs, so that some faults end before any node has noticed them. */
async function holdOn({ random, electionTimeoutMs }: Scenario): Promise<void> {
  const lengthMs = Math.max(0, drawInteger(random, -electionTimeoutMs, 2 * electionTimeoutMs));
  const until = performance.now() + lengthMs;
  await eventually(() => performance.now() >= until, 'the end of a fault');
}

/** Logs the error of a fault that the cluster refused, which is allowed while it is disturbed. */
function complain(kind: FaultKind, error: unknown, log: (line: string) => void): null {
  if (!(error instanceof ClusterError)) throw error;
  log(`${kind}: ${error.code}, ${error.message}`);
  return null;
}

/** Restores the cluster: every node is up, every link healed, and every member a voter. */
export async function makeWhole(cluster: Cluster): Promise<void> {
  await eventually(() => managed(cluster.heal()), 'healed links', HEALTHY_TIMEOUT_MS);
  for (const id of cluster.nodeIds) {
    const node = cluster.node(id);
    const { role, paused } = await node.status();
    if (role === 'stopped') await node.restart({ timeoutMs: HEALTHY_TIMEOUT_MS });
    if (paused) await node.resume();
  }
  await cluster.waitForHealthy({ timeoutMs: HEALTHY_TIMEOUT_MS });
}

/** False if the cluster did not finish in time. The caller then tries again. */
async function managed(done: Promise<void>): Promise<boolean> {
  try {
    await done;
    return true;
  } catch (error) {
    if (error instanceof ClusterError && error.retryable) return false;
    throw error;
  }
}
