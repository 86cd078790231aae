/**
 * Results on their way to the host. Results with consecutive sequence numbers and log indexes share one object, since
 * cloning each alone would cost more than everything else.
 */
import type { Answer } from './envelope.js';

/** The results for consecutive sequence numbers of one session, applied at consecutive indexes. */
export interface AnswerRun {
  readonly session: string;
  readonly firstSequence: number;
  readonly firstIndex: number;
  /** One item for each sequence number. Undefined if the command returned nothing. */
  readonly results: readonly unknown[];
  /** A refusal applies to all commands of the run. */
  readonly refusal: Answer['refusal'] | null;
}

export function toAnswerRuns(answers: readonly Answer[]): AnswerRun[] {
  const runs: AnswerRun[] = [];
  let results: unknown[] = [];
  let previous: Answer | null = null;
  for (const answer of answers) {
    if (previous === null || !follows(answer, previous)) {
      results = [];
      const { session, sequence, index, refusal = null } = answer;
      runs.push({ session, firstSequence: sequence, firstIndex: index, results, refusal });
    }
    results.push(answer.result);
    previous = answer;
  }
  return runs;
}

function follows(answer: Answer, previous: Answer): boolean {
  return (
    answer.sequence === previous.sequence + 1 &&
    answer.index === previous.index + 1 &&
    answer.session === previous.session &&
    answer.refusal === previous.refusal
  );
}
