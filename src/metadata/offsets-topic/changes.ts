/**
 * The query `offsets_topic_news`: what the leader of `__consumer_offsets` must write next. It is derived from the
 * changes that the node keeps for watches anyway, so it adds no cost to a commit.
 */
import { must } from '../../base/errors/assert.ts';
import type { GroupEntry } from '../../kafka/protocol/schemas/offsets-topic.ts';
import { listGroups, wholeSideOf } from '../groups/group-image.ts';
import type { Image, RecordChange } from '../image.ts';
import type { ChangeRing } from '../watching/change-ring.ts';
import { changeOf, type KeptChange } from '../watching/kept-change.ts';
import { entriesOfChange, idOfEntry } from './entries.ts';
import { offsetsTopicIn, offsetsTopicState, type OffsetsTopicState } from './state.ts';
import type { InputReader } from '../input-reader.ts';

export interface OffsetsTopicChanges extends OffsetsTopicState {
  /** Pass this as `afterIndex` in the next query. */
  readonly index: number;
  /** True: the entries describe the complete state. False: they describe only the changes after `afterIndex`. */
  readonly isWhole: boolean;
  readonly entries: readonly GroupEntry[];
}

/** Without `afterIndex`, the broker has written nothing yet. */
export function changesOf(image: Image, ring: ChangeRing<KeptChange>, input: InputReader): OffsetsTopicChanges {
  const afterIndex = input.has('afterIndex') ? input.integer('afterIndex', 0, Number.MAX_SAFE_INTEGER) : -1;
  const state = offsetsTopicIn(image);
  const index = ring.lastIndex;
  const isWhole = afterIndex < ring.horizon;
  const history = entriesSince(image, ring, isWhole ? ring.first : ring.sequenceAfter(afterIndex));
  if (!isWhole) return { ...state, index, isWhole, entries: history };
  const present = listGroups(image).flatMap((record) =>
    entriesOfChange(image, { before: undefined, after: wholeSideOf(record) }),
  );
  const latest = new Map(history.map((entry) => [idOfEntry(entry), entry]));
  // Readers may have seen the history from an earlier leader, and their groups must not seem to move back.
  const entries =
    state.starts.join() === state.ends.join()
      ? [...present.filter((entry) => !latest.has(idOfEntry(entry))), ...history]
      : [...[...latest.values()].filter(({ value }) => value === null), ...present];
  return { ...state, index, isWhole, entries };
}

/** Omits the changes from before the last reset. */
function entriesSince(image: Image, ring: ChangeRing<KeptChange>, first: number): GroupEntry[] {
  const changes: (readonly RecordChange[])[] = [];
  for (let sequence = ring.end - 1; sequence >= first; sequence -= 1) {
    const { records } = changeOf(0, must(ring.get(sequence), 'a kept change'));
    if (records.some(isReset)) break;
    changes.push(records);
  }
  const records = changes.reverse().flat();
  return records.flatMap((change) => (change.kind === 'group' ? entriesOfChange(image, change) : []));
}

function isReset(change: RecordChange): boolean {
  if (change.kind !== 'settings' || change.after?.kind !== 'offsetsTopic') return false;
  return offsetsTopicState(change.before).resets !== offsetsTopicState(change.after).resets;
}
