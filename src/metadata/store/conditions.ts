/** The option `expect` of a write: its type, and its form in the operation. The state machine checks its names. */
import { invalid } from '../../base/errors/errors.ts';
import { isPlainObject } from '../../base/input/objects.ts';
import type { PlainOperation } from '../operation-codec.ts';
import type { ExpectedField, OperationType } from '../operations.ts';
import { BROKER_FIELDS, fieldsWith, PARTITION_FIELDS, TOPIC_FIELDS } from '../record-fields.ts';
import { plainCopy } from './arguments.ts';
import type { CallOptions } from '../../consensus/client/options.ts';

/** Fields of a record. One that is `undefined` must be absent. */
export type Expected<Info> = {
  readonly [Field in keyof Info]?: (Info[Field] extends (infer Item)[] ? readonly Item[] : Info[Field]) | undefined;
};

export interface ConditionalOptions<Info> extends CallOptions {
  /**
   * The write happens only if each of these fields equals that of the replicated record, whole and by value. Otherwise
   * it rejects with `StaleEpoch`, `details.field` and the record in `details.current`. A whole record works too.
   * To notice a recreated topic, also expect a partition's `createdAt`, or the topic's `id`.
   */
  expect?: Expected<Info> | undefined;
}

/** Reads compute these fields, or show a later value than the log has. */
const COMPUTED_FIELDS = ['lastHeartbeat', 'state', 'counts', 'problems', 'settings'];

/** An object with all fields of one list is a whole record. */
const WHOLE_RECORDS = [BROKER_FIELDS, TOPIC_FIELDS, PARTITION_FIELDS].map((fields) => fieldsWith(fields, 'defining'));

/** Throws like `plainCopy`. */
export function withCondition({ type, data }: PlainOperation, expected: readonly ExpectedField[]): PlainOperation {
  return {
    type: 'conditional_write' satisfies OperationType,
    data: { operation: { type, data }, expect: plainCopy(expected) },
  };
}

export function listExpected(expect: unknown): ExpectedField[] {
  if (!isPlainObject(expect))
    throw invalid('expect must be an object with fields of the record, such as { replicas }.');
  const isWhole = WHOLE_RECORDS.some((fields) => fields.every((field) => Object.hasOwn(expect, field)));
  return Object.entries(expect).flatMap(([field, value]) => {
    if (COMPUTED_FIELDS.includes(field)) {
      if (isWhole) return [];
      throw invalid(`expect cannot compare "${field}", since reads compute it. Remove it, or pass the whole record.`);
    }
    // JSON would omit the value, which would then mean that the field must be absent.
    if (typeof value === 'function' || typeof value === 'symbol')
      throw invalid(`expect.${field} must be a value of the record, but got a ${typeof value}.`);
    return { field, value };
  });
}
