/**
 * Results on their way to the host. Results with consecutive sequence numbers and log indexes share one object, since
 * cloning each alone would cost more than everything else.
 */
import type { Result } from './envelope.ts';
import type { DefinedMachine } from './state-machine.ts';

/** The results for consecutive sequence numbers of one session, applied at consecutive indexes. */
export interface ResultRun {
  readonly session: string;
  readonly firstSequence: number;
  readonly firstIndex: number;
  /** One item for each sequence number. Undefined if the command returned nothing. */
  readonly results: readonly unknown[];
  /** A refusal applies to all commands of the run. */
  readonly refusal: Result['refusal'] | null;
}

export function toResultRuns(answers: readonly Result[], definition?: Pick<DefinedMachine, 'withFrames'>): ResultRun[] {
  const runs: ResultRun[] = [];
  let results: unknown[] = [];
  let previous: Result | null = null;
  for (const result of answers) {
    if (previous === null || !follows(result, previous)) {
      results = [];
      const { session, sequence, index, refusal = null } = result;
      runs.push({ session, firstSequence: sequence, firstIndex: index, results, refusal });
    }
    results.push(definition === undefined ? result.result : definition.withFrames(result.result, result.index));
    previous = result;
  }
  return runs;
}

function follows(result: Result, previous: Result): boolean {
  return (
    result.sequence === previous.sequence + 1 &&
    result.index === previous.index + 1 &&
    result.session === previous.session &&
    result.refusal === previous.refusal
  );
}
