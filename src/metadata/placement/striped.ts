/**
 * KRaft's StripedReplicaPlacer. Replicas rotate through the racks, and each partition begins one rack further. Within a
 * rack, they rotate through its brokers. So racks are balanced first, and brokers second. Loads are not counted: a
 * small rack gets as many replicas as a large one. One difference: Kafka numbers the partitions from 0 again after each
 * shuffle, so a list that was used for one number 0 and not again before the next seems used up. Here each partition
 * has its own number.
 */
import { assert, must } from '../../base/errors/assert.ts';
import type { BrokerInfo } from '../model.ts';
import type { Draw } from './draw.ts';
import { shuffle } from './draw.ts';
import { isFenced } from '../broker-states.ts';
import { groupByRack } from './usable-brokers.ts';

export interface Stripes {
  readonly partitions: number;
  readonly replicationFactor: number;
  /** The replicas of the topic's existing partitions, by number. New ones continue after them. */
  readonly existing: readonly (readonly number[])[];
}

/** The unfenced or the fenced brokers of a rack. The first partition that uses the ring begins at the offset. */
class BrokerRing {
  readonly #ids: number[];
  #offset: number;
  #taken = 0;
  #partition = 0;

  constructor(ids: number[], offset: number) {
    this.#ids = ids;
    this.#offset = offset;
  }

  get size(): number {
    return this.#ids.length;
  }

  /** Each partition that uses the ring begins one broker further. Undefined once it has used all of them. */
  next(partition: number): number | undefined {
    const { length } = this.#ids;
    if (length === 0) return undefined;
    if (partition !== this.#partition) {
      this.#partition = partition;
      this.#offset = (this.#offset + 1) % length;
      this.#taken = 0;
    }
    if (this.#taken === length) return undefined;
    this.#taken += 1;
    return this.#ids[(this.#offset + this.#taken - 1) % length];
  }

  shuffle(draw: Draw): void {
    shuffle(this.#ids, draw);
  }
}

interface Rack {
  readonly unfenced: BrokerRing;
  readonly fenced: BrokerRing;
}

/** `brokers`: sorted by id, at least as many as the replication factor, and at least one of them unfenced. */
export function placeStriped(brokers: readonly Readonly<BrokerInfo>[], stripes: Stripes, draw: Draw): number[][] {
  const { racks, start } = createRacks(brokers, stripes.existing, draw);
  const unfenced = racks.reduce((sum, rack) => sum + rack.unfenced.size, 0);
  const lists: number[][] = [];
  for (let partition = 0; partition < stripes.partitions; partition += 1) {
    // Each unfenced broker has had its turn, so the order is shuffled to avoid repeating layouts.
    if (partition > 0 && partition % unfenced === 0 && unfenced > 1) {
      shuffle(racks, draw);
      for (const rack of racks) {
        rack.unfenced.shuffle(draw);
        rack.fenced.shuffle(draw);
      }
    }
    lists.push(placeOne(racks, (start + partition) % racks.length, partition, stripes.replicationFactor));
  }
  return lists;
}

function placeOne(racks: readonly Rack[], start: number, partition: number, replicationFactor: number): number[] {
  const rackAt = (step: number): Rack => must(racks[(start + step) % racks.length], 'a rack');
  let leaderStep = 0;
  while (leaderStep < racks.length && rackAt(leaderStep).unfenced.size === 0) leaderStep += 1;
  const replicas = [must(rackAt(leaderStep).unfenced.next(partition), 'a leader')];
  const nextOf = (rack: Rack): number | undefined => rack.unfenced.next(partition) ?? rack.fenced.next(partition);
  for (let step = 0; step < racks.length && replicas.length < replicationFactor; step += 1) {
    if (step !== leaderStep) replicas.push(must(nextOf(rackAt(step)), 'no rack is empty'));
  }
  // There are more replicas than racks: all racks, including the leader's, give further ones in turn as long as they
  // have brokers left.
  let giving = replicas.length < replicationFactor ? racks.map((_, step) => rackAt(step)) : [];
  while (replicas.length < replicationFactor) {
    assert(giving.length > 0, 'as many brokers as replicas');
    const left: Rack[] = [];
    for (const rack of giving) {
      const id = replicas.length < replicationFactor ? nextOf(rack) : undefined;
      if (id === undefined) continue;
      replicas.push(id);
      left.push(rack);
    }
    giving = left;
  }
  return replicas;
}

function createRacks(
  brokers: readonly Readonly<BrokerInfo>[],
  existing: Stripes['existing'],
  draw: Draw,
): { racks: Rack[]; start: number } {
  const byRack = [...groupByRack(brokers)];
  const rackOf = new Map(existing.length === 0 ? [] : brokers.map(({ id, rack }) => [id, rack]));
  const lastUsed = lastUsedIn(existing, rackOf, byRack.length);
  const beginIn = (size: number, last: number): number => {
    if (size === 0) return 0;
    return last === -1 ? draw(size) : (last + 1) % size;
  };
  const racks = byRack.map(([name, members]): Rack => {
    const unfenced = members.filter((broker) => !isFenced(broker)).map(({ id }) => id);
    const fenced = members.filter(isFenced).map(({ id }) => id);
    const last = unfenced.indexOf(lastUsed.get(name) ?? 0);
    return {
      unfenced: new BrokerRing(unfenced, beginIn(unfenced.length, last)),
      fenced: new BrokerRing(fenced, beginIn(fenced.length, -1)),
    };
  });
  const lastRack = rackOf.get(existing.at(-1)?.[0] ?? 0);
  return {
    racks,
    start: beginIn(
      racks.length,
      byRack.findIndex(([name]) => name === lastRack),
    ),
  };
}

/** For each rack, the first replica in the last partition that has one there. */
function lastUsedIn(
  existing: Stripes['existing'],
  rackOf: ReadonlyMap<number, string>,
  racks: number,
): ReadonlyMap<string, number> {
  const lastUsed = new Map<string, number>();
  for (let partition = existing.length - 1; partition >= 0 && lastUsed.size < racks; partition -= 1) {
    for (const id of existing[partition] ?? []) {
      const rack = rackOf.get(id);
      if (rack !== undefined && !lastUsed.has(rack)) lastUsed.set(rack, id);
    }
  }
  return lastUsed;
}
