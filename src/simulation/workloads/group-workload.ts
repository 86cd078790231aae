/**
 * Operations on two groups of the classic protocol and one of the consumer protocol, so that members meet. Only a
 * joining client learns its member id or epoch, and a random operation cannot know it. It guesses, and is right now and
 * then.
 */
import { drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { LEAVES } from '../../metadata/groups/consumer/consumer-input.ts';
import type { ConsumerHeartbeat, GroupOperationData } from '../../metadata/groups/operations.ts';

const TOPICS = ['a', 'b', 'c.d'];
const PARTITIONS = 3;
const LIKELY_INDEXES = 60;

const groupId = (random: Random): string => (drawChance(random, 0.5) ? 'g' : 'h');
const generation = (random: Random): number => drawInteger(random, 1, 4);
const pick = (random: Random, texts: readonly string[]): string => texts[drawInteger(random, 0, texts.length)] ?? '';

/** Builds an id as `join_group` does, from the operation's time and its place in the log. */
function guessedMember(random: Random): string {
  return `consumer-${JOINED_AT}-${drawInteger(random, 1, LIKELY_INDEXES)}`;
}

/** The time of every join. */
export const JOINED_AT = 1;

/** Members of the consumer protocol choose their ids. */
const CONSUMERS = ['m1', 'm2'];
const LIKELY_EPOCHS = 12;
const EPOCHS_GUESSED = 6;

const consumerGroupId = (random: Random): string => (drawChance(random, 0.8) ? 'c' : groupId(random));
const epoch = (random: Random): number => drawInteger(random, 2, LIKELY_EPOCHS);

function offsetOf(random: Random): { topic: string; partition: number; offset: number } {
  return { topic: pick(random, TOPICS), partition: drawInteger(random, 0, PARTITIONS), offset: 5 };
}

/** A member that names an empty list of partitions reads none any more. */
function heartbeat(random: Random): ConsumerHeartbeat {
  const isJoin = drawChance(random, 0.4);
  const laterEpoch = drawChance(random, 0.3) ? LEAVES : epoch(random);
  return {
    groupId: consumerGroupId(random),
    memberId: pick(random, CONSUMERS),
    memberEpoch: isJoin ? 0 : laterEpoch,
    ...(isJoin ? { topics: TOPICS.filter(() => drawChance(random, 0.6)) } : {}),
    ...(drawChance(random, 0.6) ? { owned: [] } : {}),
  };
}

const join = (random: Random): GroupOperationData['join_group'] => ({
  groupId: groupId(random),
  memberId: drawChance(random, 0.6) ? '' : guessedMember(random),
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  protocolType: 'consumer',
  protocols: ['uniform', 'range'].map((name) => ({
    name,
    metadata: JSON.stringify({ topics: [pick(random, TOPICS)] }),
  })),
});

/** Streams groups have a property test of their own. */
type Drawn = Exclude<keyof GroupOperationData, 'streams_group_heartbeat'>;

export const GROUP_DATA: { readonly [Type in Drawn]: (random: Random) => GroupOperationData[Type] } = {
  join_group: join,
  reserve_member: (random) => ({ ...join(random), memberId: guessedMember(random) }),
  remove_members: (random) => ({
    groupId: consumerGroupId(random),
    members: [pick(random, CONSUMERS), guessedMember(random)].map((memberId) => ({ memberId })),
  }),
  sync_group: (random) => ({
    groupId: groupId(random),
    memberId: guessedMember(random),
    generation: generation(random),
  }),
  leave_group: (random) => ({ groupId: groupId(random), memberId: guessedMember(random) }),
  commit_offsets: (random) => ({
    ...(drawChance(random, 0.5)
      ? { groupId: groupId(random) }
      : { groupId: 'c', memberId: pick(random, CONSUMERS), generation: epoch(random) }),
    offsets: [offsetOf(random)],
  }),
  delete_offsets: (random) => ({ groupId: consumerGroupId(random), offsets: [offsetOf(random)] }),
  delete_group: (random) => ({ groupId: groupId(random) }),
  expire_group_members: (random) => ({
    groupId: groupId(random),
    generation: generation(random),
    memberIds: [guessedMember(random), guessedMember(random)],
  }),
  complete_rebalance: (random) => ({
    groupId: groupId(random),
    generation: generation(random),
    phase: drawChance(random, 0.5) ? 'join' : 'sync',
  }),
  expire_offsets: (random) => ({ groupId: groupId(random) }),
  consumer_group_heartbeat: heartbeat,
  fence_consumers: (random) => {
    const memberId = pick(random, CONSUMERS);
    const members = Array.from({ length: EPOCHS_GUESSED }, () => ({ memberId, memberEpoch: epoch(random) }));
    return { groupId: consumerGroupId(random), members };
  },
};
