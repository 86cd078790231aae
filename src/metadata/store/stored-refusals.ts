/**
 * A refusal is stored under its request id like any other result, so a retry with that id can never succeed. The client
 * says so, since the results in the log must not change. Pure.
 */
import { toClusterError, type ErrorValue } from '../../base/errors/errors.ts';
import { isObject } from '../../base/input/objects.ts';
import { asSentence } from '../../base/text/words.ts';
import type { OperationResult } from '../operation-result.ts';

const ADVICE = 'This refusal is stored under the request id, so retry with a new id.';

export function asStoredRefusal(error: ErrorValue): ErrorValue {
  if (!toClusterError(error).retryable) return error;
  const { code, message, details } = error;
  return { code, message: `${asSentence(message)} ${ADVICE}`, details: { ...details, permanent: true } };
}

/** Also marks the refusals of single topics in the result of `createTopics()`. */
export function withStoredRefusals(result: OperationResult): OperationResult {
  if ('error' in result) return { error: asStoredRefusal(result.error) };
  if (!Array.isArray(result.value) || !result.value.some(isRefusedTopic)) return result;
  const mark = (topic: unknown): unknown =>
    isRefusedTopic(topic) ? { ...topic, error: asStoredRefusal(topic.error) } : topic;
  return { value: result.value.map(mark) };
}

function isRefusedTopic(item: unknown): item is { readonly error: ErrorValue } {
  return isObject(item) && isObject(item['error']);
}
