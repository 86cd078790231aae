/**
 * `consumer_group_heartbeat` and `streams_group_heartbeat`, by which members with epochs join, change and leave. One
 * that changes nothing is handled by the controller and does not enter the log.
 */
import { malformed, type OperationResult } from '../operation-result.ts';
import type { ImageDraft, ReadableImage } from '../image.ts';
import type { InputReader } from '../input-reader.ts';
import type { OperationContext } from '../operation-handler.ts';
import { maxSessionMs } from '../settings/cluster-settings.ts';
import { applyHeartbeat } from './consumer/consumer-heartbeat.ts';
import { readConsumerHeartbeat, type ParsedHeartbeat } from './consumer/consumer-input.ts';
import { findGroup, putGroup } from './group-image.ts';
import type { Group } from './group-record.ts';
import type { ConsumerHeartbeatAnswer } from './operations.ts';
import { applyShareHeartbeat } from './share/share-heartbeat.ts';
import { applyStreamsHeartbeat } from './streams/streams-heartbeat.ts';
import { readStreamsHeartbeat } from './streams/streams-input.ts';

const APPLY = { consumer: applyHeartbeat, share: applyShareHeartbeat };

type Apply<Beat, Answer> = (
  image: ReadableImage,
  known: Group | undefined,
  beat: Beat,
  timestamp: number,
) => OperationResult<{ readonly group: Group; readonly answer: Answer }>;

const applyByType: Apply<ParsedHeartbeat, ConsumerHeartbeatAnswer> = (image, known, beat, timestamp) =>
  APPLY[beat.groupType](image, known, beat, timestamp);

export const consumerGroupHeartbeat = written(readConsumerHeartbeat, applyByType);
export const streamsGroupHeartbeat = written(readStreamsHeartbeat, applyStreamsHeartbeat);
export const answerUnwritten = unwritten(applyByType);
export const answerUnwrittenStreams = unwritten(applyStreamsHeartbeat);

function written<Beat extends ParsedHeartbeat, Answer>(
  read: (input: InputReader, maxSessionMs: number) => Beat,
  apply: Apply<Beat, Answer>,
): (draft: ImageDraft, input: InputReader, context: OperationContext) => OperationResult<Answer> {
  return (draft, input, { timestamp }) => {
    const beat = read(input, maxSessionMs(draft));
    if (input.problem !== undefined) return malformed(input.problem);
    const record = findGroup(draft, beat.groupId);
    const result = apply(draft, record?.group, beat, timestamp);
    if ('error' in result) return result;
    const { group, answer } = result.value;
    if (group !== record?.group) putGroup(draft, group);
    return { value: answer };
  };
}

/**
 * The response to a heartbeat that changes nothing. Null: the heartbeat must be written to the log. `timestamp`: Unix
 * ms.
 */
function unwritten<Beat extends ParsedHeartbeat, Answer>(
  apply: Apply<Beat, Answer>,
): (image: ReadableImage, beat: Beat, timestamp?: number) => OperationResult<Answer | null> {
  return (image, beat, timestamp = 0) => {
    const group = findGroup(image, beat.groupId)?.group;
    const result = apply(image, group, beat, timestamp);
    if ('error' in result) return result;
    return { value: result.value.group === group ? result.value.answer : null };
  };
}
