/**
 * Finds why a wait timed out, where the recorded activity proves it. The rest of a report draws no conclusions. Pure.
 */
import { counted } from '../../../base/text/words.ts';
import type { WaitedFor } from '../helpers/helper-client.ts';
import type { MessageTimeline } from './message-timelines.ts';
import type { TestActivity } from './test-activity.ts';
import { listed, refusalTexts, timeOf } from './words.ts';

export interface UnmetWait {
  readonly awaited: WaitedFor;
  /** In Unix ms. Null while the wait is pending. */
  readonly endedAt: number | null;
}

export function findCause(
  seen: TestActivity,
  timelines: readonly MessageTimeline[],
  { awaited, endedAt }: UnmetWait,
): string | null {
  if (awaited.kind !== 'messages') return findMissingGroup(seen, awaited.groupId);
  const { topic, atLeast, filters } = awaited;
  const timeline = timelines.find((each) => each.topic === topic);
  if (timeline === undefined) return findRefusal(seen, topic);
  const { messages, undecided, writes } = timeline;
  // Aborted messages prove nothing: the test may have intended the abort, and be waiting for another message.
  if (filters.length > 0 || messages + undecided < atLeast) return null;
  if (messages < atLeast)
    return `topic ${topic} has ${counted(undecided, 'message')} of a transaction that is not committed`;
  const [first] = writes.toSorted((one, other) => one.firstAt - other.firstAt);
  if (!seen.isComplete || endedAt === null || first === undefined || first.firstAt <= endedAt) return null;
  return `the wait timed out before ${first.who} wrote to topic ${topic}, at ${timeOf(seen, first.firstAt)}`;
}

function findMissingGroup({ groups }: TestActivity, groupId: string): string | null {
  const others = groups?.map((each) => each.groupId);
  if (others === undefined || others.includes(groupId)) return null;
  return `group "${groupId}" does not exist${others.length === 0 ? '' : ` (existing groups: ${listed(others)})`}`;
}

/** Looks for a refused write, when nothing was written to the topic. */
function findRefusal({ clients, isComplete }: TestActivity, topic: string): string | null {
  const refusals = clients.flatMap((client) =>
    refusalTexts(
      client,
      client.errors.filter((error) => error.api === 'Produce' && error.topic === topic),
    ),
  );
  return isComplete ? (refusals[0] ?? null) : null;
}
