/** A query's result with its tag. The tag depends on nothing else, so every process of a service computes the same. */
import { createHash } from 'node:crypto';
import { toJsonValue } from '../../definitions/values/json-value.js';

export interface TaggedResult {
  /** In its JSON form. */
  readonly result: unknown;
  readonly tag: string;
}

const TAG_DIGITS = 32;

export function withTag(value: unknown): TaggedResult {
  const result = toJsonValue(value);
  return { result, tag: createHash('sha256').update(JSON.stringify(result)).digest('hex').slice(0, TAG_DIGITS) };
}
