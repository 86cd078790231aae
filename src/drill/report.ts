/** The options and the result of a drill. Types only. */
import type { Finding } from '../broker/findings.js';
import type { Cluster } from '../cluster/cluster.js';
import type { ClusterOptions } from '../cluster/options/options.js';

export interface CommonDrillOptions {
  /** Only these clients are disturbed. `*` stands for any text. Default: all. */
  client?: string | readonly string[];
  /** Names of faults, or ids of results, such as `ack-lost:billing:bills`. Default: all faults but `write-denied`. */
  only?: string | readonly string[];
  skip?: string | readonly string[];
  /** The limit for one run of the test. Default: a run ends once its clients have made no progress for a while. */
  timeoutMs?: number;
  /** How long writes fail in the fault `outage`. Default: 4,000. */
  outageMs?: number;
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

/** Only `passed` is a pass. With the last two, the drill has learned nothing about the service. */
export type DrillOutcome = 'failed' | 'timed-out' | 'passed' | 'not-reached' | 'ended-before-recovery';

export interface DrillResult {
  readonly fault: string;
  /** The fault and its place, as `only` and `skip` take it. Only the fault if the test has no place for it. */
  readonly id: string;
  readonly outcome: DrillOutcome;
  /** The fault in one sentence, or why it was not injected. */
  readonly description: string;
  /** What the brokers saw, one sentence each. */
  readonly evidence: readonly string[];
  /** The test broke, but the brokers saw only what at-least-once delivery permits. Null: that is not so. */
  readonly permitted: 'duplicates' | 'delay' | null;
  /** Null unless the fault broke the test. */
  readonly remedy: string | null;
  /** The end of the output of a test that broke, or the error that it threw. Otherwise empty. */
  readonly output: string;
  /** The command or call that repeats it. Null: the fault has no place. */
  readonly replay: string | null;
  /** How often the test ran with this fault, and how often it broke. */
  readonly runs: number;
  readonly failures: number;
  /** Of the run that is described. */
  readonly durationMs: number;
}

export interface DrillReport {
  /** No fault broke the test. */
  readonly ok: boolean;
  readonly results: readonly DrillResult[];
  /** What the brokers noticed without any fault. Findings do not change `ok`. */
  readonly findings: readonly Finding[];
  readonly durationMs: number;
}
