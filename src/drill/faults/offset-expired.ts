/**
 * Retention passes the committed offset of a group, whose member then starts from it. It exposes consumers that are
 * stuck at OFFSET_OUT_OF_RANGE, or jump to the end. Only a message that the group has finished is deleted, so nothing
 * need be lost.
 */
import type { Caught, Fault } from './fault.ts';
import { hasReadOn } from './recovery.ts';
import { COMMITS, type PlaceRequests } from '../places/request-kinds.ts';
import { textIn } from '../recording.ts';
import { evicted } from './evicted.ts';

/**
 * The lowest committed offset at which the fault applies. A second message must remain, so that the consumer commits
 * again.
 */
const LEAST_OFFSET = 2;

export const offsetExpired: Fault = {
  name: 'offset-expired',
  requestKind: COMMITS,
  isOptional: true,
  takesMs: evicted.takesMs ?? 0,
  obstacle: (placeRequests) =>
    evicted.obstacle?.(placeRequests) ?? (topicsOf(placeRequests).length > 0 ? null : NO_TOPIC),
  describe: ({ client, subject }) =>
    `Retention deleted the message at the committed offset of ${subject}, and ${client} had to start from that offset.`,
  async inject(context) {
    const { cluster, store, placeRequests } = context;
    const others = new Set(readByOthers(placeRequests));
    const partitionsOf = ({ api, partitions }: Caught): Caught['partitions'] =>
      partitions.filter(
        ({ topic, offset }) => api === 'OffsetCommit' && (offset ?? 0) >= LEAST_OFFSET && !others.has(topic),
      );
    await context.strike({
      when: (request) => textIn(request, 'memberId') !== '' && partitionsOf(request).length > 0,
      async hold(request) {
        const [{ topic, partition } = { topic: '', partition: 0 }] = partitionsOf(request);
        const { subject: groupId } = request;
        const member = {
          memberId: textIn(request, 'memberId'),
          generation: Number(request.request['generationIdOrMemberEpoch']),
        };
        await store.groups.commitOffsets({ groupId, ...member, offsets: [{ topic, partition, offset: 0 }] });
        await cluster.topic(topic).empty({ partition, before: 1 });
        await cluster.evictMember(groupId, member.memberId);
      },
    });
  },
  hasRecovered: hasReadOn,
};

const NO_TOPIC = 'no group commits two messages of a partition, outside a transaction, that it alone reads';

function topicsOf(placeRequests: PlaceRequests): string[] {
  const others = readByOthers(placeRequests);
  const commits = placeRequests.occurrences.flatMap(({ request }) =>
    request.api === 'OffsetCommit' ? request.commits : [],
  );
  return commits
    .filter(({ topic, offset }) => offset >= LEAST_OFFSET && !others.includes(topic))
    .map(({ topic }) => topic);
}

/** Returns topics that other readers use too, and which may still need the deleted message. */
function readByOthers({ occurrences: [first], recording }: PlaceRequests): string[] {
  return recording.requests.flatMap((request) => {
    if (request.commits.length > 0)
      return textIn(request, 'groupId') === first?.subject ? [] : request.commits.map(({ topic }) => topic);
    const isOwn = request.clientId === first?.request.clientId && request.listener === first.request.listener;
    return isOwn ? [] : request.delivered.map(({ topic }) => topic);
  });
}
