/** One page of a long list. The page number is a query parameter of the URL. */
import type { BrowsePage } from '../../index.ts';
import type { ApiFailure } from '../api.ts';
import { useQuery } from '../location.ts';
import { readCount, searchOf, type Query } from '../state/route.ts';
import { usePolled, type Polled } from './polling.ts';

export interface Paging {
  /** The name of the query parameter, which differs between the lists of one view. */
  readonly term: string;
  readonly size: number;
}

/** For the only list of a view. */
const WHOLE_VIEW: Paging = { term: 'page', size: 50 };

export interface Paged<Row> extends Paging {
  /** Counts from 1. */
  readonly number: number;
  /** Null before the first response. */
  readonly page: BrowsePage<Row> | null;
  readonly failure: ApiFailure | null;
  /** The page is still that of an earlier request. */
  readonly isOutdated?: boolean;
}

/** Fetches one page of a list that the service filters and pages. */
export function useServedPage<Row>(path: string, wanted: Query, paging = WHOLE_VIEW): Paged<Row> {
  const number = readCount(useQuery()[paging.term], 1);
  const part = { offset: String((number - 1) * paging.size), limit: String(paging.size) };
  const { value: page, failure, isCurrent } = usePolled<BrowsePage<Row>>(`${path}${searchOf({ ...wanted, ...part })}`);
  return { ...paging, number, page, failure, isOutdated: !isCurrent };
}

/** For lists that the service sends completely. */
export function usePageOf<Row>(
  all: readonly Row[] | null | undefined,
  failure: Polled<unknown>['failure'],
  paging = WHOLE_VIEW,
): Paged<Row> {
  const number = readCount(useQuery()[paging.term], 1);
  const rows = all?.slice((number - 1) * paging.size, number * paging.size);
  return { ...paging, number, page: rows === undefined ? null : { total: all?.length ?? 0, rows }, failure };
}
