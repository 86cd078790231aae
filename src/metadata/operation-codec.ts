/**
 * Encodes an operation as the bytes of a log entry: JSON in UTF-8, in one of two forms that differ in the first byte.
 * Any operation can be written as an object, `{"type":…,"data":{…},"timestamp":…}`. Three also have the form of a list,
 * `["update_leader","orders",3,2,5,1700000000000]`, which takes half the space, and half the time to write and read.
 * They are those of a program that manages partitions itself, through the store's `updateLeader`, `updateIsr` and
 * `updateReplicas`. The brokers send none of them: their operations, such as commits of offsets, are objects.
 */
import type { OperationData } from './operations.ts';

type ListedType = 'update_leader' | 'update_isr' | 'update_replica_list';
type Listed = { readonly [Type in ListedType]: readonly (keyof OperationData[Type])[] };

/**
 * The fields of `data` in order, which is part of the format. The type comes before them, and the timestamp after them.
 */
const LISTED: Listed = {
  update_leader: ['topic', 'partition', 'leader', 'leaderEpoch'],
  update_isr: ['topic', 'partition', 'isr'],
  update_replica_list: ['topic', 'partition', 'replicas'],
};
/** The reverse mapping. Object literals are much faster than adding fields by name. */
const DATA_OF: { readonly [Type in ListedType]: (list: readonly unknown[]) => Record<Listed[Type][number], unknown> } =
  {
    update_leader: (list) => ({ topic: list[1], partition: list[2], leader: list[3], leaderEpoch: list[4] }),
    update_isr: (list) => ({ topic: list[1], partition: list[2], isr: list[3] }),
    update_replica_list: (list) => ({ topic: list[1], partition: list[2], replicas: list[3] }),
  };
const FIELDS_OF: ReadonlyMap<unknown, readonly string[]> = new Map(Object.entries(LISTED));
const FIELDS_BESIDE_DATA = 2;

const decoder = new TextDecoder('utf-8', { fatal: true });

/** Plain JSON data, so no field is undefined. */
export interface PlainOperation {
  readonly type: unknown;
  readonly data: unknown;
  readonly timestamp?: unknown;
  readonly placementSeed?: unknown;
}

/** Encodes the operation with this timestamp. The text ends with the timestamp and one closing bracket. */
export function operationToText(operation: PlainOperation, timestamp: unknown): string {
  const list = listText(operation, timestamp);
  if (list !== undefined) return list;
  if (operation.timestamp !== undefined) return JSON.stringify({ ...operation, timestamp });
  // Takes half the time of copying the operation to add the timestamp.
  return `${JSON.stringify(operation).slice(0, -1)},"timestamp":${JSON.stringify(timestamp)}}`;
}

/** Decodes the bytes, which may contain anything. Undefined if they are not JSON. */
export function decodeOperation(bytes: Uint8Array): unknown {
  const json = decodeJson(bytes);
  return Array.isArray(json) ? operationOf(json) : json;
}

/** Decodes JSON in UTF-8. Undefined if the bytes are anything else, which JSON itself can never be. */
export function decodeJson(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(decoder.decode(bytes));
  } catch {
    return undefined;
  }
}

/** Undefined: the operation has other fields than the list form allows. */
function listText(operation: PlainOperation, timestamp: unknown): string | undefined {
  const { type, data } = operation;
  const fields = FIELDS_OF.get(type);
  if (fields === undefined || !hasOnly(operation, operation.timestamp === undefined ? 2 : 3)) return undefined;
  if (typeof data !== 'object' || data === null || !hasOnly(data, fields.length)) return undefined;
  let text = `["${type as string}"`;
  for (const name of fields) {
    const value = (data as Record<string, unknown>)[name];
    if (value === undefined) return undefined;
    text += typeof value === 'number' ? `,${value}` : `,${JSON.stringify(value)}`;
  }
  return `${text},${timestamp as number}]`;
}

function hasOnly(value: object, count: number): boolean {
  return Object.keys(value).length === count;
}

function operationOf(list: readonly unknown[]): unknown {
  const [type] = list;
  const fields = FIELDS_OF.get(type);
  if (list.length !== (fields?.length ?? 0) + FIELDS_BESIDE_DATA || fields === undefined) return list;
  const data = DATA_OF[type as ListedType](list);
  return { type, data, timestamp: list.at(-1) };
}
