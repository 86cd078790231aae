/** The state of a definition as a tree. Each open branch loads one page of its children. */
import type { JSX } from 'preact';
import { memo } from 'preact/compat';
import { useEffect, useState } from 'preact/hooks';
import type { DashboardState } from '../../../service/live/dashboard-state.js';
import type { StatePage, StateRow, Step } from '../../../definitions/state-pages.js';
import { SelectField } from '../../components/fields.js';
import { FailureNote, Panel } from '../../components/panel.js';
import { usePolled } from '../../components/polling.js';
import { nodeToRead } from '../../state/node-text.js';
import { whole } from '../../state/numbers.js';
import { searchOf } from '../../state/route.js';

const ROWS = 20;
/** So many fields of the state are open at first, if they are collections. */
const OPEN_FIELDS = 4;
/** Each page of an object lists all its keys in the store, so that of a larger one is not polled. */
const MAX_LIVE_FIELDS = 10_000;
/** A browser would break the line at its hyphens. */
const DATE = /(\d{4}-\d\d-\d\dT[\d:.]{12}Z)/;
const NO_ROWS: StatePage = { total: 0, rows: [] };
const ROOT: readonly Step[] = [];

export function StatePanel({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const [chosen, setChosen] = useState('');
  const ids = dashboard.nodes.map(({ id }) => String(id));
  const usual = String(nodeToRead(dashboard) ?? '');
  const node = ids.includes(chosen) ? chosen : usual;
  const choices = [['', `any node (now ${usual})`] as const, ...ids.map((id) => [id, `node ${id}`] as const)];
  return (
    <Panel title="State">
      {ids.length > 1 && <SelectField name="Read from" value={chosen} choices={choices} onValue={setChosen} />}
      <Branch path={ROOT} node={node} name="the state" />
    </Panel>
  );
}

interface Position {
  readonly offset: number;
  /** '': all rows. */
  readonly key: string;
}

interface BranchProps {
  readonly path: readonly Step[];
  /** '' on etcd. */
  readonly node: string;
  readonly name: string;
  readonly isObject?: boolean;
}

const Branch = memo(function Branch({ path, node, name, isObject = false }: BranchProps): JSX.Element {
  const [position, setPosition] = useState<Position>({ offset: 0, key: '' });
  const { offset, key } = position;
  const wanted = { path: JSON.stringify(path), node, key, offset: String(offset), limit: String(ROWS) };
  const [isPaused, setPaused] = useState(false);
  const { value: page, failure, isCurrent } = usePolled<StatePage>(`/v1/state${searchOf(wanted)}`, { isPaused });
  const { total, rows } = page ?? NO_ROWS;
  useEffect(() => setPaused(isObject && total > MAX_LIVE_FIELDS), [isObject, total]);
  return (
    <div class="tree">
      <FailureNote failure={failure} />
      {page === null && failure === null && <p class="note">Loading…</p>}
      <ul aria-label={name}>
        {rows.map((row, at) => (
          <Row
            key={JSON.stringify(row.step)}
            row={row}
            path={path}
            node={node}
            startsOpen={path.length === 0 && at < OPEN_FIELDS && row.kind === 'collection'}
          />
        ))}
      </ul>
      {page !== null && rows.length === 0 && <p class="note">{key === '' ? 'empty' : 'No row has this key.'}</p>}
      <Pager name={name} position={position} total={total} onMove={setPosition}>
        {isCurrent ? rangeText(offset, rows.length, total, isPaused) : 'Loading…'}
      </Pager>
    </div>
  );
});

function rangeText(offset: number, count: number, total: number, isPaused: boolean): string {
  if (count === 0) return '';
  return `${whole(offset + 1)} to ${whole(offset + count)} of ${whole(total)}${isPaused ? ', not live' : ''}`;
}

interface PagerProps {
  readonly name: string;
  readonly position: Position;
  readonly total: number;
  readonly onMove: (position: Position) => void;
  readonly children: string;
}

/** The buttons and the search of a branch that has more than one page. */
function Pager({ name, position: { offset, key }, total, onMove, children }: PagerProps): JSX.Element | null {
  if (total <= ROWS && offset === 0 && key === '') return null;
  const lastOffset = Math.max(0, Math.ceil(total / ROWS) - 1) * ROWS;
  const turn = (text: string, label: string, to: number): JSX.Element => (
    <button
      type="button"
      disabled={to === offset}
      aria-label={`${label} rows of ${name}`}
      onClick={() => onMove({ offset: to, key })}
    >
      {text}
    </button>
  );
  return (
    <div class="pages">
      <input
        type="text"
        placeholder="exact key"
        aria-label={`Key in ${name}`}
        value={key}
        onInput={(event) => onMove({ offset: 0, key: event.currentTarget.value })}
      />
      {turn('⇤', 'First', 0)}
      {turn('←', 'Earlier', Math.max(0, Math.min(lastOffset, offset - ROWS)))}
      {turn('→', 'Later', Math.min(lastOffset, offset + ROWS))}
      {turn('⇥', 'Last', lastOffset)}
      <span class="note">{children}</span>
    </div>
  );
}

interface RowProps extends Pick<BranchProps, 'path' | 'node'> {
  readonly row: StateRow;
  readonly startsOpen: boolean;
}

function Row({ row: { step, key, text, kind }, path, node, startsOpen }: RowProps): JSX.Element {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <li>
      <div class="tree-row">
        {kind === 'value' ? (
          <span class="tree-toggle" />
        ) : (
          <button
            type="button"
            class="tree-toggle"
            aria-label={key}
            aria-expanded={isOpen}
            onClick={() => setOpen(!isOpen)}
          >
            {isOpen ? '▾' : '▸'}
          </button>
        )}
        <code class="tree-key">
          <bdi>{key}</bdi>
        </code>
        <code>
          <bdi>{text.split(DATE).map((part, at) => (at % 2 === 0 ? part : <time key={at}>{part}</time>))}</bdi>
        </code>
      </div>
      {isOpen && kind !== 'value' && (
        <Branch path={[...path, step]} node={node} name={key} isObject={kind === 'object'} />
      )}
    </li>
  );
}
