/** A position in the partitions of a topic, in the words of kcat, rpk and Kafka's tools. */
import { InvalidArgumentError } from 'commander';
import { parseDuration } from '../options.ts';

export type Position =
  | { readonly from: 'start' | 'end'; readonly distance: number }
  | { readonly offset: number }
  /** Milliseconds since 1970. */
  | { readonly time: number };

export const POSITIONS = 'start, end, an offset, +N after the start, -N before the end, or @TIME';

export function parsePosition(text: string): Position {
  if (/^(start|beginning|earliest|oldest)$/.test(text)) return { from: 'start', distance: 0 };
  if (/^(end|latest|newest)$/.test(text)) return { from: 'end', distance: 0 };
  if (/^\d{1,15}$/.test(text)) return { offset: Number(text) };
  if (/^[+-]\d{1,15}$/.test(text)) return { from: text.startsWith('+') ? 'start' : 'end', distance: Number(text) };
  if (/^s?@/.test(text)) return { time: parseTime(text.replace(/^s?@/, '')) };
  throw new InvalidArgumentError(`It must be ${POSITIONS}.`);
}

/** Parses a time. As in rpk, ten digits are Unix seconds. A time without a zone is in UTC. */
function parseTime(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text) * (text.length === 10 ? 1_000 : 1);
  if (text.startsWith('-')) return Date.now() - parseDuration(text.slice(1));
  const [, day, clock = 'T00:00', zone = 'Z'] = /^(\d{4}-\d\d-\d\d)(?:(T[\d:.]+)(Z|[+-]\d\d:\d\d)?)?$/.exec(text) ?? [];
  const time = day === undefined ? NaN : Date.parse(`${day}${clock}${zone}`);
  if (time >= 0) return time;
  throw new InvalidArgumentError('A time must be like @1700000000000, @2025-01-31T12:00:00Z or @-5m.');
}
