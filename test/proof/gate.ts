/**
 * A gate of the proof: a goal that a machine can fail to reach. Each file `*-gate.ts` of this folder exports one as
 * `gate`. `npm run proof` runs each in a process of its own, which may use both cores, and prints their rows as one
 * table.
 */

/** One line of the table. */
export interface GateRow {
  /** The name of the goal, such as `G1`. */
  readonly gate: string;
  /** For example `at least 5,000 seeds and 100 M events, no violation`. */
  readonly goal: string;
  /** The result of this run, in the words of the goal. */
  readonly reached: string;
  /** The best published result of an established system for the same kind of work, with the system's name. */
  readonly anchor: string;
  readonly passed: boolean;
}

/** Selects a gate's counts. The quick ones only show that the gate still works. */
export type Size = 'quick' | 'full' | 'long';

export interface GateOptions {
  readonly size: Size;
  /** Shows the progress in one short line, which replaces the last one. */
  readonly progress: (line: string) => void;
  /** Prints a whole line that helps to find the cause, such as a failing seed with the command that replays it. */
  readonly tell: (line: string) => void;
}

export type Gate = (options: GateOptions) => Promise<readonly GateRow[]>;
