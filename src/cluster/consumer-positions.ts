/**
 * `cluster.waitForConsumers()`. A stable group is not enough: a consumer looks up its offsets after it has received its
 * assignment, and with `auto.offset.reset=latest` it misses what is sent before that. Its next Fetch proves that it has
 * a position. A Fetch names no group, so it is matched to a member by the client id.
 */
import { clientOf } from '../broker/apis/shared/member-ids.js';
import type { ConsumerActivity } from '../broker/host-messages.js';
import { invalid } from '../errors.js';
import type { KafkaClient } from '../kafka/client/client.js';
import type { GroupDescription } from '../metadata/groups/queries.js';
import { readersOf, subscriptionOf } from '../metadata/groups/readers.js';
import { MAX_GROUP_MEMBERS } from '../metadata/limits.js';
import { partitionId } from '../metadata/model.js';
import { Date } from '../real-time.js';
import type { GroupApi } from '../store/group-calls.js';
import { readOptions } from '../store/options.js';
import { integer } from '../store/start-options.js';
import { callerDeadline } from '../store/waiting.js';
import type { ConsumersWait } from './cluster.js';
import { waitWithClient, type OwnBrokers } from './own-client.js';

/** A consumer notices a reset only at its next heartbeat, which may be several seconds away. */
const DEFAULT_TIMEOUT_MS = 30_000;
/** How long the leader of a group has to notice new partitions by itself. */
const ASSIGNMENT_TIMEOUT_MS = 1_000;
const OPTIONS = ['topics', 'members'];

export async function waitForConsumers(
  own: OwnBrokers,
  { groups }: { readonly groups: GroupApi },
  groupId: string,
  options: ConsumersWait | undefined,
): Promise<void> {
  const given = readOptions(options, OPTIONS);
  const topics = readTopics(given['topics']);
  const members = integer(given['members'], 'members', 1, [1, MAX_GROUP_MEMBERS]);
  const deadline = callerDeadline(
    options,
    DEFAULT_TIMEOUT_MS,
    `position of the consumers of group ${groupId}`,
    OPTIONS,
  );
  let positions: Positions | null = null;
  const rebalance = createRebalancer(groups);
  await waitWithClient(own, deadline, async (client) => {
    const group = await groups.describe(groupId);
    // Some clients join only once their topics exist.
    const partitions = await listPartitions(client, topics ?? (group === undefined ? [] : subscriptionOf(group)));
    if (group === undefined) return 'there is no such group';
    if (group.members.length < members) return `it has ${group.members.length} of ${members} members`;
    if (group.state !== 'Stable') return 'it is rebalancing';
    if (partitions.length === 0) return 'it has no topics yet';
    if (positions?.holdFor(group) !== true) positions = new Positions(group);
    if (positions.isOverdue(partitions)) await rebalance(group);
    const activity = await own.brokers.consumerActivity();
    const all = await describeAll(groups);
    return positions.findMissing(partitions, activity, all);
  });
}

/**
 * A leader that joined while a topic was missing may look for it only minutes later. The returned function removes the
 * leader, so that it joins and assigns again. It acts once, since an assignor may leave partitions out on purpose.
 */
function createRebalancer(groups: GroupApi): (group: GroupDescription) => Promise<void> {
  let isUsed = false;
  return async ({ groupId, leader, type }) => {
    // Under the consumer protocol the server assigns.
    if (isUsed || type === 'consumer') return;
    isUsed = true;
    // If the leader has left meanwhile, the group rebalances anyway.
    await groups.leave({ groupId, memberId: leader }).catch(() => undefined);
  };
}

function readTopics(given: unknown): readonly string[] | undefined {
  if (given === undefined) return undefined;
  if (Array.isArray(given) && given.every((name) => typeof name === 'string')) return given;
  throw invalid('topics must be a list of names');
}

/** Returns their ids, and creates the topics that do not exist. */
async function listPartitions(client: KafkaClient, topics: Iterable<string>): Promise<string[]> {
  const ids: string[] = [];
  for (const topic of topics) {
    const count = (await client.countPartitions(topic, true)) ?? 0;
    for (let partition = 0; partition < count; partition += 1) ids.push(partitionId(topic, partition));
  }
  return ids;
}

async function describeAll(groups: GroupApi): Promise<GroupDescription[]> {
  const active = (await groups.list()).filter(({ state }) => state !== 'Empty');
  const described = await Promise.all(active.map(({ groupId }) => groups.describe(groupId)));
  return described.filter((group) => group !== undefined);
}

/** The positions that are proven within one generation of a group. */
class Positions {
  readonly #group: GroupDescription;
  /** The members had their assignments by this time at the latest. */
  readonly #seenAt = Date.now();
  /** The ids of partitions. A single Fetch need not name all partitions of its consumer. */
  readonly #taken = new Set<string>();

  constructor(group: GroupDescription) {
    this.#group = group;
  }

  holdFor({ groupId, state, generation, leader }: GroupDescription): boolean {
    const known = this.#group;
    return (
      groupId === known.groupId && state === 'Stable' && generation === known.generation && leader === known.leader
    );
  }

  /** Whether one of these partitions has been without a member for too long. */
  isOverdue(partitions: readonly string[]): boolean {
    const readers = readersOf(this.#group);
    return Date.now() - this.#seenAt > ASSIGNMENT_TIMEOUT_MS && partitions.some((id) => !readers.has(id));
  }

  /** Null: all positions are taken. `groups`: all that have members, described after the activity. */
  findMissing(
    partitions: readonly string[],
    activity: ConsumerActivity,
    groups: readonly GroupDescription[],
  ): string | null {
    if (!groups.some((group) => this.holdFor(group))) return 'it is rebalancing';
    const readers = readersOf(this.#group);
    const clients = clientsOf(this.#group);
    const clientsOfAll = groups.map(clientsOf);
    const fetches = activity.fetches.map((fetch) => ({ ...fetch, partitions: new Set(fetch.partitions) }));
    const syncs = activity.syncs.filter(({ generation }) => generation === this.#group.generation);
    const assignedAt = new Map(syncs.map(({ memberId, at }) => [memberId, at]));
    for (const [id, memberId] of readers) {
      const clientId = clients.get(id);
      const since = assignedAt.get(memberId) ?? this.#seenAt;
      const seen = fetches.filter((each) => each.clientId === clientId && each.at >= since && each.partitions.has(id));
      // Consumers of other groups may have the same client id. Then each of them must fetch.
      if (seen.length >= clientsOfAll.filter((each) => each.get(id) === clientId).length) this.#taken.add(id);
    }
    const missing = partitions.find((id) => !this.#taken.has(id));
    if (missing === undefined) return null;
    return `partition ${missing} ${readers.has(missing) ? 'has not been fetched yet' : 'is not assigned to a member'}`;
  }
}

/** Client ids by partition. */
function clientsOf(group: GroupDescription): ReadonlyMap<string, string | undefined> {
  const byMember = new Map(group.members.map((member) => [member.memberId, clientOf(member).id]));
  return new Map(Array.from(readersOf(group), ([id, memberId]) => [id, byMember.get(memberId)]));
}
