/**
 * The rows of the sequence diagram. They follow the order of the items. Steady traffic folds into the rows at the end,
 * so that it pushes no election off the screen.
 */
import type { FaultItem, LinkMessage, RecordedItem, RoleChange } from '../../consensus/transport/link-items.ts';

const MAX_ROWS = 500;
/** Enough rows for the responses of all nodes, which may arrive before a message has reached its last receiver. */
const BROADCAST_ROWS = 16;
/** The appends of one follower that are remembered, until it acknowledges or refuses them. */
const MAX_OPEN_APPENDS = 1_024;

export interface MessageRow {
  readonly number: number;
  /** The first of its messages. */
  readonly item: LinkMessage;
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly count: number;
  /** For folded appends: how many of them a response has covered. One response may cover several. */
  readonly accepted: number;
  /** By follower: its first acknowledged append. These stay in the row, whichever others leave it. */
  readonly firstAccepted?: Readonly<Record<number, Append>>;
  /** Whether it stands for repeated messages, whose other fields may differ. */
  readonly isFolded: boolean;
}

/** `gap`: the diagram has not watched for a while, and the process may have restarted meanwhile. */
type Mark = Exclude<RecordedItem, LinkMessage> | { readonly kind: 'gap' };
/** `more`: the further links that were cut or healed with this one, as in a partition. */
type MarkRow = { readonly number: number; readonly item: Mark; readonly more?: readonly LinkFault[] };
type LinkFault = Extract<FaultItem, { peer: number }>;

export type Row = MessageRow | MarkRow;

type Append = Extract<LinkMessage, { kind: 'appendEntries' }>;

interface CountedAppend {
  readonly append: Append;
  /** The number of the row that counts it. */
  readonly row: number;
}

export class Sequence {
  /** A change replaces its row, so a copy of this list stays as it is. */
  readonly rows: Row[] = [];
  /** By follower: its appends that have no response yet. */
  readonly #appends = new Map<number, CountedAppend[]>();
  /** By node: the role that its latest mark has named. */
  readonly #roles = new Map<number, RoleChange>();
  #lastNumber = 0;

  add(item: RecordedItem): void {
    if (!('from' in item)) {
      this.#addMark(item);
      return;
    }
    this.#noteTerm(item);
    if (item.dropped || !isOfElection(item)) this.#addTraffic(item);
    else this.#addSingle(item);
  }

  /** Call it when a new stream begins. */
  noteGap(): void {
    const { kind = 'gap' } = this.rows.at(-1)?.item ?? {};
    if (kind !== 'gap') this.#push({ number: this.#nextNumber(), item: { kind: 'gap' } });
    this.#appends.clear();
    this.#roles.clear();
  }

