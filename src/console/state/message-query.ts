/** Turns the search terms in the URL into the request for a topic's messages. */
import { readCount, searchOf, type Query } from './route.ts';

const DEFAULT_COUNT = 50;
/** The most messages that the service sends in one response. */
export const MAX_COUNT = 1_000;

/** The timeout of a search, which may read the whole topic. */
const SEARCH_MS = 60_000;
const LIST_MS = 5_000;

export const STARTS = [
  ['', 'newest first'],
  ['offset', 'from an offset'],
  ['time', 'from a time'],
] as const;

export interface MessageQuery {
  /** The request's query string, including the `?`. */
  readonly search: string;
  readonly timeoutMs: number;
  readonly count: number;
  readonly isNewestFirst: boolean;
  /** Whether a new message belongs at the top of this page. */
  readonly isNewestPage: boolean;
  /** Whether messages may be left out for another reason than their number. */
  readonly isFiltered: boolean;
}

export function messageQuery(query: Query): MessageQuery {
  const { contains = '', key = '', partition = '', page: cursor = '' } = query;
  const count = Math.min(MAX_COUNT, readCount(query['count'], DEFAULT_COUNT));
  const start = startOf(query);
  const filters = { contains, key, partition, ...start };
  return {
    search: searchOf({
      ...filters,
      [start === null ? 'last' : 'limit']: String(count),
      cursor,
      as: 'schema',
      asShown: 'true',
      partial: 'true',
    }),
    timeoutMs: contains + key === '' ? LIST_MS : SEARCH_MS,
    count,
    isNewestFirst: start === null,
    isNewestPage: start === null && cursor === '',
    isFiltered: searchOf({ ...filters, cursor }) !== '',
  };
}

/** What the headers of the response say about the list. */
export interface ListEnd {
  readonly hasMore: boolean;
  /** The value for the query parameter `page`. */
  readonly cursor: string | undefined;
  readonly withoutLeader: readonly string[];
}

export function listEndOf(headers: { get(name: string): string | null }): ListEnd {
  return {
    hasMore: headers.get('Conclave-More') !== null,
    cursor: /[?&]cursor=([\w.-]+)/.exec(headers.get('Link') ?? '')?.[1],
    withoutLeader: headers.get('Conclave-Without-Leader')?.split(',') ?? [],
  };
}

/** Null if the newest messages are wanted. An empty field means the beginning. */
function startOf({ from, offset = '', time = '' }: Query): Query | null {
  if (from === 'offset') return { offset };
  if (from !== 'time') return null;
  const unixMs = new Date(time).getTime();
  return Number.isNaN(unixMs) ? {} : { time: String(Math.max(0, unixMs)) };
}
