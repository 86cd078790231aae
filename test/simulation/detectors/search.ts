/**
 * Looks for a property that does not hold, seed after seed, in the code beside this file: the correct one, or a copy
 * with a defect. Each detector draws everything from the seed, and none was made for a single defect.
 */
import type { DetectorName } from '../seeded-defect.ts';
import type { SimulationFailure } from '../../../src/simulation/checks/violation.ts';
import type { Workload } from '../../../src/simulation/workloads/workload.ts';
import type { FileDurability } from '../../../src/consensus/storage/storage.ts';

export interface Search {
  readonly detector: DetectorName;
  readonly maximumSeeds: number;
  /** The seed that found the defect before, which is tried first. */
  readonly recordedSeed?: number | undefined;
  readonly nodes?: number | undefined;
  readonly durability?: FileDurability | undefined;
}

export interface Found {
  /**
   * The number of seeds up to and including the one that found it. In the run over all disk calls, the number of calls
   * at which the node crashed.
   */
  readonly seeds: number;
  /** The property that does not hold. */
  readonly check: string;
  readonly message: string;
}

interface Simulated {
  readonly nodes: number | undefined;
  readonly workload?: Workload;
}

/** Throws where a property does not hold. */
type TrySeed = (seed: number) => void | Promise<void>;

export async function search({
  detector,
  maximumSeeds,
  recordedSeed,
  nodes,
  durability,
}: Search): Promise<Found | null> {
  const seeds = Array.from({ length: maximumSeeds }, (_, place) => place + 1);
  if (recordedSeed !== undefined) seeds.unshift(recordedSeed);
  switch (detector) {
    case 'simulation':
      return searchSeeds(await simulation({ nodes }), seeds);
    case 'swarm': {
      const { simulateSeed } = await import('../../../src/simulation/seed.ts');
      return searchSeeds((seed) => throwFailure(simulateSeed({ seed }).failure), seeds);
    }
    case 'divergence': {
      const { simulateDivergence } = await import('../../../src/simulation/seed.ts');
      return searchSeeds((seed) => throwFailure(simulateDivergence({ seed }).failure), seeds);
    }
    case 'control plane':
      return searchSeeds(await controlPlane(nodes), seeds);
    case 'every disk call':
      return (
        (await crashEverywhere(durability, maximumSeeds, recordedSeed)) ?? crashEverywhere(durability, maximumSeeds)
      );
    case 'stability':
      return searchSeeds((await import('./stability.ts')).disturb, seeds);
    case 'exactly once':
      return searchSeeds((await import('./exactly-once.ts')).repeatWrites, seeds);
    case 'client':
      return searchSeeds((await import('./client.ts')).write, seeds);
    case 'transport':
      return searchSeeds((await import('./transport.ts')).carry, seeds);
    case 'metadata':
      return searchSeeds((await import('./metadata.ts')).operate, seeds);
    case 'quorum':
      return searchSeeds((await import('./quorum.ts')).countByHand, seeds);
    case 'brokers':
    case 'share groups': {
      const { simulateReplication } = await import('../../../src/simulation/replication/replication.ts');
      return searchSeeds((seed) => {
        throwFailure(simulateReplication({ seed, shares: detector === 'share groups' }).failure);
      }, seeds);
    }
    case 'helpers': {
      const { simulateHelpers } = await import('../../../src/simulation/replication/helper-calls.ts');
      return searchSeeds((seed) => throwFailure(simulateHelpers({ seed }).failure), seeds);
    }
    case 'offsets': {
      const { simulateOffsetFetches } = await import('../../../src/simulation/replication/offset-fetches.ts');
      return searchSeeds((seed) => throwFailure(simulateOffsetFetches({ seed }).failure), seeds);
    }
    case 'upgrades': {
      const { createUpgradeWorkload } = await import('./upgrades.ts');
      const { simulate } = await import('../../../src/simulation/simulation.ts');
      return searchSeeds((seed) => throwFailure(simulate({ seed, workload: createUpgradeWorkload() }).failure), seeds);
    }
    case 'etcd snapshots': {
      const { saveSnapshots } = await import('./etcd-snapshots.ts');
      return searchSeeds((seed) => saveSnapshots(seed).then(() => undefined), seeds);
    }
    case 'etcd divergence': {
      const { compareProcesses } = await import('./etcd-divergence.ts');
      return searchSeeds((seed) => compareProcesses(seed).then(() => undefined), seeds);
    }
    case 'etcd log': {
      const { shareLog } = await import('./etcd-log.ts');
      return searchSeeds((seed) => void shareLog(seed), seeds);
    }
  }
}

async function searchSeeds(trySeed: TrySeed, seeds: readonly number[]): Promise<Found | null> {
  for (const seed of seeds) {
    try {
      await trySeed(seed);
    } catch (error) {
      return { seeds: seed, ...describe(error) };
    }
  }
  return null;
}

/** Any error other than a finding comes from the code itself, usually from an assertion. */
function describe(error: unknown): { readonly check: string; readonly message: string } {
  if (!(error instanceof Error)) return { check: 'assertion', message: String(error) };
  const check = 'check' in error ? String(error.check) : 'assertion';
  return { check, message: error.message };
}

/** The metadata, its controllers and brokers. */
async function controlPlane(nodes: number | undefined): Promise<TrySeed> {
  const { metadataWorkload } = await import('../../../src/simulation/workloads/metadata-workload.ts');
  return simulation({ nodes, workload: metadataWorkload });
}

async function simulation({ nodes, workload }: Simulated): Promise<TrySeed> {
  const { simulate } = await import('../../../src/simulation/simulation.ts');
  return (seed) => {
    const { failure } = simulate({
      seed,
      ...(nodes === undefined ? {} : { nodes }),
      ...(workload === undefined ? {} : { workload }),
    });
    throwFailure(failure);
  };
}

function throwFailure(failure: SimulationFailure | undefined): void {
  if (failure !== undefined) throw Object.assign(new Error(failure.message), { check: failure.check });
}

async function crashEverywhere(
  durability: FileDurability = 'fsync',
  maximumCalls: number,
  firstCall = 1,
): Promise<Found | null> {
  const { crashAtEveryCall } = await import('../disk/every-disk-call.ts');
  const { calls, failure } = crashAtEveryCall(1, durability, firstCall);
  return failure === null || calls > maximumCalls ? null : { seeds: calls, check: 'recovery', message: failure };
}
