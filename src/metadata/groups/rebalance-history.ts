/**
 * The recent rebalances of each group. Every node derives them from the operations that it applies. They are not part
 * of the image, so they change neither snapshots nor the result of any operation, and a restored node starts with an
 * empty history.
 */
import { must } from '../../base/errors/assert.ts';
import { isObject } from '../../base/input/objects.ts';
import { setNewest } from '../../base/collections/recent-map.ts';
import type { ImageDraft } from '../image.ts';
import { MAX_GENERATION } from '../limits.ts';
import { decodeOperation } from '../operation-codec.ts';
import { hasEpochs, type Group } from './group-record.ts';
import { emptyGroup } from './group-changes.ts';
import { findMemberCauses, findOtherCause, topicSizesOf, type GroupStep, type TopicSizes } from './rebalance-causes.ts';
import type { RecordedRebalance } from './recorded-rebalance.ts';

const MAX_GROUPS = 1_000;
const MAX_REBALANCES = 50;
const MAX_CAUSES = 10;
const MAX_MEMBER_IDS = 20;

interface History {
  /** The newest first. Entries are replaced, never changed, since callers may hold them. */
  readonly rebalances: RecordedRebalance[];
  /** The subscribed topics' partition counts when the last generation began. */
  sizes: TopicSizes | null;
}

export class RebalanceHistory {
  /** Histories by group id, least recently rebalanced first. */
  readonly #groups = new Map<string, History>();

  /** Lists the group's rebalances, newest first. */
  list(groupId: string): RecordedRebalance[] {
    return [...(this.#groups.get(groupId)?.rebalances ?? [])];
  }

  clear(): void {
    this.#groups.clear();
  }

  /** Call this after each command, while the draft has its changes. */
  follow(draft: ImageDraft, command: Uint8Array): void {
    for (const change of draft.changes) {
      if (change.kind !== 'group') continue;
      const known = change.before?.group;
      const after = change.after?.group;
      if (after === undefined) this.#groups.delete(must(known, 'a side of the change').groupId);
      // A commit of offsets leaves the group itself as it is.
      else if (after !== known) {
        const before = known ?? emptyGroup(after.groupId, 0);
        if (matters(before, after)) this.#see({ image: draft, before, after, ...readCommand(command, draft) });
      }
    }
  }

  #see(step: GroupStep): void {
    const { before, after, at } = step;
    const begins = beginsRebalance(before, after);
    const history = begins ? this.#begin(step) : this.#groups.get(after.groupId);
    const last = history?.rebalances[0];
    if (history === undefined || last?.durationMs !== null) return;
    const room = MAX_CAUSES - last.causes.length;
    const hasMore = !begins && room > 0 && before.members.length !== after.members.length;
    const isOver = after.state === 'Stable' || after.state === 'Empty';
    history.rebalances[0] = {
      ...last,
      ...membersOf(after),
      durationMs: isOver ? Math.max(0, at - last.at) : null,
      causes: hasMore ? [...last.causes, ...findMemberCauses(step, room)] : last.causes,
    };
    if (after.generation !== before.generation) history.sizes = topicSizesOf(step.image, after);
  }

  #begin(step: GroupStep): History {
    const { after, at } = step;
    const history = this.#groups.get(after.groupId) ?? { rebalances: [], sizes: null };
    setNewest(this.#groups, after.groupId, history, MAX_GROUPS);
    const [first = findOtherCause(step, history.sizes), ...others] = findMemberCauses(step, MAX_CAUSES);
    history.rebalances.unshift({
      at,
      durationMs: null,
      protocol: after.type,
      generation: after.state === 'PreparingRebalance' ? (after.generation % MAX_GENERATION) + 1 : after.generation,
      members: 0,
      memberIds: [],
      causes: [first, ...others],
    });
    history.rebalances.splice(MAX_REBALANCES);
    return history;
  }
}

/**
 * Whether a change can affect the history. Most changes of a large group are rejoins and syncs, which cost only this
 * check.
 */
function matters(before: Group, after: Group): boolean {
  if (before.members.length === 0 && after.members.length === 0) return false;
  return (
    before.state !== after.state ||
    before.generation !== after.generation ||
    before.members.length !== after.members.length
  );
}

function beginsRebalance(before: Group, after: Group): boolean {
  const hasMoved = before.generation !== after.generation;
  // An empty group that changes its protocol counts its generations from the start.
  if (hasEpochs(after)) return hasMoved || before.members.length === 0;
  if (before.state === 'PreparingRebalance') return false;
  return hasMoved || after.state === 'PreparingRebalance' || before.members.length === 0;
}

function membersOf({ members }: Group): Pick<RecordedRebalance, 'members' | 'memberIds'> {
  const memberIds: string[] = [];
  for (const { memberId } of members) if (memberIds.push(memberId) === MAX_MEMBER_IDS) break;
  return { members: members.length, memberIds };
}

/** Decodes the command. It has changed a group, so it is a valid operation. */
function readCommand(command: Uint8Array, draft: ImageDraft): Pick<GroupStep, 'type' | 'memberId' | 'at'> {
  const { type, data, timestamp } = decodeOperation(command) as { type: string; data: unknown; timestamp?: number };
  const memberId = isObject(data) && typeof data['memberId'] === 'string' ? data['memberId'] : '';
  return { type, memberId, at: timestamp ?? draft.lastModified };
}
