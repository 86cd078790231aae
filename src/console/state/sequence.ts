/**
 * The rows of the sequence diagram. They follow the order of the items. Steady traffic folds into the rows at the end,
 * so that it pushes no election off the screen.
 */
import type { LinkItem, LinkMessage } from '../../consensus/transport/link-items.ts';

const MAX_ROWS = 500;
/** Enough rows for the responses of all nodes, which may arrive before a message has reached its last receiver. */
const BROADCAST_ROWS = 16;
/** The appends of one follower that are remembered, in case it refuses one. */
const MAX_OPEN_APPENDS = 64;

export interface MessageRow {
  readonly number: number;
  /** The latest of its messages. */
  readonly item: LinkMessage;
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly count: number;
  /** For folded appends: the successful responses, which get no row. */
  readonly accepted: number;
  /** Whether it stands for repeated messages, whose other fields may differ. */
  readonly isFolded: boolean;
}

/** `gap`: the diagram has not watched for a while, and the process may have restarted meanwhile. */
type Mark = Exclude<LinkItem, LinkMessage> | { readonly kind: 'gap' };

export type Row = MessageRow | { readonly number: number; readonly item: Mark };

type Append = Extract<LinkMessage, { kind: 'appendEntries' }>;

export class Sequence {
  /** A change replaces its row, so a copy of this list stays as it is. */
  readonly rows: Row[] = [];
  /** By follower: its latest appends, and the numbers of the rows that count them. */
  readonly #appends = new Map<number, { readonly append: Append; readonly row: number }[]>();
  #lastNumber = 0;

  add(item: LinkItem): void {
    if (item.kind === 'discard') this.#unfold(item.node, (append) => covers(append, item.fromIndex));
    if (!('from' in item)) this.#push({ number: this.#nextNumber(), item });
    else if (item.dropped || !isOfElection(item)) this.#addTraffic(item);
    else this.#addSingle(item);
  }

  /** Call it when a new stream begins. */
  noteGap(): void {
    const { kind = 'gap' } = this.rows.at(-1)?.item ?? {};
    if (kind !== 'gap') this.#push({ number: this.#nextNumber(), item: { kind: 'gap' } });
    this.#appends.clear();
  }

  #addTraffic(message: LinkMessage): void {
    if (message.kind === 'appendResponse' && !message.dropped) {
      if (!message.success) {
        this.#unfold(message.from, ({ previousIndex }) => previousIndex === message.index);
        this.#addSingle(message);
        return;
      }
      const position = this.#findFolded((row) => isAppendTo(row, message.from));
      const appends = this.rows[position] as MessageRow | undefined;
      if (appends !== undefined) {
        this.rows[position] = { ...appends, accepted: appends.accepted + 1 };
        return;
      }
    }
    const row = this.#merge(
      this.#findFolded(({ item }) => isRepeated(item, message)),
      message,
      true,
    );
    if (message.kind !== 'appendEntries' || message.dropped) return;
    const open = this.#appends.get(message.to) ?? [];
    this.#appends.set(message.to, [...open.slice(1 - MAX_OPEN_APPENDS), { append: message, row }]);
  }

  /** A request joins the row of its broadcast. A response passes only other responses, so it stays behind its cause. */
  #addSingle(message: LinkMessage): void {
    const { rows } = this;
    const barrier = rows.findLastIndex(({ item }) =>
      isResponse(message) ? !isResponse(item) : item.kind === 'role' && item.node === message.from,
    );
    const first = Math.max(barrier + 1, rows.length - BROADCAST_ROWS);
    const position = rows.findLastIndex((row, each) => each >= first && canJoin(row, message));
    this.#merge(position, message, false);
  }

  /** Gives an append its own row after all, since it was refused or has repaired a log. */
  #unfold(follower: number, isWanted: (append: Append) => boolean): void {
    const open = this.#appends.get(follower) ?? [];
    const found = open.findLast(({ append }) => isWanted(append));
    if (found === undefined) return;
    const others = open.filter((each) => each !== found);
    this.#appends.set(follower, others);
    const position = this.rows.findIndex(({ number }) => number === found.row);
    const row = this.rows[position];
    if (row !== undefined && 'count' in row) {
      const hasOthers = others.some((each) => each.row === row.number);
      const to = hasOthers ? row.to : row.to.filter((id) => id !== follower);
      this.rows.splice(position, 1, ...(to.length === 0 ? [] : [{ ...row, to, count: row.count - 1 }]));
    }
    this.#merge(-1, found.append, false);
  }

  /** Searches the folded rows at the end. Returns -1 if none fits. */
  #findFolded(fits: (row: MessageRow) => boolean): number {
    for (let position = this.rows.length - 1; ; position -= 1) {
      const row = this.rows[position];
      if (row === undefined || !('count' in row) || !row.isFolded) return -1;
      if (fits(row)) return position;
    }
  }

  /** Adds a row if there is none at that position. Returns the number of the row. */
  #merge(position: number, item: LinkMessage, isFolded: boolean): number {
    const row = this.rows[position] as MessageRow | undefined;
    const merged = {
      number: row?.number ?? this.#nextNumber(),
      item,
      from: withId(row?.from ?? [], item.from),
      to: withId(row?.to ?? [], item.to),
      count: (row?.count ?? 0) + 1,
      accepted: row?.accepted ?? 0,
      isFolded,
    };
    if (row === undefined) this.#push(merged);
    else this.rows[position] = merged;
    return merged.number;
  }

  #push(row: Row): void {
    if (this.rows.push(row) > MAX_ROWS) this.rows.shift();
  }

  #nextNumber(): number {
    return (this.#lastNumber += 1);
  }
}

