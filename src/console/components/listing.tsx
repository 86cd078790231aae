/** One page of a list as a table, with paging buttons and an empty state. */
import type { ComponentChildren, JSX } from 'preact';
import { go, withQuery } from '../location.ts';
import { whole } from '../state/numbers.ts';
import type { Paged } from './paging.ts';
import { FailureNote } from './panel.tsx';
import { Table, type TableShape } from './table.tsx';

interface ListingProps<Row> extends TableShape<Row> {
  /** The plural, such as `topics`. */
  readonly noun: string;
  readonly list: Paged<Row>;
  /** Shown if the list is empty. */
  readonly none: ComponentChildren;
}

export function Listing<Row>({ noun, list, none, ...shape }: ListingProps<Row>): JSX.Element {
  const { page, failure } = list;
  return (
    <>
      <FailureNote failure={failure} />
      {page === null && failure === null && <p class="none loading">Loading…</p>}
      {page?.total === 0 && <p class="none">{none}</p>}
      {page !== null && page.rows.length > 0 && (
        <Table label={noun} isOutdated={list.isOutdated === true} rows={page.rows} {...shape} />
      )}
      {page !== null && page.total > page.rows.length && <Pages noun={noun} list={list} total={page.total} />}
    </>
  );
}

interface PagesProps {
  readonly noun: string;
  readonly list: Paged<unknown>;
  readonly total: number;
}

function Pages({ noun, list: { term, size, number }, total }: PagesProps): JSX.Element {
  const last = Math.ceil(total / size);
  const turnTo = (wanted: number) => (event: { readonly currentTarget: Element }) => {
    go(withQuery({ [term]: wanted === 1 ? '' : String(wanted) }));
    // Scroll back to the top of the panel: the paging buttons are below the rows.
    const panel = event.currentTarget.closest('.panel');
    if (panel !== null && panel.getBoundingClientRect().top < 0) panel.scrollIntoView();
  };
  const shown = `${whole((number - 1) * size + 1)} to ${whole(Math.min(total, number * size))} of ${whole(total)}`;
  return (
    <div class="pages">
      <span class="note">{number > last ? `The list ends on page ${whole(last)}.` : shown}</span>
      <button
        type="button"
        disabled={number === 1}
        aria-label={`Earlier ${noun}`}
        onClick={turnTo(Math.min(last, number - 1))}
      >
        ←
      </button>
      <button type="button" disabled={number >= last} aria-label={`Later ${noun}`} onClick={turnTo(number + 1)}>
        →
      </button>
    </div>
  );
}
