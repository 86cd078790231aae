/** What a user gives to the harness, and what it returns. Types only. */
import type { Cluster, ClusterOptions, MetadataStore } from '../../src/index.ts';
import type { ErrorCount } from '../load/error-counts.ts';
import type { Latency } from '../load/latency.ts';
import type { TimelinePoint } from '../load/timeline.ts';
import type { WarmUpProgress } from '../load/warm-up.ts';
import type { ActorProfile } from './profile.ts';

/** `memory` has no files. With files, `os` leaves a write to the operating system, and `fsync` syncs it. */
export type Durability = 'memory' | 'os' | 'fsync';

export interface LoadContext<State = unknown> {
  readonly cluster: Cluster;
  /** The cluster's metadata store. Reading it throws if the load has a `stateMachine`. */
  readonly store: MetadataStore;
  /** What `setup` has returned for this cluster. */
  readonly state: State;
}

/** The work to measure. Only `operation` is timed. */
export interface Load<State = unknown> {
  readonly name: string;
  /** The module of your own state machine. Default: the metadata store. */
  readonly stateMachine?: URL;
  /** Further options of `startCluster`, such as `snapshotEntries`. */
  readonly clusterOptions?: Omit<
    ClusterOptions,
    'nodes' | 'dataDir' | 'durability' | 'stateMachine' | 'regions' | 'linkDelayMs'
  >;
  /** Called once for each cluster. */
  setup?(context: LoadContext<undefined>): State | Promise<State>;
  /** A run ends early after this many operations. The default warm-up is then one run, unless `isRepeatable`. */
  readonly maxOperations?: number;
  /** Lets the default warm-up make any number of runs, although the load has `maxOperations`. */
  readonly isRepeatable?: boolean;
  /** Called before each run, also in the warm-up. */
  beforeRun?(context: LoadContext<State>): unknown;
  /** One operation. It counts once its promise resolves. `sequence` counts the calls on this cluster from 0. */
  operation(context: LoadContext<State>, sequence: number): PromiseLike<unknown>;
  /** Called after each run, for instance to delete what the run has created. */
  afterRun?(context: LoadContext<State>): unknown;
  /** Called once for each successful `setup`, while the cluster still runs, even after an error or an abort. */
  teardown?(context: LoadContext<State>): unknown;
}

export type Loads<State = unknown> = Load<State> | readonly Load<State>[];

/** Loads, or a function that returns them. */
export type LoadSource<State = unknown> = Loads<State> | (() => Loads<State> | Promise<Loads<State>>);

/** Every combination of `nodes`, `clients`, `rate`, `durability` and `linkDelayMs` is measured. */
export interface BenchmarkOptions {
  /** Default: [3]. */
  readonly nodes?: readonly number[];
  /** How many operations are in flight. Each client begins its next one when the last has ended. Default: [256]. */
  readonly clients?: readonly number[];
  /** Operations to offer each second. Latency then counts from the scheduled time, and `clients` is an upper limit. */
  readonly rate?: readonly number[];
  /**
   * The delay of each direction of every link between nodes, which begins after `setup`. The defaults of `runMs` and of
   * the cluster's timeouts rise to fit the longest one.
   */
  readonly linkDelayMs?: readonly number[];
  /** The node ids of each region. With it, `linkDelayMs` applies only between regions. An unlisted node is its own. */
  readonly regions?: readonly (readonly number[])[];
  /** Gives each load its own cluster, as for a module's loads. By default the loads share one. */
  readonly isolate?: boolean;
  /** The time limit of each hook, and of the last operations of a run. */
  readonly timeoutMs?: number;
  /** Ends the benchmark, which tears down its loads and rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Called with each finished measurement, so that a later error does not lose it. */
  readonly onMeasurement?: (measurement: Measurement) => void;
  /** Default: ['memory']. */
  readonly durability?: readonly Durability[];
  /** The unmeasured time before the runs of each combination. Default: until the cost is level, at most 30 s. */
  readonly warmUpMs?: number;
  /** The length of one run. Default: 400, or 2000 with `rate`, or else 200 with `against` or `checkout`. */
  readonly runMs?: number;
  /** The number of runs. Default: 3. With `against` or `checkout`, it is 21, or 12 with `rate`. */
  readonly repeats?: number;
  /** Another version of the loads, matched by name. Its runs alternate with theirs, on its own clusters. */
  readonly against?: LoadSource;
  /** The folder of another built Conclave. Its runs alternate with those of this one. */
  readonly checkout?: string;
  /** Adds one run under the CPU profiler to each combination, which does not count for the rates. */
  readonly profile?: boolean;
  /** Adds one run to each combination that measures each method of a store or a typed client, as `calls`. */
  readonly byCall?: boolean;
  /** Called when a combination begins. */
  readonly onProgress?: (step: { readonly name: string; readonly done: number; readonly total: number }) => void;
  /** Called before each run of the default warm-up, and at its end. */
  readonly onWarmUp?: (progress: WarmUpProgress) => void;
}

