/**
 * The protocol fields that hold broker ids. Ids begin at 1 here, but clients may expect a broker 0. So a codec can
 * shift all ids, unnoticed by the code behind it. Kafka gives these fields the same names in every API.
 */

type Values = Readonly<Record<string, unknown>>;

/** Returns the value of a field with `by` added to each id. `message`: the structure that has the field. */
type Shift = (value: never, by: number, message: Values) => unknown;

const BROKER_RESOURCE = 4;

/** Negative ids stand for no broker, or for a kind of client. */
const one = (id: number, by: number): number => (id < 0 ? id : id + by);
const several = (ids: readonly number[], by: number): number[] => ids.map((id) => one(id, by));
const inText = (text: string, ids: RegExp, by: number): string => text.replace(ids, (id) => String(Number(id) + by));

function ofResource(name: string, by: number, message: Values): string {
  // ACL resource types use other numbers, and a cluster's name is never numeric, so ACLs are not affected.
  return message['resourceType'] === BROKER_RESOURCE ? inText(name, /^\d{1,10}$/, by) : name;
}

function ofSetting(value: string, by: number, { name }: Values): string {
  if (name === 'node.id' || name === 'broker.id') return inText(value, /^\d{1,10}$/, by);
  const isList = name === 'leader.replication.throttled.replicas' || name === 'follower.replication.throttled.replicas';
  return isList ? inText(value, /(?<=:)\d{1,10}\b/g, by) : value;
}

const ONE = ['nodeId', 'brokerId', 'controllerId', 'leaderId', 'replicaId', 'voterId', 'preferredReadReplica'];
const SEVERAL = [
  'brokerIds',
  'replicas',
  'replicaNodes',
  'isrNodes',
  'offlineReplicas',
  'addingReplicas',
  'removingReplicas',
  'eligibleLeaderReplicas',
  'lastKnownElr',
];

const SHIFTS = new Map<string, Shift>([
  ...ONE.map((name) => [name, one] as const),
  ...SEVERAL.map((name) => [name, several] as const),
  ['resourceName', ofResource],
  ['value', ofSetting],
]);

export function mayHaveBrokerIds(field: string): boolean {
  return SHIFTS.has(field);
}

/** Returns a copy in which `by` is added to the ids in these fields. */
export function withShiftedIds(message: Values, fields: readonly string[], by: number): Record<string, unknown> {
  const shifted = { ...message };
  for (const name of fields) {
    const value = message[name] ?? null;
    if (value !== null) shifted[name] = SHIFTS.get(name)?.(value as never, by, message);
  }
  return shifted;
}