  #addMark(item: Exclude<RecordedItem, LinkMessage>): void {
    if (item.kind === 'discard') this.#unfold(item.node, (append) => covers(append, item.fromIndex));
    if (item.kind === 'role') this.#roles.set(item.node, item);
    const last = this.rows.at(-1) as MarkRow | undefined;
    if ('peer' in item && last?.item.kind === item.kind)
      this.rows.splice(-1, 1, { ...last, more: [...(last.more ?? []), item] });
    else this.#push({ number: this.#nextNumber(), item });
  }

  /** A node reports only a change of its role. So its mark is renewed once it responds in a later term. */
  #noteTerm({ kind, from, term, at }: LinkMessage): void {
    const marked = this.#roles.get(from);
    const isToLeader = kind === 'appendResponse' || kind === 'heartbeatResponse';
    const isPassive = marked?.role === 'follower' || marked?.role === 'learner';
    if (isToLeader && isPassive && term > (marked.term ?? term)) this.#addMark({ ...marked, term, at });
  }

  #addTraffic(message: LinkMessage): void {
    if (message.kind === 'appendResponse' && !message.dropped) {
      if (!message.success) {
        this.#unfold(message.from, ({ previousIndex }) => previousIndex === message.index);
        this.#addSingle(message);
        return;
      }
      this.#countAccepted(message);
      if (this.#findFolded(message, (row) => isAppendTo(row, message.from)) !== -1) return;
    }
    const row = this.#merge(
      this.#findFolded(message, ({ item }) => isRepeated(item, message)),
      message,
      true,
    );
    if (message.kind !== 'appendEntries' || message.dropped) return;
    const open = this.#appends.get(message.to) ?? [];
    this.#appends.set(message.to, [...open.slice(1 - MAX_OPEN_APPENDS), { append: message, row }]);
  }

  #countAccepted({ from, term, index }: Extract<LinkMessage, { kind: 'appendResponse' }>): void {
    const isCovered = ({ append }: CountedAppend): boolean =>
      append.term === term && append.previousIndex + append.entries <= index;
    const { accepted = [], open = [] } = Object.groupBy(this.#appends.get(from) ?? [], (each) =>
      isCovered(each) ? 'accepted' : 'open',
    );
    this.#appends.set(from, open);
    for (const { append, row: number } of accepted) {
      const position = this.rows.findLastIndex((row) => row.number === number);
      const row = this.rows[position] as MessageRow | undefined;
      if (row !== undefined)
        this.rows[position] = {
          ...row,
          accepted: row.accepted + 1,
          firstAccepted: { [from]: append, ...row.firstAccepted },
        };
    }
  }

  /**
   * A request joins the row of its broadcast, but passes no mark. A response passes only other responses, so it stays
   * behind its cause.
   */
  #addSingle(message: LinkMessage): void {
    const { rows } = this;
    const barrier = rows.findLastIndex(({ item }) => (isResponse(message) ? !isResponse(item) : !('from' in item)));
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
    const row = this.rows[position] as MessageRow | undefined;
    if (row !== undefined) this.rows.splice(position, 1, ...this.#withoutOne(row));
    const { append: item } = found;
    const own = {
      number: this.#nextNumber(),
      item,
      from: [item.from],
      to: [item.to],
      count: 1,
      accepted: 0,
      isFolded: false,
    };
    const later = this.rows.findIndex((each, at) => at >= position && 'at' in each.item && each.item.at > item.at);
    this.rows.splice(later === -1 ? this.rows.length : later, 0, own);
  }

  /** The row after an append has left it. Empty if it has no other. */
  #withoutOne(row: MessageRow): MessageRow[] {
    const open = [...this.#appends.values()].flat().flatMap((each) => (each.row === row.number ? each.append : []));
    const left = [...Object.values(row.firstAccepted ?? {}), ...open].sort((one, other) => one.at - other.at);
    const to = row.to.filter((id) => left.some((each) => each.to === id));
    return left[0] === undefined ? [] : [{ ...row, item: left[0], to, count: row.count - 1 }];
  }

  /** Searches the folded rows at the end, as far up as the message may move. Returns -1 if none fits. */
  #findFolded(message: LinkMessage, fits: (row: MessageRow) => boolean): number {
    for (let position = this.rows.length - 1; ; position -= 1) {
      const row = this.rows[position];
      if (row === undefined || !('count' in row) || !row.isFolded) return -1;
      if (fits(row)) return position;
      if (mustPrecede(row, message)) return -1;
    }
  }

  /** Adds a row if there is none at that position. Returns the number of the row. */
  #merge(position: number, item: LinkMessage, isFolded: boolean): number {
    const row = this.rows[position] as MessageRow | undefined;
    const merged = {
      ...(row ?? { number: this.#nextNumber(), item, accepted: 0 }),
      from: withId(row?.from ?? [], item.from),
      to: withId(row?.to ?? [], item.to),
      count: (row?.count ?? 0) + 1,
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

/** Whether the row shows a change between the same two nodes: a loss, the end of a loss, or a snapshot. */
function mustPrecede({ item, from, to }: MessageRow, message: LinkMessage): boolean {
  if (!from.includes(message.from) || !to.includes(message.to)) return false;
  return item.dropped !== message.dropped || item.kind === 'installSnapshot';
}

/** The nodes that need a lane. */
export function nodesIn(rows: readonly Row[]): number[] {
  return rows.flatMap((row) => {
    if ('count' in row) return [...row.from, ...row.to];
    return 'node' in row.item ? row.item.node : [];
  });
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