function isOfElection({ kind }: LinkMessage): boolean {
  return ['requestPreVote', 'preVoteResponse', 'requestVote', 'voteResponse', 'timeoutNow'].includes(kind);
}

/** They are most rows of an election among many nodes. A return to the former role and term is left out with them. */
export function withoutPreVotes(rows: readonly Row[]): Row[] {
  const termsOfPreVotes = new Map<number, number | undefined>();
  return rows.filter(({ item }) => {
    if (item.kind !== 'role') return item.kind !== 'requestPreVote' && item.kind !== 'preVoteResponse';
    const isReturn = item.role === 'follower' && termsOfPreVotes.get(item.node) === item.term;
    termsOfPreVotes.set(item.node, item.role === 'preCandidate' ? item.term : undefined);
    return item.role !== 'preCandidate' && !isReturn;
  });
}

function isResponse({ kind }: Row['item']): boolean {
  return kind.endsWith('Response');
}

function covers({ previousIndex, entries }: Append, index: number): boolean {
  return previousIndex < index && index <= previousIndex + entries;
}

function isAppendTo({ item, to }: MessageRow, follower: number): boolean {
  return item.kind === 'appendEntries' && !item.dropped && to.includes(follower);
}

/** The node that all messages of a row have in common: the receiver of responses, and otherwise the sender. */
export function hubOf(message: LinkMessage): number {
  return isResponse(message) ? message.to : message.from;
}

function isRepeated(one: LinkMessage, other: LinkMessage): boolean {
  return (
    one.kind === other.kind && one.dropped === other.dropped && one.term === other.term && hubOf(one) === hubOf(other)
  );
}

/** Whether the message says the same as those of the row, between another pair of nodes. */
function canJoin(row: Row, message: LinkMessage): boolean {
  if (!('count' in row) || row.isFolded || hubOf(row.item) !== hubOf(message)) return false;
  const contentOf = (each: LinkMessage): string => JSON.stringify({ ...each, at: 0, from: 0, to: 0 });
  const isNewPair = !row.from.includes(message.from) || !row.to.includes(message.to);
  return isNewPair && contentOf(row.item) === contentOf(message);
}

function withId(ids: readonly number[], id: number): readonly number[] {
  return ids.includes(id) ? ids : [...ids, id].sort((one, other) => one - other);
}
