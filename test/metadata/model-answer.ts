/** Answers of the state machine in the form of the naive model, which has only the codes of errors. */
import type { ErrorValue } from '../../src/base/errors/errors.ts';
import type { OperationResult } from '../../src/metadata/operation-result.ts';
import type { NaiveAnswer } from './naive-model.ts';

export function modelAnswerOf(answer: OperationResult): NaiveAnswer {
  if ('error' in answer) return { code: answer.error.code };
  if (!Array.isArray(answer.value)) return answer;
  // Topics and offsets that were sent together have separate errors.
  const results = answer.value as { error?: ErrorValue }[];
  return {
    value: results.map((each) => {
      const { error, ...rest } = each;
      return error === undefined ? each : { ...rest, code: error.code };
    }),
  };
}

/** The error codes of the operation, or of single topics in it. */
export function codesIn(answer: NaiveAnswer): string[] {
  if ('code' in answer) return [answer.code];
  if (!Array.isArray(answer.value)) return [];
  return (answer.value as { code?: string }[]).flatMap(({ code }) => code ?? []);
}
