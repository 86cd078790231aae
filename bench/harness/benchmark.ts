/** Measures loads on every combination of cluster size, durability and clients, on one build or on two in turns. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { must } from '../../src/errors/assert.js';
import { invalid, messageOf } from '../../src/errors/errors.js';
import type { Cluster, ClusterOptions, startCluster } from '../../src/index.js';
import type { LoopResult } from '../load/closed-loop.js';
import { withDataDir } from '../load/data-dir.js';
import { countText, inTurns, rateOf } from '../load/in-turns.js';
import { percentilesOf } from '../load/latency.js';
import { median } from '../report/figure.js';
import { prepareLoad, type LoadRun } from './load-runs.js';
import { checkLoads, resolveOptions, type ResolvedOptions } from './options.js';
import { Profiler } from './profile.js';
import type { BenchmarkOptions, BenchmarkResult, Durability, Load, Measurement, Throughput } from './types.js';

type StartCluster = typeof startCluster;

interface Sweep {
  readonly loads: readonly Load[];
  readonly options: ResolvedOptions;
  readonly profiler: Profiler | null;
  readonly measurements: Measurement[];
}

/**
 * Measures the throughput of a load. Several loads share each cluster, and run one after the other. Rejects with
 * `InvalidArgument` for a wrong load or option, and with the error of a `setup` that fails.
 *
 *     const load = { name: 'reads', operation: ({ store }) => store.listBrokers() };
 *     const result = await benchmark(load, { clients: [1, 64] });
 *     console.log(formatTable(result));
 */
export async function benchmark<State>(
  given: Load<State> | readonly Load<State>[],
  givenOptions: BenchmarkOptions = {},
): Promise<BenchmarkResult> {
  const loads: readonly Load[] = [given].flat();
  checkLoads(loads);
  const options = resolveOptions(givenOptions);
  // Both builds are loaded from their bundles, as a user's program loads them.
  const builds = [await loadBuild(new URL('../../library/index.js', import.meta.url))];
  if (options.checkout !== undefined) builds.push(await loadBuild(libraryOf(options.checkout)));
  const sweep: Sweep = { loads, options, profiler: options.profile === true ? new Profiler() : null, measurements: [] };
  for (const nodes of options.nodes)
    for (const durability of options.durability) await measureOnClusters(sweep, builds, nodes, durability);
  return { measurements: sweep.measurements, ...(sweep.profiler && { profile: sweep.profiler.summarize() }) };
}

function libraryOf(checkout: string): URL {
  const path = resolve(checkout, 'dist/library/index.js');
  if (existsSync(path)) return pathToFileURL(path);
  throw invalid(`The checkout ${checkout} has no dist/library/index.js. Run npm ci and npm run build there.`);
}

async function loadBuild(library: URL): Promise<StartCluster> {
  return ((await import(library.href)) as { startCluster: StartCluster }).startCluster;
}

function measureOnClusters(
  sweep: Sweep,
  builds: readonly StartCluster[],
  nodes: number,
  durability: Durability,
): Promise<void> {
  const { stateMachine, clusterOptions } = must(sweep.loads[0], 'there is a load');
  return withDataDir(async (folder) => {
    const clusters: Cluster[] = [];
    try {
      for (const start of builds) {
        const files: ClusterOptions =
          durability === 'memory' ? {} : { dataDir: join(folder, String(clusters.length)), durability };
        clusters.push(await start({ ...clusterOptions, ...(stateMachine && { stateMachine }), nodes, ...files }));
      }
      for (const load of sweep.loads) {
        const sides: LoadRun[] = [];
        for (const cluster of clusters) sides.push(await prepareLoad(load, cluster));
        for (const clients of sweep.options.clients)
          await measure(sweep, sides, { load: load.name, nodes, clients, durability });
      }
    } finally {
      await Promise.all(clusters.map((cluster) => cluster.stop()));
    }
  });
}

type Combination = Pick<Measurement, 'load' | 'nodes' | 'clients' | 'durability'>;

/** `sides`: this build's, and then the checkout's. */
async function measure(
  { loads, options, profiler, measurements }: Sweep,
  sides: readonly LoadRun[],
  combination: Combination,
): Promise<void> {
  const { nodes, durability, clients, warmUpMs, runMs, repeats, onProgress } = options;
  const total = loads.length * nodes.length * durability.length * clients.length;
  onProgress?.({ name: nameOf(combination), done: measurements.length, total });
  const turns = { rounds: repeats, runMs, warmUpMs, isBalanced: true };
  const [own, other] = Object.values(await inTurns(Object.fromEntries(sides.entries()), combination.clients, turns));
  measurements.push({
    ...combination,
    ...throughputOf(must(own, 'this build has run')),
    ...(other && { checkout: throughputOf(other) }),
  });
  if (profiler !== null) await must(sides[0], 'this build')(combination.clients, runMs * repeats, profiler.record);
}

export function nameOf({ load, nodes, clients, durability }: Combination): string {
  return `${load}, ${nodes} ${nodes === 1 ? 'node' : 'nodes'}, ${countText(clients)}, ${durability}`;
}

function throughputOf(runs: readonly LoopResult[]): Throughput {
  const repeats = runs.map(rateOf);
  const operationsPerSecond = median(repeats);
  const succeeded = runs.filter(({ latencyNs }) => latencyNs.count > 0);
  const failures = runs.find(({ failed }) => failed > 0);
  return {
    operationsPerSecond,
    repeats,
    spreadPercent: operationsPerSecond && (50 * (Math.max(...repeats) - Math.min(...repeats))) / operationsPerSecond,
    latency: succeeded.length === 0 ? null : percentilesOf(succeeded.map(({ latencyNs }) => latencyNs)),
    cpuUs: succeeded.length === 0 ? null : median(succeeded.map(({ cpuUs }) => cpuUs)),
    failed: runs.reduce((sum, { failed }) => sum + failed, 0),
    ...(failures && { firstError: describeError(failures.firstError) }),
  };
}

function describeError(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? `${String(error.code)}: ` : '';
  return code + messageOf(error);
}
