/** The options and the result of a drill. Types only. */
import type { Finding } from '../kafka/broker/findings/findings.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { ClusterOptions } from '../cluster/options/options.ts';

export interface CommonDrillOptions {
  /** Disturb only clients with these ids. `*` matches any string. Default: all clients. */
  client?: string | readonly string[];
  /** Names of faults, or ids of results, such as `ack-lost:billing:bills`. Default: the usual faults. */
  only?: string | readonly string[];
  skip?: string | readonly string[];
  /** Also inject the optional faults, and inject each fault at a middle and at the last message too. */
  all?: boolean;
  /** Timeout for one run of the test. By default, a run ends once its clients have made no progress for a while. */
  timeoutMs?: number;
  /** How long writes fail in the fault `outage`. Default: 4,000. */
  outageMs?: number;
  /** Runs the test only without faults, and lists the places with time estimates. */
  plan?: boolean;
  /**
   * Time limit for the runs with a fault, of which the first always finishes. Each kind of fault is tried once before
   * any is tried twice.
   */
  budgetMs?: number;
  /** How many places are tried in parallel, each on its own cluster. Default: 1. */
  jobs?: number;
  /** Runs only one part of the plan: '2/4' is the second of four. */
  shard?: string;
  /**
   * With 'harm', permitted duplicates and delays do not fail the drill, and a lost message always does. Brokers
   * see only topics, so 'harm' can pass a service that loses a database row or repeats a call. Default: 'any'.
   */
  failOn?: 'any' | 'harm';
  /** Ids of failures that do not fail the drill. An id may contain `*`, and may be followed by a comment after ` #`. */
  known?: readonly string[];
  /** Ends the drill, which then rejects with `Aborted`. */
  signal?: AbortSignal;
  onProgress?: (progress: DrillProgress) => void;
}

/** The test to drill. It passes unless it throws. The signal is aborted when the drill stops waiting for it. */
export type DrilledTest = (cluster: Cluster, context: { readonly signal: AbortSignal }) => unknown;

export interface DrillOptions extends CommonDrillOptions {
  /** Options as for `startCluster`. Default: three brokers, which create topics with three partitions. */
  cluster?: Omit<ClusterOptions, 'dataDir' | 'durability' | 'stateMachine' | 'signal'>;
}

/**
 * A progress event. One is reported before each run of the test, and one with `result` after each place's first
 * verdict.
 */
export interface DrillProgress {
  readonly stage: 'quiet' | 'fault' | 'repeat';
  /** Counts from 1 in each stage. */
  readonly step: number;
  readonly steps: number;
  /** The id of the place. Null in a quiet run, which has no fault. */
  readonly id: string | null;
  readonly result: DrillResult | null;
}

/** Only `passed` is a pass. The last three outcomes say nothing about the service. */
export type DrillOutcome = 'failed' | 'timed-out' | 'passed' | 'not-reached' | 'ended-before-recovery' | 'flaky';

/**
 * One row of the accounts: how many of a topic's messages a party wrote, received or committed, with and without the
 * fault.
 */
export interface DrillAccount {
  /** The test's name. Null outside tests, or if no launcher has marked them. */
  readonly test: string | null;
  readonly topic: string;
  readonly step: 'written' | 'not stored' | 'delivered' | 'committed';
  /** Such as "client billing", "group billing" or "the helpers". */
  readonly party: string;
  /** The number of connections over which the party wrote or received the messages in the run with the fault. */
  readonly connections: number;
  /** The number of messages, including duplicates. */
  readonly count: number;
  readonly quiet: readonly [number, number];
}

export interface DrillResult {
  readonly fault: string;
  /**
   * The fault and its place, in the form that `only` and `skip` take. Just the fault's name if the test has no place
   * for it.
   */
  readonly id: string;
  readonly outcome: DrillOutcome;
  /** The fault in one sentence, or why it was not injected. */
  readonly description: string;
  /** The name of the test that the fault hit. Null if it hit none, or if no launcher has marked the tests. */
  readonly test: string | null;
  /** What the brokers saw, one sentence each. */
  readonly evidence: readonly string[];
  /** At most 12 rows, for a test that broke or lost a message. Rows that differ from a quiet run have priority. */
  readonly accounts?: readonly DrillAccount[];
  /** Whether `evidence` shows harm, duplicates or a delay, and not just remarks. */
  readonly hasEvidence: boolean;
  /** Whether the run ended with work unfinished and no harm, as on a busy machine. It counts only if it recurs. */
  readonly isCutOff?: boolean;
  /** Whether an identifiable message was lost. That fails the drill even if the test passed. */
  readonly hasLoss: boolean;
  /**
   * Set if the test broke, but the topics equal those of the quiet runs apart from duplicates or messages still in
   * flight. Null if that is not proven, if the service writes no output topic, or if the run had to be ended.
   */
  readonly permitted: 'duplicates' | 'delay' | null;
  /** Why a failure does not fail the drill. */
  readonly excused: 'known' | 'permitted' | null;
  /** The id of an earlier failure with the same cause. Null if there is none. */
  readonly sameCauseAs: string | null;
  /** A suggested fix. Null unless the fault broke the test and the recorded requests show the setting that it names. */
  readonly remedy: string | null;
  /** The end of the output of a test that broke, or the error that it threw. Otherwise empty. */
  readonly output: string;
  /** Command only: the file with the full output, if that is longer than `output` or `--report` keeps it. */
  readonly outputFile: string | null;
  /** With `--report`: the trace of a run that broke. */
  readonly traceFile: string | null;
  /** The command or call that reproduces this result. Null if the fault has no place. */
  readonly replay: string | null;
  /** How often the test ran with this fault, and how often it broke. */
  readonly runs: number;
  readonly failures: number;
  /** The duration of the run that this result describes. */
  readonly durationMs: number;
}

export interface DrillReport {
  /** True if no failure counts and a fault ran its course. For a shard, a fault need only strike. True with `plan`. */
  readonly ok: boolean;
  /** False if the drill was interrupted. */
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
