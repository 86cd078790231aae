/** The options and the result of a drill. Types only. */
import type { Finding } from '../broker/findings/findings.js';
import type { Cluster } from '../cluster/cluster.js';
import type { ClusterOptions } from '../cluster/options/options.js';

export interface CommonDrillOptions {
  /** Only these clients are disturbed. `*` stands for any text. Default: all. */
  client?: string | readonly string[];
  /** Names of faults, or ids of results, such as `ack-lost:billing:bills`. Default: the usual faults. */
  only?: string | readonly string[];
  skip?: string | readonly string[];
  /** Also the optional faults, and each fault at a middle and at the last message. */
  all?: boolean;
  /** The limit for one run of the test. Default: a run ends once its clients have made no progress for a while. */
  timeoutMs?: number;
  /** How long writes fail in the fault `outage`. Default: 4,000. */
  outageMs?: number;
  /** Runs the test only without faults, to list the places with an estimate. */
  plan?: boolean;
  /** The limit for the whole drill. Each kind of fault is tried once before any is tried twice. */
  budgetMs?: number;
  /** How many places are tried side by side, each on a cluster of its own. Default: 1. */
  jobs?: number;
  /** Such as '2/4': only the second of four parts of the plan. */
  shard?: string;
  /**
   * With 'harm', permitted duplicates and delays do not fail the drill, and a lost message always does. Default: 'any'.
   */
  failOn?: 'any' | 'harm';
  /** Ids of failures that do not fail the drill. They may have `*`, and a remark after ` #`. */
  known?: readonly string[];
  /** Ends the drill, which then rejects with `Aborted`. */
  signal?: AbortSignal;
  onProgress?: (progress: DrillProgress) => void;
}

/** It passes unless it throws. The signal is aborted when the drill stops waiting for it. */
export type DrilledTest = (cluster: Cluster, context: { readonly signal: AbortSignal }) => unknown;

export interface DrillOptions extends CommonDrillOptions {
  /** As for `startCluster`. Default: three brokers, which create topics with three partitions. */
  cluster?: Omit<ClusterOptions, 'dataDir' | 'durability' | 'stateMachine' | 'signal'>;
}

/** One is reported before each run of the test, and one with the `result` after the first verdict on each place. */
export interface DrillProgress {
  readonly stage: 'quiet' | 'fault' | 'repeat';
  /** Counts from 1 in each stage. */
  readonly step: number;
  readonly steps: number;
  /** Null in a quiet run. */
  readonly id: string | null;
  readonly result: DrillResult | null;
}

/** Only `passed` is a pass. With the last three, the drill has learned nothing about the service. */
export type DrillOutcome = 'failed' | 'timed-out' | 'passed' | 'not-reached' | 'ended-before-recovery' | 'flaky';

/** One row of the accounts: how many messages of a topic took one step, with the fault and without. */
export interface DrillAccount {
  /** Null: it is outside of tests, or no launcher has marked them. */
  readonly test: string | null;
  readonly topic: string;
  readonly step: 'written' | 'not stored' | 'delivered' | 'committed';
  /** Such as "client billing", "group billing" or "the helpers". */
  readonly party: string;
  /** Over how many connections the party wrote or got them with the fault. */
  readonly connections: number;
  /** Each repetition counts. */
  readonly count: number;
  readonly quiet: readonly [number, number];
}

export interface DrillResult {
  readonly fault: string;
  /** The fault and its place, as `only` and `skip` take it. Only the fault if the test has no place for it. */
  readonly id: string;
  readonly outcome: DrillOutcome;
  /** The fault in one sentence, or why it was not injected. */
  readonly description: string;
  /** The name of the test in which the fault struck. Null: it struck in none, or no launcher has marked the tests. */
  readonly test: string | null;
  /** What the brokers saw, one sentence each. */
  readonly evidence: readonly string[];
  /** At most 12 rows, for a test that broke or lost a message. Those that differ from a quiet run are kept first. */
  readonly accounts?: readonly DrillAccount[];
  /** Some of it is harm, duplicates or a delay, and not a mere remark. */
  readonly hasEvidence: boolean;
  /** A message that can be named is lost. With `failOn: 'harm'`, that fails the drill even if the test passed. */
  readonly hasLoss: boolean;
  /**
   * The test broke, but apart from repeats, or from a rest that is still under way, the topics equal those of the quiet
   * runs. Null: that is not proven.
   */
  readonly permitted: 'duplicates' | 'delay' | null;
  /** Why a failure does not fail the drill. */
  readonly excused: 'known' | 'permitted' | null;
  /** The id of an earlier failure with the same cause. Null: there is none. */
  readonly sameCauseAs: string | null;
  /** Null unless the fault broke the test, and the record shows the setting that it names. */
  readonly remedy: string | null;
  /** The end of the output of a test that broke, or the error that it threw. Otherwise empty. */
  readonly output: string;
  /** For the command: the whole output, if that is longer or `--report` keeps it. */
  readonly outputFile: string | null;
  /** With `--report`: the trace of a run that broke. */
  readonly traceFile: string | null;
  /** The command or call that repeats it. Null: the fault has no place. */
  readonly replay: string | null;
  /** How often the test ran with this fault, and how often it broke. */
  readonly runs: number;
  readonly failures: number;
  /** Of the run that is described. */
  readonly durationMs: number;
}

export interface DrillReport {
  /** A fault has struck, and no failure counts. Also true for a mere plan, and for a shard without places. */
  readonly ok: boolean;
  /** False: the drill was interrupted. */
  readonly isComplete: boolean;
  readonly results: readonly DrillResult[];
  /** What the brokers noticed without any fault. Findings do not change `ok`. */
  readonly findings: readonly Finding[];
  readonly durationMs: number;
  /** The places of this drill or shard. Estimates are for runs that pass. */
  readonly plan: readonly {
    readonly id: string;
    readonly description: string;
    /** The test that has the place in a run without a fault. */
    readonly test: string | null;
    readonly estimateMs: number;
  }[];
  readonly estimateMs: number;
  /** The known failures that have passed, or whose place the test no longer has. */
  readonly gone: readonly string[];
  /** The places of the plan that the budget or an interrupt has left out. */
  readonly leftOut: readonly string[];
  /** What else the drill has not tried, one sentence each. */
  readonly notTried: readonly string[];
}
