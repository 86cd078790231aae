/** The items of `watchLinks()` as a few numbers each, which is how threads share them. */
import { must } from '../../base/errors/assert.ts';
import type { RaftMessage } from '../raft/messages.ts';
import type { LinkItem, RoleChange } from './link-items.ts';

export type RecordedKind = Exclude<LinkItem['kind'], 'skipped'>;
export type Fields = Readonly<Record<string, unknown>>;

const MESSAGE = ['from', 'to', 'dropped', 'term'];
const VOTE_REQUEST = [...MESSAGE, 'lastLogIndex', 'lastLogTerm', 'leadershipTransfer'];
const FIELDS: Readonly<Record<RecordedKind, readonly string[]>> = {
  requestPreVote: VOTE_REQUEST,
  requestVote: VOTE_REQUEST,
  preVoteResponse: [...MESSAGE, 'granted'],
  voteResponse: [...MESSAGE, 'granted'],
  appendEntries: [...MESSAGE, 'previousIndex', 'previousTerm', 'entries', 'commitIndex'],
  appendResponse: [...MESSAGE, 'success', 'index', 'hintIndex', 'hintTerm'],
  heartbeat: [...MESSAGE, 'commitIndex', 'round'],
  heartbeatResponse: [...MESSAGE, 'round'],
  installSnapshot: [...MESSAGE, 'snapshotIndex', 'offset', 'done'],
  installSnapshotResponse: [...MESSAGE, 'snapshotIndex', 'offset', 'installed'],
  timeoutNow: MESSAGE,
  readIndexRequest: [...MESSAGE, 'id'],
  readIndexResponse: [...MESSAGE, 'id', 'index'],
  role: ['node', 'role', 'term'],
  discard: ['node', 'fromIndex'],
};
const KINDS = Object.keys(FIELDS) as RecordedKind[];
const FLAGS = new Set(['dropped', 'leadershipTransfer', 'granted', 'success', 'done', 'installed']);
const ROLES: readonly RoleChange['role'][] = ['leader', 'follower', 'preCandidate', 'candidate', 'learner', 'stopped'];

/** The time, the kind, and the fields. */
export const NUMBERS_PER_ITEM = 2 + Math.max(...Object.values(FIELDS).map(({ length }) => length));

export function isHeartbeat(kind: LinkItem['kind']): boolean {
  return kind === 'heartbeat' || kind === 'heartbeatResponse';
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
  return [at, KINDS.indexOf(kind), ...FIELDS[kind].map(numberOf)];
}

export function fromNumbers([at, kindNumber = 0, ...numbers]: Iterable<number>): LinkItem {
  const kind = must(KINDS[kindNumber], 'a kind of item');
  const item: Record<string, unknown> = { at, kind };
  for (const [position, name] of FIELDS[kind].entries()) {
    const number = numbers[position] ?? Number.NaN;
    if (name === 'role') item[name] = ROLES[number];
    else if (!Number.isNaN(number)) item[name] = FLAGS.has(name) ? number === 1 : number;
  }
  return item as unknown as LinkItem;
}
