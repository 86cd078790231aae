/**
 * Matches fetches to group members. A Fetch names no group, and many clients share a default id, so a member's fetch
 * can be any of those with its client id and partition. A fact is proven for the member only if it holds for as many of
 * these fetches as there are such members. Pure.
 */
import { clientOf } from '../../../kafka/broker/apis/shared/member-ids.ts';
import type { Delivery, FetchPosition } from '../../../kafka/broker/clients/activity.ts';
import type { NamedPartition } from '../../../kafka/broker/log/partition-state.ts';
import type { GroupDescription } from '../../../metadata/groups/queries.ts';
import { readPartitionsOf, subscriptionOf } from '../../../metadata/groups/readers.ts';
import { partitionId } from '../../../metadata/model.ts';
import type { Consumers } from './consumers.ts';

export interface Reader extends NamedPartition {
  readonly clientId: string;
}

/** One partition of a member that is connected. */
export interface MemberReader extends Reader {
  readonly group: GroupDescription;
  readonly memberId: string;
}

/** One partition of a connection that fetches. */
export interface Fetcher extends Reader, FetchPosition {
  /** When its last fetch arrived, if that asks for the partition at a valid offset. Otherwise -1. */
  readonly validAt: number;
  /** The time up to which the connection is proven to have asked for this position. */
  readonly askedAt: number;
  readonly readsCommitted: boolean;
  /** The last delivery since a clear. */
  readonly delivery: Delivery | undefined;
}

const subscriptions = new WeakMap<GroupDescription, ReadonlySet<string>>();

/** The topics to which any member subscribes. They are decoded once, since most groups stay as they are. */
export function topicsOf(group: GroupDescription): ReadonlySet<string> {
  return subscriptions.getOrInsertComputed(group, () => subscriptionOf(group));
}

/** The groups that read these topics, plus those whose subscriptions cannot be decoded. */
export function groupsReading({ facts }: Consumers, topics: readonly string[]): GroupDescription[] {
  if (topics.length === 0) return [];
  return facts.groups.filter((group) => {
    const subscribed = topicsOf(group);
    return subscribed.size === 0 || topics.some((topic) => subscribed.has(topic));
  });
}

export class Readers {
  readonly members: readonly MemberReader[];
  readonly fetchers: readonly Fetcher[];
  /** This map and the next are keyed by `keyOf`. */
  readonly #namesakes: ReadonlyMap<string, readonly MemberReader[]>;
  readonly #fetchers: ReadonlyMap<string, readonly Fetcher[]>;

  /** `groups`: at least those that read the partitions in question. */
  constructor(consumers: Consumers, groups = consumers.facts.groups) {
    const { activity } = consumers.facts;
    this.members = groups.flatMap((group) => readersIn(consumers, group));
    this.fetchers = activity.connections.flatMap(({ clientId, lastFetch, partitions }) => {
      if (lastFetch === null) return [];
      const valid = new Set(lastFetch.partitions);
      const deliveries = new Map(partitions.map((each) => [partitionId(each.topic, each.partition), each.delivered]));
      return lastFetch.positions.map((position) => {
        const id = partitionId(position.topic, position.partition);
        return {
          clientId,
          ...position,
          validAt: valid.has(id) ? lastFetch.at : -1,
          askedAt: Math.min(position.at, lastFetch.at),
          readsCommitted: lastFetch.readsCommitted,
          delivery: deliveries.get(id)?.at(-1),
        };
      });
    });
    // Members of share groups send no Fetch.
    this.#namesakes = Map.groupBy(
      this.members.filter(({ group }) => group.type !== 'share'),
      keyOf,
    );
    this.#fetchers = Map.groupBy(this.fetchers, keyOf);
  }

  /** The fetchers with the same client id and partition. */
  fetchersLike(reader: Reader): readonly Fetcher[] {
    return this.#fetchers.get(keyOf(reader)) ?? [];
  }

  /** The members with the same client id and partition. */
  membersLike(reader: Reader): readonly MemberReader[] {
    return this.#namesakes.get(keyOf(reader)) ?? [];
  }

  /** The value that the member's own fetch is proven to reach, or -1 if the member may have no fetch. */
  provenFor(member: MemberReader, valueOf: (fetcher: Fetcher) => number): number {
    const namesakes = this.membersLike(member).length;
    const highestFirst = this.fetchersLike(member)
      .map(valueOf)
      .sort((one, other) => other - one);
    return member.group.type === 'share' ? -1 : (highestFirst[namesakes - 1] ?? -1);
  }
}

function readersIn(consumers: Consumers, group: GroupDescription): MemberReader[] {
  const clients = new Map(consumers.presentIn(group).map((member) => [member.memberId, clientOf(member).id]));
  return [...readPartitionsOf(group)].flatMap((read) => {
    const clientId = clients.get(read.memberId);
    return clientId === undefined ? [] : { ...read, clientId, group };
  });
}

function keyOf({ clientId, topic, partition }: Reader): string {
  return `${partitionId(topic, partition)} ${clientId}`;
}
