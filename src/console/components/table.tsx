/** A table whose columns keep their width, however long the user-supplied strings are. */
import { Fragment, type ComponentChildren, type JSX } from 'preact';

export interface Column<Row> {
  readonly name: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** Numbers and buttons stand at the right. Buttons have no visible heading. */
  readonly kind?: 'number' | 'buttons';
  /** For texts of any length: the percentage of the width, within which they break. Other cells stay on one line. */
  readonly share?: number;
  /** True: narrow screens leave it out. */
  readonly isWideOnly?: boolean;
}

export interface TableShape<Row> {
  /** The first one names the row. False stands for a column that is left out. */
  readonly columns: readonly (Column<Row> | false)[];
  readonly keyOf: (row: Row) => string | number;
  readonly toneOf?: (row: Row) => '' | 'warn' | 'bad' | 'open';
  /** Renders a full-width detail below a row, or returns null for none. */
  readonly detailOf?: (row: Row) => JSX.Element | null;
}

interface TableProps<Row> extends TableShape<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  /** Dims the rows. */
  readonly isOutdated?: boolean;
}

export function Table<Row>({ label, rows, keyOf, toneOf, detailOf, ...shape }: TableProps<Row>): JSX.Element {
  const columns = shape.columns.filter((column) => column !== false);
  return (
    <div class="scroll" aria-busy={shape.isOutdated}>
      <table class="records" aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.name} scope="col" class={classOf(column)} style={widthOf(column, columns)}>
                <span class={column.kind === 'buttons' ? 'hidden' : ''}>{column.name}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => {
            const detail = detailOf?.(row) ?? null;
            return (
              <Fragment key={keyOf(row)}>
                <tr class={toneOf?.(row)}>{columns.map((column, index) => cellOf(column, row, index === 0))}</tr>
                {detail !== null && (
                  <tr class="detail">
                    <td colSpan={columns.length}>{detail}</td>
                  </tr>
                )}
              </Fragment>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}

function cellOf<Row>(column: Column<Row>, row: Row, isFirst: boolean): JSX.Element {
  const shared = { class: classOf(column), children: column.cell(row) };
  return isFirst ? <th key={column.name} scope="row" {...shared} /> : <td key={column.name} {...shared} />;
}

function classOf({ kind, share, isWideOnly }: Column<never>): string {
  return [kind, share !== undefined && 'long', isWideOnly === true && 'wide-only'].filter(Boolean).join(' ');
}

/** On a narrow screen, the long texts that remain share all the room that the other columns leave. */
function widthOf({ share }: Column<never>, columns: readonly Column<never>[]): Record<string, string> {
  if (share === undefined) return {};
  const narrow = columns.reduce((sum, each) => sum + (each.isWideOnly === true ? 0 : (each.share ?? 0)), 0);
  return { '--share': `${share}%`, '--narrow-share': `${(100 * share) / Math.max(share, narrow)}%` };
}
