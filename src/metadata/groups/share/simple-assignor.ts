/**
 * Distributes partitions as Kafka's simple assignor does: every partition has as many readers as it takes for every
 * member to get one, and members keep what they have as far as the balance allows.
 */
import type { Assignment } from '../assignors.ts';
import { lookUpIn } from '../partition-sets.ts';

export interface ShareMember {
  readonly memberId: string;
  /** Ids of existing topics. */
  readonly topics: readonly string[];
  readonly owned: Assignment;
}

type Shares = Map<string, Record<string, number[]>>;

interface Place {
  readonly topic: string;
  readonly partition: number;
  /** How many more members can be assigned this partition. */
  free: number;
}

/** `counts`: the number of partitions of each topic. The result has every member. */
export function assignShares(members: readonly ShareMember[], counts: ReadonlyMap<string, number>): Shares {
  const shares: Shares = new Map(members.map(({ memberId }) => [memberId, {}]));
  const isAlike = new Set(members.map(({ topics }) => topics.join())).size === 1;
  const pools = isAlike ? [members[0]?.topics ?? []] : Array.from(counts.keys(), (topic) => [topic]);
  for (const pool of pools) {
    const readers = members.filter(({ topics }) => isAlike || topics.includes(pool[0] ?? ''));
    const partitions = pool.flatMap((topic) =>
      Array.from({ length: counts.get(topic) ?? 0 }, (_, partition) => ({ topic, partition })),
    );
    const free = Math.ceil(readers.length / partitions.length);
    distribute(
      readers,
      partitions.map((each) => ({ ...each, free })),
      shares,
    );
  }
  return shares;
}

function distribute(members: readonly ShareMember[], places: readonly Place[], shares: Shares): void {
  const total = places.length * (places[0]?.free ?? 0);
  const wishes = members.map(({ memberId, owned }) => {
    const has = lookUpIn(owned);
    return { memberId, kept: places.filter(({ topic, partition }) => has(topic, partition)), taken: new Set<Place>() };
  });
  // The members that keep the most partitions get the larger shares.
  wishes.sort((one, other) => other.kept.length - one.kept.length);
  for (const isKeeping of [true, false]) {
    for (const [rank, { kept, taken }] of wishes.entries()) {
      const most = Math.floor(total / wishes.length) + Number(rank < total % wishes.length);
      fill(taken, isKeeping ? kept : places, most);
    }
  }
  for (const { memberId, taken } of wishes) {
    const own = shares.get(memberId) ?? {};
    for (const place of places) if (taken.has(place)) (own[place.topic] ??= []).push(place.partition);
  }
}

function fill(taken: Set<Place>, offered: readonly Place[], most: number): void {
  for (const place of offered) {
    if (taken.size === most) return;
    if (place.free === 0 || taken.has(place)) continue;
    place.free -= 1;
    taken.add(place);
  }
}
