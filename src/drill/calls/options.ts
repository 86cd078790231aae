/** The options and the result of `drillCalls()`. Types only. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { CallFault } from '../../cluster/faults/disturbed-calls.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';

export interface CallDrillContext<Prepared = unknown, Result = unknown> {
  /** Aborted at the end of each run, after which the calls of its cluster never settle. */
  readonly signal: AbortSignal;
  /** What `setUp` has returned. */
  readonly prepared: Prepared;
  /** What `run` has returned. */
  readonly result: Result;
}

/** The other options start each run's cluster, which has one node by default. */
export interface CallDrillOptions<Prepared = unknown, Result = unknown> extends Omit<
  ClusterOptions,
  'dataDir' | 'durability'
> {
  /** Runs before the fault begins. */
  setUp?: (cluster: Cluster, context: CallDrillContext<undefined, undefined>) => Prepared | PromiseLike<Prepared>;
  /** The calls of every client can be hit until it returns. */
  run: (cluster: Cluster, context: CallDrillContext<Prepared, undefined>) => Result | PromiseLike<Result>;
  /** Runs once slow calls have ended, and late writes have landed. The run fails if it throws or returns `false`. */
  check?: (cluster: Cluster, context: CallDrillContext<Prepared, Result>) => unknown;
  /** The names of the methods to hit. Default: all that `run` calls. */
  calls?: string | readonly string[];
  /** How many calls of each method get every error. Later writes get no late effect. Default: 3. */
  callsPerMethod?: number;
  /** The limit for `setUp`, `run` and `check` together. Default: 30,000. */
  runTimeoutMs?: number;
  /** Accepted, so that a drill can share its options with a test cluster. Every run gets a new cluster. */
  betweenTests?: 'clear' | 'reset' | 'keep';
}

/** Its lists have options of `disturbCalls()`. */
export interface CallDrillReport {
  /** The faults that have hit a call, and that the program has survived. */
  readonly tried: CallFault[];
  /** The faults that have hit nothing, since their run made fewer calls. */
  readonly notReached: CallFault[];
  /** The number of calls that no fault was meant to hit, since they come too late among those of their method. */
  readonly leftOut: number;
}
