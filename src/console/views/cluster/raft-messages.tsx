/** The messages of Raft as a sequence diagram, with a lane for each node. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { DashboardNode, DashboardState } from '../../../service/live/dashboard-state.ts';
import { Checkbox } from '../../components/fields.tsx';
import { useKeptState } from '../../components/kept-state.ts';
import { Panel } from '../../components/panel.tsx';
import { Rows } from '../../components/rows.tsx';
import { clock, plural } from '../../state/numbers.ts';
import { detailsOf, labelOf } from '../../state/sequence-text.ts';
import { hubOf, nodesIn, withoutPreVotes, type MessageRow, type Row } from '../../state/sequence.ts';
import { SHAPES } from '../../state/traffic.ts';
import { followPath, useSequence } from './raft-stream.ts';

const ROW_HEIGHT = 28;
const ROWS_IN_VIEW = 16;
/** The states that a lane names. */
const ABSENT = ['paused', 'stopped', 'removed'];

/** Where a node's lane lies, in percent of the width. */
type LaneOf = (id: number) => number;

export function RaftMessages({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const [isShown, setShown] = useKeptState('diagram', dashboard.brokers.length === 0);
  const onToggle = (): void => {
    if (isShown) followPath(null);
    setShown(!isShown);
  };
  const toggle = (
    <button type="button" class="quiet" aria-expanded={isShown} onClick={onToggle}>
      {isShown ? 'Hide messages' : 'Show messages'}
    </button>
  );
  return (
    <Panel title="Raft messages" aside={toggle}>
      {isShown && <Diagram nodes={dashboard.nodes} />}
    </Panel>
  );
}

function Diagram({ nodes }: { readonly nodes: readonly DashboardNode[] }): JSX.Element {
  const [withHeartbeats, setHeartbeats] = useKeptState('heartbeats', false);
  const [withPreVotes, setPreVotes] = useKeptState('pre-votes', false);
  const live = useSequence(withHeartbeats);
  const [paused, setPaused] = useState<readonly Row[] | null>(null);
  const [selected, setSelected] = useState<number | null>(null);
  const [rowsAbove, setRowsAbove] = useState(0);
  const body = useRef<HTMLDivElement>(null);
  const rows = withPreVotes ? (paused ?? live) : withoutPreVotes(paused ?? live);
  const ids = [...new Set([...nodes.map(({ id }) => id), ...nodesIn(rows)])].sort((one, other) => one - other);
  const lanes = ids.map((id) => ({ id, state: stateOf(nodes.find((node) => node.id === id)) }));
  const laneOf: LaneOf = (id) => (100 * (ids.indexOf(id) + 0.5)) / ids.length;
  const details = rows.find((row): row is MessageRow => row.number === selected && 'count' in row);
  const isFollowing = paused === null && isAtEnd(body.current?.lastElementChild);
  const showEarlier = (): void => body.current?.lastElementChild?.scrollBy(0, (1 - ROWS_IN_VIEW) * ROW_HEIGHT);
  return (
    <div class="sequence">
      <div class="sequence-controls">
        <button type="button" onClick={() => setPaused(paused === null ? live : null)}>
          {paused === null ? 'Freeze diagram' : 'Follow messages'}
        </button>
        <Checkbox name="Pre-votes" isChecked={withPreVotes} onChange={setPreVotes} />
        <Checkbox name="Heartbeats" isChecked={withHeartbeats} onChange={setHeartbeats} />
      </div>
      <LaneHeads lanes={lanes} />
      <button type="button" class="link sequence-earlier" disabled={rowsAbove === 0} onClick={showEarlier}>
        ↑ {plural(rowsAbove, 'earlier row')}
      </button>
      <div ref={body} class="sequence-body" style={{ height: `${ROWS_IN_VIEW * ROW_HEIGHT}px` }}>
        {lanes.map(({ id, state }) => (
          <span key={id} class={`lifeline ${state}`} style={{ left: `${laneOf(id)}%` }} />
        ))}
        {rows.length === 0 && <p class="note">No messages yet. Kill the leader, or write something.</p>}
        <Rows
          class="sequence-rows"
          role="log"
          aria-live="off"
          aria-label="Messages, the oldest first"
          rows={rows}
          rowHeight={ROW_HEIGHT}
          most={ROWS_IN_VIEW}
          current={isFollowing ? rows.length - 1 : -1}
          onScrollCapture={({ currentTarget }) => setRowsAbove(Math.ceil(currentTarget.scrollTop / ROW_HEIGHT))}
          show={(row) =>
            'count' in row ? (
              <Arrow key={row.number} row={row} laneOf={laneOf} isSelected={row === details} onSelect={setSelected} />
            ) : (
              <Mark key={row.number} row={row} laneOf={laneOf} />
            )
          }
        />
      </div>
      <Details row={details} />
    </div>
  );
}

/** Asks the element itself, since a redraw can come before the event of a scroll. */
function isAtEnd(list: Element | null | undefined): boolean {
  return !list || list.scrollTop + list.clientHeight >= list.scrollHeight - ROW_HEIGHT;
}

function Details({ row }: { readonly row: MessageRow | undefined }): JSX.Element {
  return (
    <p class="note sequence-details" role="status" aria-label="Fields of the selected message">
      {row === undefined
        ? 'Select an arrow for its fields.'
        : `${clock(row.item.at, { fractionalSecondDigits: 3 })} ${detailsOf(row)}`}
    </p>
  );
}

function LaneHeads({ lanes }: { readonly lanes: readonly { id: number; state: string }[] }): JSX.Element {
  return (
    <ol class="sequence-heads" aria-label="Lanes">
      {lanes.map(({ id, state }) => (
        <li key={id} class={state} aria-label={`Lane of node ${id}, ${state}`}>
          {id}
          <small>{ABSENT.includes(state) && state}</small>
        </li>
      ))}
    </ol>
  );
}

function stateOf(node: DashboardNode | undefined): string {
  if (node === undefined) return 'removed';
  return node.paused && node.role !== 'stopped' ? 'paused' : node.role;
}

interface ArrowProps {
  readonly row: MessageRow;
  readonly laneOf: LaneOf;
  readonly isSelected: boolean;
  readonly onSelect: (row: number) => void;
}

function Arrow({ row, laneOf, isSelected, onSelect }: ArrowProps): JSX.Element {
  const { item, from, to } = row;
  const hub = laneOf(hubOf(item));
  const pairs = from.map(laneOf).flatMap((start) => to.map(laneOf).map((end) => [start, end] as const));
  const left = Math.min(hub, ...pairs.flat());
  const right = Math.max(hub, ...pairs.flat());
  return (
    <button
      type="button"
      class={`sequence-row arrow ${item.dropped ? 'lost' : SHAPES[item.kind]}`}
      aria-pressed={isSelected}
      aria-label={`${from.join(', ')} to ${to.join(', ')}: ${labelOf(row)}`}
      onClick={() => onSelect(row.number)}
    >
      <span class="shaft" style={{ left: `${left}%`, width: `${right - left}%` }} />
      {from.map(laneOf).map((start) => (
        <span key={start} class="tail" style={{ left: `${start}%` }} />
      ))}
      {pairs.map(([start, end]) => (
        <span key={`${start} ${end}`} class={`tip ${end > start ? 'right' : 'left'}`} style={{ left: `${end}%` }} />
      ))}
      <Label at={(left + right) / 2} text={labelOf(row)} />
    </button>
  );
}

function Mark({ row, laneOf }: { readonly row: Exclude<Row, MessageRow>; readonly laneOf: LaneOf }): JSX.Element {
  const { item } = row;
  const lane = 'node' in item && !('peer' in item) ? laneOf(item.node) : 50;
  return (
    <div class={`sequence-row mark ${item.kind === 'role' ? item.role : item.kind}`}>
      <Label at={lane} text={labelOf(row)} />
    </div>
  );
}

/** It is shifted by the same share of its own width, so it covers that place and never leaves the row. */
function Label({ at, text }: { readonly at: number; readonly text: string }): JSX.Element {
  return (
    <span class="label" title={text} style={{ left: `${at}%`, transform: `translateX(-${at}%)` }}>
      {text}
    </span>
  );
}
