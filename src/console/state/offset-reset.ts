/** Turns the fields of the dialog that resets offsets into the request. */
import type { OffsetReset } from '../../index.ts';

export const TARGETS = [
  ['earliest', 'the earliest message'],
  ['latest', 'the end'],
  ['offset', 'an offset'],
  ['time', 'a time'],
  ['shift', 'a distance from the present offset'],
] as const;

/** Each as it was typed. An empty topic or partition stands for all. */
export type ResetForm = Readonly<Record<'target' | 'offset' | 'time' | 'shift' | 'topic' | 'partition', string>>;

export const FIRST_RESET: ResetForm = {
  target: 'earliest',
  offset: '0',
  time: '',
  shift: '-1',
  topic: '',
  partition: '',
};

/** Null if a field is not filled in yet. A group without offsets needs a topic. */
export function resetOf(form: ResetForm, hasOffsets: boolean): OffsetReset | null {
  const { topic, partition } = form;
  if (topic === '' && !hasOffsets) return null;
  const target = targetOf(form);
  if (target === null || topic === '') return target;
  return { ...target, topics: [topic], ...(partition === '' ? {} : { partition: Number(partition) }) };
}

function targetOf({ target, offset, time, shift }: ResetForm): OffsetReset | null {
  if (target === 'earliest' || target === 'latest') return { to: target };
  if (target === 'offset') return offset === '' ? null : { to: Number(offset) };
  if (target === 'shift') return shift === '' ? null : { shiftBy: Number(shift) };
  return time === '' ? null : { time: new Date(time).getTime() };
}
