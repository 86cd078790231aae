/** A result that differs from the acknowledged one, and the words for it. */

/** The first result of a process on etcd that differs from the one that another process has acknowledged. */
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
    'If its code has changed, restart this process with the old code, or with a new version that has the old code as previous. ' +
    'Otherwise make it deterministic: no clocks, random numbers or variables of the module. ' +
    'If the results differ on purpose, set compareResults: false.'
  );
}
