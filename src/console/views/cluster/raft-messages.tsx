/** The messages of Raft as a sequence diagram, with a lane for each node. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DashboardNode, DashboardState } from '../../../service/live/dashboard-state.ts';
import { Panel } from '../../components/panel.tsx';
import { Rows } from '../../components/rows.tsx';
import { clock } from '../../state/numbers.ts';
import { detailsOf, labelOf } from '../../state/sequence-text.ts';
import { hubOf, withoutPreVotes, type MessageRow, type Row } from '../../state/sequence.ts';
import { SHAPES } from '../../state/traffic.ts';
import { useSequence } from './raft-stream.ts';

const ROW_HEIGHT = 28;
const ROWS_IN_VIEW = 16;

/** Where a node's lane lies, in percent of the width. Undefined for a node that was removed. */
type LaneOf = (id: number) => number | undefined;

export function RaftMessages({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const [isShown, setShown] = useState(dashboard.brokers.length === 0);
  const toggle = (
    <button type="button" class="quiet" aria-expanded={isShown} onClick={() => setShown(!isShown)}>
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
  const [withHeartbeats, setHeartbeats] = useState(false);
  const [withPreVotes, setPreVotes] = useState(false);
  const live = useSequence(withHeartbeats);
  const [paused, setPaused] = useState<readonly Row[] | null>(null);
  const [selected, setSelected] = useState<number | null>(null);
  const [isAtEnd, setAtEnd] = useState(true);
  const rows = withPreVotes ? (paused ?? live) : withoutPreVotes(paused ?? live);
  const lanes = new Map(nodes.map(({ id }, position) => [id, (100 * (position + 0.5)) / nodes.length]));
  const laneOf: LaneOf = (id) => lanes.get(id);
  const details = rows.find((row): row is MessageRow => row.number === selected && 'count' in row);
  const noteScroll = ({ currentTarget: { scrollTop, scrollHeight, clientHeight } }: { currentTarget: Element }): void =>
    setAtEnd(scrollTop + clientHeight >= scrollHeight - ROW_HEIGHT);
  return (
    <div class="sequence">
      <div class="sequence-controls">
        <button type="button" onClick={() => setPaused(paused === null ? live : null)}>
          {paused === null ? 'Freeze diagram' : 'Follow messages'}
        </button>
        <label>
          <input type="checkbox" checked={withPreVotes} onChange={() => setPreVotes(!withPreVotes)} /> Pre-votes
        </label>
        <label>
          <input type="checkbox" checked={withHeartbeats} onChange={() => setHeartbeats(!withHeartbeats)} /> Heartbeats
        </label>
      </div>
      <ol class="sequence-heads" aria-label="Lanes">
        {nodes.map(({ id, role }) => (
          <li key={id} class={role} aria-label={`Lane of node ${id}, ${role}`}>
            {role === 'stopped' ? `${id} ✕` : id}
          </li>
        ))}
      </ol>
      <div class="sequence-body" style={{ height: `${ROWS_IN_VIEW * ROW_HEIGHT}px` }}>
        {nodes.map(({ id, role }) => (
          <span key={id} class={`lifeline ${role}`} style={{ left: `${laneOf(id)}%` }} />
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
          current={isAtEnd && paused === null ? rows.length - 1 : -1}
          onScrollCapture={noteScroll}
          show={(row) =>
            'count' in row ? (
              <Arrow key={row.number} row={row} laneOf={laneOf} isSelected={row === details} onSelect={setSelected} />
            ) : (
              <Mark key={row.number} row={row} laneOf={laneOf} />
            )
          }
        />
      </div>
      <p class="note sequence-details" role="status" aria-label="Fields of the selected message">
        {details === undefined
          ? 'Select an arrow for its fields.'
          : `${clock(details.item.at, { fractionalSecondDigits: 3 })} ${detailsOf(details)}`}
      </p>
    </div>
  );
}

interface ArrowProps {
  readonly row: MessageRow;
  readonly laneOf: LaneOf;
  readonly isSelected: boolean;
  readonly onSelect: (row: number) => void;
}

function Arrow({ row, laneOf, isSelected, onSelect }: ArrowProps): JSX.Element {
  const { item, from, to } = row;
  const hub = laneOf(hubOf(item)) ?? 0;
  const lanesOf = (ids: readonly number[]): number[] => ids.flatMap((id) => laneOf(id) ?? []);
  const pairs = lanesOf(from).flatMap((start) => lanesOf(to).map((end) => [start, end] as const));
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
      {lanesOf(from).map((start) => (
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
  const lane = 'node' in item ? laneOf(item.node) : undefined;
  return (
    <div class={`sequence-row mark ${item.kind === 'role' ? item.role : item.kind}`}>
      <Label at={lane ?? 50} text={labelOf(row)} />
    </div>
  );
}

/** It is shifted by the same share of its own width, so it covers that place and never leaves the row. */
function Label({ at, text }: { readonly at: number; readonly text: string }): JSX.Element {
  return (
    <span class="label" style={{ left: `${at}%`, transform: `translateX(-${at}%)` }}>
      {text}
    </span>
  );
}
