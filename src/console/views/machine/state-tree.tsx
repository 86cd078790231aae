/** The state of a definition as a tree. Each open branch loads one page of its children. */
import type { JSX } from 'preact';
import { memo } from 'preact/compat';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import type { StatePage, StateRow, Step } from '../../../definitions/state-pages.ts';
import { SelectField } from '../../components/fields.tsx';
import { FailureNote, Panel } from '../../components/panel.tsx';
import { usePolled, type Polled } from '../../components/polling.ts';
import { useSlashKey } from '../../components/search.tsx';
import { divergenceNote, hasDiverged, nodeToRead } from '../../state/node-text.ts';
import { whole } from '../../state/numbers.ts';
import { searchOf } from '../../state/route.ts';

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
  useSlashKey(() => document.querySelector<HTMLElement>('.tree input'));
  const ids = dashboard.nodes.map(({ id }) => String(id));
  const usual = String(nodeToRead(dashboard) ?? '');
  const node = ids.includes(chosen) ? chosen : usual;
  const { paused = false, role } = dashboard.nodes.find(({ id }) => String(id) === node) ?? {};
  const obstacle = role === 'stopped' ? 'stopped' : paused ? 'paused' : null;
  const labelOf = (id: string): string => (hasDiverged(dashboard, Number(id)) ? `node ${id} (diverged)` : `node ${id}`);
  const choices = [['', `any node (now ${usual})`] as const, ...ids.map((id) => [id, labelOf(id)] as const)];
  return (
    <Panel title="State">
      {ids.length > 1 && (
        <SelectField
          name="Read from"
          value={ids.includes(chosen) ? chosen : ''}
          choices={choices}
          onValue={setChosen}
        />
      )}
      {obstacle !== null && (
        <p class="banner">
          Node {node} is {obstacle}, so its state cannot be read.
        </p>
      )}
      <div class="stack" hidden={obstacle !== null}>
        <DivergenceNote dashboard={dashboard} node={node} />
        <Branch path={ROOT} node={obstacle === null ? node : null} name="the state" />
      </div>
    </Panel>
  );
}

/** `node`: '' on etcd. */
function DivergenceNote({
  dashboard,
  node,
}: {
  readonly dashboard: DashboardState;
  readonly node: string;
}): JSX.Element | null {
  const note = divergenceNote(dashboard, node === '' ? null : Number(node));
  return note === null ? null : <p class="banner bad">{note}</p>;
}

interface Position {
  readonly offset: number;
  /** '': all rows. */
  readonly key: string;
}

interface BranchProps {
  readonly path: readonly Step[];
  /** '' on etcd. Null: the node cannot be read. */
  readonly node: string | null;
  readonly name: string;
  readonly isObject?: boolean;
}

/**
 * Keeps the last page when the node changes or fails, so that open branches and typed keys survive. `isOwn` tells
 * whether it may be shown.
 */
function useStatePage(
  { path, node, isObject = false }: BranchProps,
  { offset, key }: Position,
): StatePage & Omit<Polled<StatePage>, 'value'> & { isOwn: boolean; isPaused: boolean } {
  const wanted = { path: JSON.stringify(path), node: node ?? '', key, offset: String(offset), limit: String(ROWS) };
  const [isPaused, setPaused] = useState(false);
  const { value, failure, isCurrent } = usePolled<StatePage>(node === null ? null : `/v1/state${searchOf(wanted)}`, {
    isPaused,
  });
  const last = useRef<{ node: string | null; page: StatePage } | null>(null);
  if (isCurrent && value !== null) last.current = { node, page: value };
  const page = last.current?.page ?? NO_ROWS;
  useEffect(() => setPaused(isObject && page.total > MAX_LIVE_FIELDS), [isObject, page.total]);
  const own = isCurrent ? failure : null;
  return { ...page, failure: own, isCurrent, isPaused, isOwn: last.current?.node === node && own === null };
}

function lastOffsetOf(total: number): number {
  return Math.max(0, Math.ceil(total / ROWS) - 1) * ROWS;
}

const Branch = memo(function Branch(props: BranchProps): JSX.Element {
  const { path, node, name } = props;
  const [position, setPosition] = useState<Position>({ offset: 0, key: '' });
  const { offset, key } = position;
  const { total, rows, failure, isCurrent, isOwn, isPaused } = useStatePage(props, position);
  const isPastEnd = isCurrent && isOwn && offset > lastOffsetOf(total);
  useEffect(() => {
    if (isPastEnd) setPosition({ offset: lastOffsetOf(total), key });
  }, [isPastEnd]);
  return (
    <div class="tree">
      <FailureNote failure={failure} />
      {!isOwn && failure === null && <p class="note">Loading…</p>}
      <ul aria-label={name} hidden={!isOwn}>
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
      {isOwn && total === 0 && <p class="note">{key === '' ? 'empty' : 'No row has this key.'}</p>}
      <Pager name={name} position={position} total={total} onMove={setPosition}>
        {isCurrent && isOwn ? rangeText(offset, rows.length, total, isPaused) : 'Loading…'}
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
  const lastOffset = lastOffsetOf(total);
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
