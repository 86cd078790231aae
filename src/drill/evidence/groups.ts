/** What each group received and committed in one run. A Fetch names no group, so many deliveries belong to none. */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import { MEMBER_APIS } from '../../kafka/protocol/member-apis.ts';
import { topicsByGroup } from '../places/request-kinds.ts';
import { committedRequests, endsFetchedFrom, finishedBy, isJoin, isLeave, succeeded, textIn } from '../recording.ts';
import { SERVICE_LISTENER } from '../service/service.ts';
import type { Account, Delivery, Message, Position } from './account.ts';

/** An offset that a group reached, and when. */
export interface Mark extends Position {
  readonly at: number;
}

export interface Receipt {
  readonly message: Message;
  /** Whether at least one of the deliveries certainly went to this group. */
  readonly isProven: boolean;
  /** The time of each delivery that may have gone to this group. */
  readonly times: [number, ...number[]];
  /** Infinity if the message was never committed. */
  readonly committedAt: number;
}

export interface Group {
  readonly name: string;
  /** The requests of the group's members, without those of a test that only fetches the group's offsets. */
  readonly requests: readonly ClientRequest[];
  /** Deliveries that may have gone to this group. `deliveries` holds those that certainly did. */
  readonly possible: readonly Delivery[];
  readonly deliveries: readonly Delivery[];
  /** By the id of the message, in the order of their first deliveries. */
  readonly receipts: ReadonlyMap<string, Receipt>;
  readonly commits: readonly Mark[];
  /** Positions at which a member looked up the log end offset and then fetched from there. */
  readonly jumps: readonly Mark[];
}

/** A run with its groups, by their labels. */
export interface Run {
  readonly account: Account;
  readonly groups: ReadonlyMap<string, Group>;
  /** The reader's name, such as "group billing", for each delivery whose group is certain. */
  readonly readers: ReadonlyMap<Delivery, string>;
}

export function runOf(account: Account): Run {
  const { requests } = account.recording;
  const isOfMember = ({ api, commits }: ClientRequest): boolean =>
    commits.length > 0 || MEMBER_APIS.has(api) || ['LeaveGroup', 'ShareFetch', 'ShareAcknowledge'].includes(api);
  const topics = Map.groupBy(requests.flatMap(topicsByGroup), ([group]) => group);
  const members = Array.from(Map.groupBy(requests.filter(isOfMember), groupIdOf), ([id, own]) => {
    const subscribed = new Set(topics.get(id)?.map(([, topic]) => account.topicLabel(topic)));
    return { id, own, mayBeOwn: createMemberCheck(own, subscribed) };
  });
  const claims = (request: ClientRequest, topic: string): typeof members =>
    members.filter(({ id, mayBeOwn }) => (request.shared ? groupIdOf(request) === id : mayBeOwn(request, topic)));
  const claimants = new Map(account.deliveries.map((each) => [each, claims(each.request, each.topic)]));
  const ends = endsFetchedFrom(requests).map((end) => ({
    ...end,
    by: claims(end.request, account.topicLabel(end.topic)),
  }));
  const isCommitted = committedRequests(requests);
  const groups = members.map((member): Group => {
    const { id, own } = member;
    const possible = account.deliveries.filter((each) => claimants.get(each)?.includes(member));
    const deliveries = withoutAmbiguous(
      possible.filter((each) => claimants.get(each)?.length === 1),
      own.filter(isJoin),
    );
    const done = own.filter((request) => request.answer !== null && isCommitted(request));
    const commits = done.flatMap(({ commits: all, at }) =>
      all.flatMap((each) => (each.error === null ? { log: account.logOf(each, at), offset: each.offset, at } : [])),
    );
    const jumps = ends
      .filter(({ by }) => by.length === 1 && by[0] === member)
      .map(({ request: { at }, ...end }) => ({ log: account.logOf(end, at), offset: end.offset, at }));
    const receipts = receiptsOf(possible, deliveries, createCommitFinder(account, commits, done));
    return { name: account.groupLabel(id), requests: own, possible, deliveries, receipts, commits, jumps };
  });
  const readers = groups.flatMap(({ name, deliveries }) => deliveries.map((each) => [each, `group ${name}`] as const));
  return { account, groups: new Map(groups.map((group) => [group.name, group])), readers: new Map(readers) };
}