/** A change of the leader or of a node, such as `node 2 killed`. */
export interface TimelineEvent {
  readonly atMs: number;
  readonly text: string;
}

export interface Throughput {
  /** The median of `repeats`. */
  readonly operationsPerSecond: number;
  /** The rate over all runs together, which a stall in a single run lowers. */
  readonly overallPerSecond?: number;
  /** The rate of each run. */
  readonly repeats: readonly number[];
  /** Half the distance between the fastest and the slowest run, in percent of the median. */
  readonly spreadPercent: number;
  /** Null if no operation has succeeded. */
  readonly latency: Latency | null;
  /** The CPU time of the whole process for each successful operation. Null if none has succeeded, and with `rate`. */
  readonly cpuUs: number | null;
  /** The operations that failed in the measured runs. They count neither for the rate nor for the latency. */
  readonly failed: number;
  /** The first of their errors. */
  readonly firstError?: string;
  /** Their errors by code, the most frequent first. Absent if there were none. */
  readonly errors?: readonly ErrorCount[];
  /** One sentence for each crashed node, and for diverged replicas. Absent if there are none. */
  readonly problems?: readonly string[];
  /** One point for each 100 ms of the runs, laid end to end. Beyond a minute, the intervals are longer. */
  readonly timeline?: readonly TimelinePoint[];
  /** What happened to the cluster during the runs, on the time scale of `timeline`. */
  readonly events?: readonly TimelineEvent[];
  /** The failures outside the measured runs, if there were any. */
  readonly warmUp?: Pick<Throughput, 'failed' | 'firstError' | 'errors'>;
  /** Whether the default warm-up has reached a level cost per operation. Absent with `warmUpMs`. */
  readonly isLevel?: boolean;
  /** Set if the default warm-up has ended early, because the replicated state kept growing. */
  readonly isGrowing?: boolean;
  /** The load's `maxOperations`, unless it is repeatable. */
  readonly maxOperations?: number;
  /** With `rate`: how well the schedule was kept. */
  readonly schedule?: {
    /** Whether no operation was dropped, and `overallPerSecond` is at least 95 % of the offered rate. */
    readonly isReached: boolean;
    /** The operations that were due, but never began. They have no latency. */
    readonly dropped: number;
    /** Whether operations had to wait because `clients` others were in flight. */
    readonly isLimitedByClients?: boolean;
    /** How late the operations began. This is a part of their latency. */
    readonly lateness: Latency;
  };
  /** The latency in each run that had a successful operation. */
  readonly latencyRepeats?: readonly Latency[];
  /** The node that led at the end of the runs. Absent if none did. */
  readonly leader?: number;
  /**
   * The thread that worked for the largest share of the runs, from 0 to 1, such as `host` or `store 1`. That includes
   * its waits for the disk and for a core.
   */
  readonly busiest?: { readonly thread: string; readonly share: number };
}

/** One method that a load calls or watches. All figures include the calls that have failed. */
export interface CallFigures {
  readonly name: string;
  /** The figures are those of the runs of a watched query. */
  readonly isWatched?: true;
  /** Its share of all calls, from 0 to 1. */
  readonly share: number;
  readonly callsPerSecond: number;
  readonly failed: number;
  readonly latency: Latency;
  /** Only for a definition: the mean time of the command or query on one replica. */
  readonly handlerUs?: number;
}

export interface Measurement extends Throughput {
  readonly load: string;
  readonly nodes: number;
  readonly clients: number;
  readonly durability: Durability;
  /** The offered rate, if it was fixed. */
  readonly rate?: number;
  /** The delay of each direction of a link, if the option `linkDelayMs` was set. */
  readonly linkDelayMs?: number;
  /** The option `regions`, if it was set. */
  readonly regions?: readonly (readonly number[])[];
  /** The cluster's election timeout, if the benchmark has raised it to fit the longest delay of all rows. */
  readonly electionTimeoutMs?: number;
  /** The share of all cores that other programs used during the runs. Absent if the runs were too short to tell. */
  readonly otherCpuPercent?: number;
  /** With `byCall`: the figures of its further run, the most frequent call first. */
  readonly calls?: readonly CallFigures[];
  /** The same on the build of `checkout`. */
  readonly checkout?: Throughput;
  /** The same for the matching load of `against`. */
  readonly against?: Throughput;
}

export interface BenchmarkResult {
  readonly measurements: readonly Measurement[];
  /** The names of the loads that only the other side of a comparison has. Absent if there are none. */
  readonly unmatched?: readonly string[];
  /** With `profile`: the sum over all combinations, the busiest actor first. */
  readonly profile?: readonly ActorProfile[];
}
