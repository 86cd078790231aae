/**
 * A known way to get a replicated log wrong, as one change of the source: file, exact text, replacement. The
 * text has to occur exactly once in the file, whatever its whitespace, so that the defect stays true.
 */
import type { FileDurability } from '../../src/consensus/storage/storage.ts';

/** The detector that looks for the defect: see `detectors/search.ts`. */
export type DetectorName =
  | 'simulation'
  | 'swarm'
  | 'divergence'
  | 'control plane'
  | 'every disk call'
  | 'stability'
  | 'exactly once'
  | 'client'
  | 'transport'
  | 'metadata'
  | 'quorum'
  | 'etcd log'
  | 'etcd snapshots'
  | 'etcd divergence'
  | 'brokers'
  | 'share groups'
  | 'offsets'
  | 'upgrades'
  | 'helpers';

export interface SeededDefect {
  /** The row in the list of known bugs: see `seeded-rows.ts`. */
  readonly row: number;
  readonly name: string;
  /** The path in `src`, without `.ts`. */
  readonly file: string;
  readonly text: string;
  readonly replacement: string;
  /** The simulation by default. */
  readonly detector?: DetectorName;
  /** For a simulation, the cluster size that shows the defect soonest; any size by default. */
  readonly nodes?: number;
  /** For the run that crashes at every disk call. */
  readonly durability?: FileDurability;
}
