/** Changes the state of `__consumer_offsets`, which `state.ts` describes. */
import { has } from '../../base/versions/rules.ts';
import { malformed, type OperationResult } from '../operation-result.ts';
import type { ImageDraft } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import { MAX_OFFSETS_PARTITIONS } from '../limits.ts';
import { findSettings } from '../settings/resource-settings.ts';
import { putSettings } from '../settings/settings-operations.ts';
import { OFFSETS_TOPIC_USE, OFFSETS_TOPIC_USE_KEY, type OffsetsTopicState, offsetsTopicIn } from './state.ts';

const MAX_RESERVED = 2 ** 31;

function put(draft: ImageDraft, { resets, starts, ends }: OffsetsTopicState): void {
  const values = { resets: String(resets), starts: starts.join(), ends: ends.join() };
  putSettings(draft, { kind: 'offsetsTopic', name: '', values });
}

export function reserveRecords(draft: ImageDraft, input: InputReader): OperationResult {
  const counts = input.integers('counts', { from: 0, to: MAX_RESERVED }, MAX_OFFSETS_PARTITIONS);
  if (input.problem !== undefined) return malformed(input.problem);
  const { resets, ...known } = offsetsTopicIn(draft);
  const { starts, ends } = known.ends.length > 0 ? known : { starts: counts.map(() => 0), ends: counts.map(() => 0) };
  const state = { resets, starts, ends: ends.map((end, partition) => end + (counts[partition] ?? 0)) };
  if (state.ends.join() !== known.ends.join()) put(draft, state);
  return { value: state };
}

/** Records that a group exists. Kafka creates the topic for the first group, so topic lists omit it until then. */
export function noteGroups(draft: ImageDraft): void {
  if (!draft.changes.some((change) => change.kind === 'group' && change.after !== undefined)) return;
  if (has(draft.rules, 'offsetsTopic') && findSettings(draft, OFFSETS_TOPIC_USE_KEY) === undefined)
    putSettings(draft, { ...OFFSETS_TOPIC_USE, values: { groups: 'true' } });
}

/** Empties the topic for a reset. Its offsets continue where they were. */
export function emptyOffsetsTopic(draft: ImageDraft, hadGroups: boolean): void {
  const { resets, starts, ends } = offsetsTopicIn(draft);
  const hadRecords = hadGroups || starts.join() !== ends.join();
  if (!has(draft.rules, 'offsetsTopic') || !hadRecords) return;
  put(draft, { resets: resets + 1, starts: ends, ends });
  // Before the first read, there is no state to keep. The change still marks the reset in the change history.
  if (ends.length === 0) putSettings(draft, { kind: 'offsetsTopic', name: '', values: {} });
}
