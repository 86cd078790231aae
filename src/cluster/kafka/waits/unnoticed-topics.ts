/** Finds the new topics that librdkafka leaves out of its subscription until its next metadata refresh. Pure. */
import { clientOf } from '../../../kafka/broker/apis/shared/member-ids.ts';
import type { Consumers } from './consumers.ts';
import { topicsOf } from './readers.ts';

/**
 * Describes each such topic that has messages by now. A lookup names no group, so it counts only if all groups that may
 * have made it are wanted.
 */
export function findUnnoticedTopics(
  consumers: Consumers,
  isWanted: (groupId: string) => boolean,
  hasMessages: (topic: string) => boolean,
): string[] {
  const descriptions = consumers.facts.activity.connections.flatMap(({ clientId, partialSubscription }) => {
    if (partialSubscription === null || partialSubscription.found.length === 0) return [];
    const { found, missed } = partialSubscription;
    const groups = consumers.facts.groups.filter(
      (group) =>
        found.every((topic) => topicsOf(group).has(topic)) &&
        consumers.presentIn(group).some((member) => clientOf(member).id === clientId),
    );
    if (groups.length === 0 || !groups.every(({ groupId }) => isWanted(groupId))) return [];
    return missed
      .filter((topic) => hasMessages(topic) && !groups.some((group) => topicsOf(group).has(topic)))
      .map(
        (topic) => `client ${clientId} has not noticed the new topic ${topic} (create it before the consumer starts)`,
      );
  });
  return [...new Set(descriptions)];
}
