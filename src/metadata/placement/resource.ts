/**
 * Places leaders and replicas in proportion to the capacity of each broker, including its current load. The rules, in
 * order: no disk is promised more than its free space. The replicas of a partition are spread over as many racks as
 * have space. Within a rack, unfenced brokers come before fenced ones. No broker gets more than its share of the topic
 * while another has less. Then the broker with the least load for its weight wins.
 */
import { must } from '../../base/errors/assert.ts';
import type { BrokerInfo, TopicConfig } from '../model.ts';
import type { BrokerLoad } from './broker-loads.ts';
import { countRoom, estimatePartitionBytes, weighBrokers } from './capacity.ts';
import type { Draw } from './draw.ts';
import type { Rank } from './rising-queue.ts';
import { compareRanks, RisingQueue } from './rising-queue.ts';
import { isFenced } from '../broker-states.ts';
import { groupByRack } from './usable-brokers.ts';

export interface ResourceRequest {
  readonly partitions: number;
  readonly replicationFactor: number;
  /** The topic's settings. */
  readonly config: Readonly<TopicConfig>;
}

interface Candidate {
  readonly id: number;
  readonly rack: string;
  readonly isFenced: boolean;
  readonly weight: number;
  /** The broker's count over all topics. */
  leaders: number;
  replicas: number;
  /** How many more leaders of this topic are within its share. */
  leadersDue: number;
  replicasDue: number;
  /** How many more partitions fit on its disk. */
  room: number;
}

interface Rack {
  readonly name: string;
  readonly candidates: RisingQueue<Candidate>;
}

interface Field {
  readonly leaders: RisingQueue<Candidate>;
  readonly racks: RisingQueue<Rack>;
}

/**
 * `brokers`: sorted by id. Returns fewer lists than partitions if too few brokers have space for the next one, or none
 * of them may lead.
 */
export function placeByResources(
  brokers: readonly Readonly<BrokerInfo>[],
  loads: ReadonlyMap<number, BrokerLoad>,
  request: ResourceRequest,
  draw: Draw,
): number[][] {
  const field = createField(listCandidates(brokers, loads, request), draw);
  const lists: number[][] = [];
  while (lists.length < request.partitions) {
    const replicas = placeOne(field, request.replicationFactor);
    if (replicas.length === 0) break;
    lists.push(replicas);
  }
  return lists;
}

function listCandidates(
  brokers: readonly Readonly<BrokerInfo>[],
  loads: ReadonlyMap<number, BrokerLoad>,
  { partitions, replicationFactor, config }: ResourceRequest,
): Candidate[] {
  const weights = weighBrokers(brokers);
  const candidates = brokers.map((broker, index): Candidate => {
    const { leaders, replicas, promisedBytes } = must(loads.get(broker.id), 'every broker was counted');
    return {
      id: broker.id,
      rack: broker.rack,
      isFenced: isFenced(broker),
      weight: must(weights[index], 'every broker was weighed'),
      leaders,
      replicas,
      leadersDue: 0,
      replicasDue: 0,
      room: countRoom(broker.resources, promisedBytes, estimatePartitionBytes(config, broker.resources)),
    };
  });
  const leading = candidates.filter((candidate) => !candidate.isFenced);
  const leadingWeight = sumOfWeights(leading);
  for (const candidate of leading) candidate.leadersDue = Math.ceil((partitions * candidate.weight) / leadingWeight);
  const replicas = partitions * replicationFactor;
  const weight = sumOfWeights(candidates);
  for (const candidate of candidates) candidate.replicasDue = Math.ceil((replicas * candidate.weight) / weight);
  return candidates;
}

function createField(candidates: readonly Candidate[], draw: Draw): Field {
  const leaders = new RisingQueue(ifRoom(leaderRank), draw);
  const racks = new RisingQueue<Rack>(({ candidates: members }) => {
    const best = members.peek();
    return best === undefined ? undefined : replicaRank(best);
  }, draw);
  for (const candidate of candidates) if (!candidate.isFenced) leaders.push(candidate);
  for (const [name, members] of groupByRack(candidates)) {
    const rack: Rack = { name, candidates: new RisingQueue(ifRoom(replicaRank), draw) };
    for (const candidate of members) rack.candidates.push(candidate);
    racks.push(rack);
  }
  return { leaders, racks };
}

/** Returns nothing if not enough brokers have space. */
function placeOne({ leaders, racks }: Field, replicationFactor: number): number[] {
  const leader = leaders.pop();
  if (leader === undefined) return [];
  const chosen = [leader];
  const visited: Rack[] = [];
  const popped: [Rack, Candidate][] = [];
  const popFrom = (rack: Rack): Candidate => {
    const candidate = must(rack.candidates.pop(), 'a candidate was there');
    popped.push([rack, candidate]);
    return candidate;
  };
  while (chosen.length < replicationFactor) {
    const rack = racks.pop();
    if (rack === undefined) break;
    visited.push(rack);
    if (rack.name !== leader.rack) chosen.push(popFrom(rack));
  }
  // There are more replicas than racks: each rack, including the leader's, gives one more as long as it can.
  while (chosen.length < replicationFactor) {
    const giving = visited
      .flatMap((rack) => {
        if (rack.candidates.peek() === leader) popFrom(rack);
        const best = rack.candidates.peek();
        return best === undefined ? [] : { rack, rank: replicaRank(best) };
      })
      .sort((a, b) => compareRanks(a.rank, b.rank));
    if (giving.length === 0) return [];
    for (const { rack } of giving.slice(0, replicationFactor - chosen.length)) chosen.push(popFrom(rack));
  }
  leader.leaders += 1;
  leader.leadersDue -= 1;
  for (const candidate of chosen) {
    candidate.replicas += 1;
    candidate.replicasDue -= 1;
    candidate.room -= 1;
  }
  for (const [rack, candidate] of popped) rack.candidates.push(candidate);
  for (const rack of visited) racks.push(rack);
  leaders.push(leader);
  return chosen.map(({ id }) => id);
}

function sumOfWeights(candidates: readonly Candidate[]): number {
  return candidates.reduce((sum, { weight }) => sum + weight, 0);
}

function leaderRank({ leaders, replicas, leadersDue, weight }: Candidate): Rank {
  return { group: leadersDue > 0 ? 0 : 1, load: (leaders + 1) / weight, otherLoad: (replicas + 1) / weight };
}

function replicaRank({ replicas, replicasDue, weight, isFenced: fenced }: Candidate): Rank {
  return { group: (fenced ? 2 : 0) + (replicasDue > 0 ? 0 : 1), load: (replicas + 1) / weight, otherLoad: 0 };
}

/** Permanently excludes brokers that have no space. */
function ifRoom(rankOf: (candidate: Candidate) => Rank): (candidate: Candidate) => Rank | undefined {
  return (candidate) => (candidate.room > 0 ? rankOf(candidate) : undefined);
}