/** Whether a request has the id and listener of a member, or both belong to the service. */
export function isOfSameProgram({ requests }: Group, request: ClientRequest): boolean {
  const party = partyOf(request);
  return requests.some(
    (each) => partyOf(each) === party || (each.listener === SERVICE_LISTENER && request.listener === SERVICE_LISTENER),
  );
}

function groupIdOf(request: ClientRequest): string {
  return textIn(request, 'groupId');
}

function partyOf({ listener, clientId }: ClientRequest): string {
  return `${listener} ${clientId ?? ''}`;
}

/**
 * A member may have sent a request if it has the request's client id and listener, reads that topic, and has not left.
 */
function createMemberCheck(
  own: readonly ClientRequest[],
  subscribed: ReadonlySet<string>,
): (request: ClientRequest, topic: string) => boolean {
  const parties = new Set(own.map(partyOf));
  const [first, last] = [own[0], own.at(-1)] as [ClientRequest, ClientRequest];
  // A client that assigns its own partitions never joins; it only commits.
  const from = first.commits.length > 0 ? 0 : first.at;
  const to = isLeave(last) ? last.at : Infinity;
  return (request, topic) =>
    subscribed.has(topic) && parties.has(partyOf(request)) && from <= request.answeredAt && request.answeredAt <= to;
}

/**
 * Drops deliveries of one message to two connections between two joins. Only one member owns a partition at a time, so
 * either connection may be outside the group.
 */
function withoutAmbiguous(deliveries: readonly Delivery[], joins: readonly ClientRequest[]): Delivery[] {
  const terms = Map.groupBy(
    deliveries,
    ({ log, request }) => `${joins.findLastIndex(({ at }) => at <= request.answeredAt)} ${log}`,
  );
  const contested = [...terms.values()].filter((term) => {
    const readers = new Map<Message, string>();
    return term.some(({ messages, request: { connection, shared } }) =>
      messages.some((each) => !shared && (readers.get(each) ?? readers.set(each, connection).get(each)) !== connection),
    );
  });
  const doubtful = new Set(contested.flat());
  return deliveries.filter((each) => !doubtful.has(each));
}

function receiptsOf(
  possible: readonly Delivery[],
  proven: readonly Delivery[],
  committedAt: (where: Position) => number,
): Map<string, Receipt> {
  const certain = new Set(proven.flatMap(({ messages }) => messages));
  const receipts = new Map<string, Receipt>();
  for (const {
    messages,
    request: { answeredAt: at },
  } of possible) {
    for (const message of messages) {
      const known = receipts.get(message.id);
      if (known !== undefined) known.times.push(at);
      else
        receipts.set(message.id, {
          message,
          isProven: certain.has(message),
          times: [at],
          committedAt: committedAt(message),
        });
    }
  }
  return receipts;
}

/** Returns a function that finds when a message was committed. A share group acknowledges each message individually. */
function createCommitFinder(
  account: Account,
  commits: readonly Mark[],
  requests: readonly ClientRequest[],
): (where: Position) => number {
  const accepted = requests
    .filter(succeeded)
    .flatMap((each) =>
      finishedBy(each).map((range) => ({ ...range, log: account.logOf(range, each.at), at: each.at })),
    );
  const ranges = [...commits.map(({ log, offset, at }) => ({ log, from: 0, to: offset, at })), ...accepted];
  const byLog = Map.groupBy(ranges, ({ log }) => log);
  // Messages are looked up in order, so a range that ends before one message contains none of the later ones.
  const lasts = new Map<string, { offset: number; start: number }>();
  return ({ log, offset }) => {
    const all = byLog.get(log) ?? [];
    const last = lasts.get(log) ?? { offset, start: 0 };
    let start = last.offset <= offset ? last.start : 0;
    while ((all[start]?.to ?? Infinity) <= offset) start += 1;
    lasts.set(log, { offset, start });
    for (let at = start, range = all[at]; range !== undefined; range = all[(at += 1)])
      if (range.from <= offset && offset < range.to) return range.at;
    return Infinity;
  };
}
