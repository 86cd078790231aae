/**
 * Gives a record that is written back the condition that it has not changed since it was read. Otherwise its old fields
 * would replace newer ones. The record of another broker, topic or partition is a template, and has no condition.
 */
import { isDeepStrictEqual } from 'node:util';
import { invalid } from '../../base/errors/errors.ts';
import { isObject } from '../../base/input/objects.ts';
import type { PlainOperation } from '../operation-codec.ts';
import { malformed, type OperationResult } from '../operation-result.ts';
import type { ExpectedField } from '../operations.ts';
import { BROKER_FIELDS, fieldsWith, PARTITION_FIELDS, TOPIC_FIELDS } from '../record-fields.ts';

interface RecordKind {
  readonly defining: readonly string[];
  /** The fields that name the record. */
  readonly keys: readonly string[];
  /** An object with this field is a record too, even if the caller has removed other fields. */
  readonly mark: string;
  /** Whether the mark grows with each change of the record. */
  readonly hasVersion: boolean;
  /** These tell the moment at which the record was read. */
  readonly moment: readonly string[];
  /** The further fields that the update cannot set. */
  readonly fixed: readonly string[];
}

const BROKER: RecordKind = {
  defining: fieldsWith(BROKER_FIELDS, 'defining'),
  keys: ['id'],
  mark: 'brokerEpoch',
  hasVersion: false,
  moment: ['brokerEpoch', 'registeredAt'],
  fixed: ['incarnationId', 'supervised', 'logs'],
};
const TOPIC: RecordKind = {
  defining: fieldsWith(TOPIC_FIELDS, 'defining'),
  keys: ['name'],
  mark: 'modifiedAt',
  hasVersion: true,
  moment: ['id', 'createdAt', 'modifiedAt'],
  fixed: ['numPartitions', 'replicationFactor'],
};
const PARTITION: RecordKind = {
  defining: fieldsWith(PARTITION_FIELDS, 'defining'),
  keys: ['topic', 'partition'],
  mark: 'partitionEpoch',
  hasVersion: true,
  moment: ['createdAt', 'partitionEpoch', 'modifiedAt'],
  fixed: ['addingReplicas', 'removingReplicas'],
};
const KINDS = new Map<unknown, RecordKind>([
  ['update_broker', BROKER],
  ['update_topic', TOPIC],
  ['update_partition', PARTITION],
]);

export interface Condition {
  readonly expected: readonly ExpectedField[];
  /** If one of these fields differs, the caller has changed it, since the record itself has not changed. */
  readonly fixed: readonly string[];
}

/**
 * Returns null unless `change` is the record that the operation updates. `given`: the caller's own condition. If that
 * names the version, the caller has chosen what to overwrite, as in a rollback. Throws `InvalidArgument`.
 */
export function conditionOfRecord(
  { type, data }: PlainOperation,
  change: unknown,
  given: readonly ExpectedField[],
): Condition | null {
  const kind = KINDS.get(type);
  if (kind === undefined || !isObject(change) || !isOwnRecord(kind, change, data)) return null;
  const isVersioned = kind.hasVersion && change[kind.mark] !== undefined;
  if (!isVersioned && given.length === 0)
    throw invalid(
      'This record has no version, so writing it back could undo newer changes. ' +
        'Pass only the fields that you want to change. In the library, you can instead pass the record that you have read as the option expect.',
    );
  const valuesOf = (fields: readonly string[]): ExpectedField[] =>
    fields.map((field) => ({ field, value: change[field] })).filter(({ value }) => value !== undefined);
  const isGiven = (name: string): boolean => given.some(({ field }) => field === name);
  const fixed = valuesOf(kind.fixed);
  const changed = fixed.find(({ field, value }) =>
    given.some((each) => each.field === field && !isDeepStrictEqual(each.value, value)),
  );
  if (changed !== undefined) throw invalid(cannotSet(changed.field));
  return {
    expected: [...given, ...(isGiven(kind.mark) ? [] : valuesOf(kind.moment)), ...fixed],
    fixed: isVersioned ? kind.fixed.filter((field) => !isGiven(field)) : [],
  };
}

function isOwnRecord({ mark, defining, keys }: RecordKind, change: Record<string, unknown>, data: unknown): boolean {
  if (!(mark in change) && !defining.every((field) => field in change)) return false;
  return isObject(data) && keys.every((key) => (change[key] ?? data[key]) === data[key]);
}

/** These fields differ if the record was read from another cluster, or before its subject was created again. */
const IDENTITY = ['id', 'createdAt', 'brokerEpoch', 'registeredAt'];
const COPY_ADVICE =
  'The record is from another cluster, or from before this one was created again. To copy it, pass only the fields that you want to change.';

/**
 * Explains a refused record. No retry would help a caller who has changed a fixed field, so that is not `StaleEpoch`.
 */
export function blameFixedField(result: OperationResult, fixed: readonly string[]): OperationResult {
  if (!('error' in result) || result.error.code !== 'StaleEpoch') return result;
  const { error } = result;
  const field = String(error.details?.['field']);
  if (fixed.includes(field)) return malformed(cannotSet(field));
  return IDENTITY.includes(field) ? { error: { ...error, message: `${error.message} ${COPY_ADVICE}` } } : result;
}

function cannotSet(field: string): string {
  const advice = field === 'numPartitions' ? 'Call addPartitions().' : 'Pass only the fields that you want to change.';
  return `The record has another "${field}" than the stored one, but this call cannot set that field. ${advice}`;
}
