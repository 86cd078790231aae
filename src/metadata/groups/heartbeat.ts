/**
 * `consumer_group_heartbeat`, by which members of the consumer protocol and of share groups join, change and leave. One
 * that changes nothing is answered by the controller and does not enter the log.
 */
import { malformed, type OperationAnswer } from '../answer.js';
import type { ImageDraft, ReadableImage } from '../image.js';
import type { InputReader } from '../input-reader.js';
import type { OperationContext } from '../operation-handler.js';
import { maxSessionMs } from '../settings/cluster-settings.js';
import { applyHeartbeat } from './consumer/consumer-heartbeat.js';
import { readConsumerHeartbeat, type HeartbeatRead } from './consumer/consumer-input.js';
import { findGroup, putGroup } from './group-image.js';
import { GroupRecord } from './group-record.js';
import { NO_OFFSETS } from './offsets.js';
import type { ConsumerHeartbeatAnswer } from './operations.js';
import { applyShareHeartbeat } from './share/share-heartbeat.js';

const APPLY = { consumer: applyHeartbeat, share: applyShareHeartbeat };

export function consumerGroupHeartbeat(
  draft: ImageDraft,
  input: InputReader,
  { timestamp }: OperationContext,
): OperationAnswer<ConsumerHeartbeatAnswer> {
  const beat = readConsumerHeartbeat(input, maxSessionMs(draft));
  if (input.problem !== undefined) return malformed(input.problem);
  const record = findGroup(draft, beat.groupId);
  const result = APPLY[beat.groupType](draft, record?.group, beat, timestamp);
  if ('error' in result) return result;
  const { group, answer } = result.value;
  if (group !== record?.group) putGroup(draft, new GroupRecord(group, record?.offsets ?? NO_OFFSETS));
  return { value: answer };
}

/** The answer to a heartbeat that changes nothing. Null: it must be written. */
export function answerUnwritten(
  image: ReadableImage,
  beat: HeartbeatRead,
): OperationAnswer<ConsumerHeartbeatAnswer | null> {
  const group = findGroup(image, beat.groupId)?.group;
  const result = APPLY[beat.groupType](image, group, beat, 0);
  if ('error' in result) return result;
  return { value: result.value.group === group ? result.value.answer : null };
}
