/** The items of `watchLinks()` as a few numbers each, which is how threads share them. */
import { must } from '../../base/errors/assert.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { FaultItem, RecordedItem, RoleChange, SkippedItems } from './link-items.ts';

export type RecordedKind = Exclude<RecordedItem['kind'], 'skipped'>;
export type Fields = Readonly<Record<string, unknown>>;

type EncodingOf<Value> = Value extends number
  ? 'number'
  : Value extends boolean
    ? 'flag'
    : Value extends RoleChange['role']
      ? 'role'
      : never;
/** Every field of every kind of item, even an optional one, so that the compiler finds one that is forgotten. */
type Encodings = {
  readonly [Item in Exclude<RecordedItem, SkippedItems> as Item['kind']]: {
    readonly [Name in Exclude<keyof Item, 'at' | 'kind'>]: EncodingOf<Item[Name]>;
  };
};

const MESSAGE = { from: 'number', to: 'number', dropped: 'flag', term: 'number' } as const;
const VOTE_REQUEST = { ...MESSAGE, lastLogIndex: 'number', lastLogTerm: 'number', leadershipTransfer: 'flag' } as const;
const LINK_FAULT = { node: 'number', peer: 'number', isOneWay: 'flag' } as const;
const FIELDS: Encodings = {
  requestPreVote: VOTE_REQUEST,
  requestVote: VOTE_REQUEST,
  preVoteResponse: { ...MESSAGE, granted: 'flag' },
  voteResponse: { ...MESSAGE, granted: 'flag' },
  appendEntries: {
    ...MESSAGE,
    previousIndex: 'number',
    previousTerm: 'number',
    entries: 'number',
    commitIndex: 'number',
  },
  appendResponse: { ...MESSAGE, success: 'flag', index: 'number', hintIndex: 'number', hintTerm: 'number' },
  heartbeat: { ...MESSAGE, commitIndex: 'number', round: 'number' },
  heartbeatResponse: { ...MESSAGE, round: 'number' },
  installSnapshot: { ...MESSAGE, snapshotIndex: 'number', offset: 'number', done: 'flag' },
  installSnapshotResponse: { ...MESSAGE, snapshotIndex: 'number', offset: 'number', installed: 'flag' },
  timeoutNow: MESSAGE,
  readIndexRequest: { ...MESSAGE, id: 'number' },
  readIndexResponse: { ...MESSAGE, id: 'number', index: 'number' },
  role: { node: 'number', role: 'role', term: 'number' },
  discard: { node: 'number', fromIndex: 'number' },
  paused: { node: 'number' },
  resumed: { node: 'number' },
  cut: LINK_FAULT,
  healed: LINK_FAULT,
};
const KINDS = Object.keys(FIELDS) as RecordedKind[];
const ROLES: readonly RoleChange['role'][] = ['leader', 'follower', 'preCandidate', 'candidate', 'learner', 'stopped'];

/** The time, the kind, and the fields. */
export const NUMBERS_PER_ITEM = 2 + Math.max(...Object.values(FIELDS).map((fields) => Object.keys(fields).length));

export function isHeartbeat(kind: RecordedItem['kind']): boolean {
  return kind === 'heartbeat' || kind === 'heartbeatResponse';
}

export function isFault(item: RecordedItem): item is FaultItem {
  return ['paused', 'resumed', 'cut', 'healed'].includes(item.kind);
}

export function fieldsOf(message: RaftMessage, dropped: boolean): Fields {
  const fields = { ...message, from: message.from.id, to: message.to.id, dropped };
  if (message.kind === 'installSnapshot') return { ...fields, snapshotIndex: message.snapshot.index };
  if (message.kind !== 'appendEntries') return fields;
  return { ...fields, entries: message.runs.reduce((sum, { count }) => sum + count, 0) };
}

/** An absent field becomes NaN. */
export function toNumbers(at: number, kind: RecordedKind, fields: Fields): number[] {
  const numberOf = (name: string): number =>
    name === 'role' ? ROLES.indexOf(fields[name] as RoleChange['role']) : Number(fields[name]);
  return [at, KINDS.indexOf(kind), ...Object.keys(FIELDS[kind]).map(numberOf)];
}

export function fromNumbers([at, kindNumber = 0, ...numbers]: Iterable<number>): RecordedItem {
  const kind = must(KINDS[kindNumber], 'a kind of item');
  const item: Record<string, unknown> = { at, kind };
  for (const [position, [name, encoding]] of Object.entries(FIELDS[kind]).entries()) {
    const number = numbers[position] ?? Number.NaN;
    if (encoding === 'role') item[name] = ROLES[number];
    else if (!Number.isNaN(number)) item[name] = encoding === 'flag' ? number === 1 : number;
  }
  return item as unknown as RecordedItem;
}
