/** A result that differs from the acknowledged one, and the words for it. */
import { ADVICE } from '../../base/errors/advice.js';

/** The first result of a replay, or of a process on etcd, that differs from the acknowledged one. */
export interface ResultDifference {
  readonly index: number;
  /** Null for a state machine with bytes, and if the entry is no longer known. */
  readonly command: string | null;
}

export function describeDifference({ index, command }: ResultDifference): string {
  const what = command === null ? 'the entry' : `the command "${command}"`;
  return `this process's result of ${what} at log index ${index} differs from the acknowledged one`;
}

export function explainDifference(difference: ResultDifference): string {
  return (
    `The state machine's replicas have diverged: ${describeDifference(difference)}. ` +
    'First query each process to see which has the right state: this one may have the only right copy, which ends with it. ' +
    'If its state is wrong because its code has changed, restart this process with the old code, or with a new version that has the old code as previous. ' +
    'Otherwise make it deterministic: no clocks, random numbers or variables of the module. ' +
    ADVICE.compareResults
  );
}

export function explainDivergedUpgrade(difference: ResultDifference): string {
  return (
    `upgrade() was called in a diverged process: ${describeDifference(difference)}. ` +
    'Each process migrates its own state, and their migrations are not compared. This process stays diverged.'
  );
}

export function explainReplayDifference(difference: ResultDifference): string {
  return (
    `The replay of the data folder has changed the state: ${describeDifference(difference)}. ` +
    'Stop the cluster before any further command, which would make this state permanent. ' +
    'Start it again with the code, libraries and time zone that wrote the log. For changed code, write a new version that has the old code as previous. ' +
    ADVICE.compareResults
  );
}
