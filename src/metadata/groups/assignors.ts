/**
 * The two assignors of KIP-848, `range` and `uniform`, as functions of the subscriptions and the numbers of partitions.
 * The state machine uses them, and so can the leader of a group in user code. Equal input gives the same assignment
 * everywhere, whatever the order of subscribers and topics.
 */
import { must } from '../../base/errors/assert.ts';
import { compareCodeUnits } from '../code-units.ts';

/** By topic: partition numbers in ascending order. */
export type Assignment = Readonly<Record<string, readonly number[]>>;

export interface Subscriber {
  readonly memberId: string;
  readonly topics: readonly string[];
  /** Its previous assignment. `assignUniform` takes away only as much as balance requires. */
  readonly owned?: Assignment;
}

/** Undefined or 0: the topic does not exist, and its subscribers get nothing of it. */
export type PartitionCount = (topic: string) => number | undefined;

export const ASSIGNORS = { uniform: assignUniform, range: assignRange } as const;
export type AssignorName = keyof typeof ASSIGNORS;
/** The first one is used unless members ask for another. */
export const ASSIGNOR_NAMES = Object.keys(ASSIGNORS) as AssignorName[];

interface Member {
  readonly memberId: string;
  readonly topics: ReadonlySet<string>;
  readonly owned: Assignment;
  /** The member's partition count over all topics. */
  load: number;
}

interface Topic {
  readonly name: string;
  /** Indexed by partition. */
  readonly owners: (Member | undefined)[];
  /** Sorted by id. */
  readonly members: Member[];
}

/**
 * Assigns contiguous ranges of each topic to its subscribers in the order of their ids. The first ranges may be longer
 * by one. Members with equal subscriptions get the same partitions of all topics of equal size.
 */
export function assignRange(subscribers: readonly Subscriber[], partitionsOf: PartitionCount): Map<string, Assignment> {
  const members = membersOf(subscribers);
  const topics = topicsOf(members, partitionsOf);
  for (const { owners, members: subscribers } of topics) {
    const least = Math.floor(owners.length / subscribers.length);
    const longer = owners.length % subscribers.length;
    let next = 0;
    subscribers.forEach((member, index) => {
      const end = next + least + (index < longer ? 1 : 0);
      owners.fill(member, next, end);
      next = end;
    });
  }
  return assignmentOf(members, topics);
}

/** The maximum number of rounds that move partitions. If subscriptions differ, one round may not balance everything. */
const MAX_ROUNDS = 16;

/**
 * Gives each member as many partitions as its subscriptions allow, with a difference of at most one, and keeps as much
 * as possible of what each member has. As in KIP-848, balance comes first.
 */
export function assignUniform(
  subscribers: readonly Subscriber[],
  partitionsOf: PartitionCount,
): Map<string, Assignment> {
  const members = membersOf(subscribers);
  const topics = topicsOf(members, partitionsOf);
  for (const topic of topics) keepOwned(topic);
  for (const topic of topics) fill(topic);
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    if (topics.map(balance).every((moves) => moves === 0)) break;
  }
  return assignmentOf(members, topics);
}

/** If two members claim the same partition, the first one keeps it. */
function keepOwned({ name, owners, members }: Topic): void {
  for (const member of members) {
    const owned = Object.hasOwn(member.owned, name) ? (member.owned[name] ?? []) : [];
    for (const partition of owned) {
      if (partition < owners.length && owners[partition] === undefined) take(owners, partition, member);
    }
  }
}

function fill({ owners, members }: Topic): void {
  const due = leastLoaded(members);
  for (let partition = 0; partition < owners.length; partition += 1) {
    if (owners[partition] === undefined) take(owners, partition, due.next().value);
  }
}

/**
 * Moves partitions from the most to the least loaded members until they differ by at most one. Returns the number of
 * moves.
 */
function balance({ owners, members }: Topic): number {
  const held = new Map<Member, number[]>(members.map((member) => [member, []]));
  owners.forEach((owner, partition) => held.get(must(owner, 'all are assigned'))?.push(partition));
  const due = leastLoaded(members);
  let moves = 0;
  for (const from of mostLoaded(members, (member) => held.get(member)?.length !== 0)) {
    const to = due.next().value;
    if (from.load - to.load <= 1) break;
    from.load -= 1;
    take(owners, must(held.get(from)?.pop(), 'it holds some'), to);
    moves += 1;
  }
  return moves;
}

function take(owners: (Member | undefined)[], partition: number, member: Member): void {
  owners[partition] = member;
  member.load += 1;
}

/** Yields the member to receive the next partition. The caller assigns it before asking again. */
function* leastLoaded(members: readonly Member[]): Generator<Member, never, void> {
  const sorted = [...members].sort((a, b) => a.load - b.load);
  let level = must(sorted[0], 'a topic has subscribers').load;
  for (let end = 0; ; level += 1) {
    while (sorted[end]?.load === level) end += 1;
    yield* sorted.slice(0, end);
  }
}

/**
 * Yields the member to give up the next partition, among those that hold one. The caller takes it before asking again.
 */
function* mostLoaded(members: readonly Member[], holds: (member: Member) => boolean): Generator<Member, void, void> {
  const sorted = [...members].sort((a, b) => b.load - a.load);
  let level = must(sorted[0], 'a topic has subscribers').load;
  for (let end = 0; ; level -= 1) {
    while (end < sorted.length && must(sorted[end], 'in bounds').load >= level) end += 1;
    const givers = sorted.slice(0, end).filter(holds);
    if (givers.length === 0 && end === sorted.length) return;
    yield* givers;
  }
}

function membersOf(subscribers: readonly Subscriber[]): Member[] {
  return [...subscribers]
    .sort((a, b) => compareCodeUnits(a.memberId, b.memberId))
    .map(({ memberId, topics, owned = {} }) => ({ memberId, topics: new Set(topics), owned, load: 0 }));
}

/** Topics that have partitions, sorted by name. */
function topicsOf(members: readonly Member[], partitionsOf: PartitionCount): Topic[] {
  const topics = new Map<string, Topic>();
  for (const member of members) {
    for (const name of member.topics) {
      const topic = topics.getOrInsertComputed(name, () => ({
        name,
        owners: new Array<undefined>(partitionsOf(name) ?? 0).fill(undefined),
        members: [],
      }));
      topic.members.push(member);
    }
  }
  return [...topics.values()]
    .filter(({ owners }) => owners.length > 0)
    .sort((a, b) => compareCodeUnits(a.name, b.name));
}

/** Builds records entry by entry, so that '__proto__' is an ordinary topic. */
function assignmentOf(members: readonly Member[], topics: readonly Topic[]): Map<string, Assignment> {
  const lists = new Map(members.map((member) => [member, new Map<string, number[]>()]));
  for (const { name, owners } of topics) {
    owners.forEach((owner, partition) => {
      const partitions = must(lists.get(must(owner, 'all are assigned')), 'one of the members');
      const list = partitions.get(name);
      if (list === undefined) partitions.set(name, [partition]);
      else list.push(partition);
    });
  }
  return new Map([...lists].map(([{ memberId }, partitions]) => [memberId, Object.fromEntries(partitions)]));
}
