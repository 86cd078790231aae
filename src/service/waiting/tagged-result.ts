/** A query's result with its tag. The tag depends on nothing else, so every process of a service computes the same. */
import { hash } from 'node:crypto';
import { toJsonValue } from '../../definitions/values/json-value.ts';
import { ENCODED, type Encoded } from '../requests/route-table.ts';

export interface TaggedResult extends Encoded {
  /** In its JSON form. */
  readonly result: unknown;
  readonly tag: string;
}

const TAG_DIGITS = 32;

export function withTag(value: unknown): TaggedResult {
  const result = toJsonValue(value);
  const text = JSON.stringify(result);
  const tag = hash('sha256', text).slice(0, TAG_DIGITS);
  return { result, tag, [ENCODED]: Buffer.from(`{"result":${text},"tag":"${tag}"}`) };
}
