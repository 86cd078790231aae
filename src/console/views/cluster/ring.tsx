/**
 * The nodes in a ring, the two directions of each link between them, and over them the messages that pass (`dots.ts`).
 * A line drawn round nodes puts them into a group of their own. For pointers: keyboards have the lists beside it.
 */
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import type { DirectionReport } from '../../../index.ts';
import type { DashboardLink, DashboardNode, DashboardState } from '../../../service/live/dashboard-state.ts';
import { groupOf, isSplit, type Groups } from '../../state/groups.ts';
import { hasDiverged, roleText, termTone } from '../../state/node-text.ts';
import { directionLine, placeNodes, pointOn, RING, rolePlace, type Line, type Point } from '../../state/ring.ts';
import { placeLabels } from '../../state/link-labels.ts';
import { isFaulty, linkLabel, type Selection } from '../../state/link-text.ts';
import { regionsOf } from '../../state/regions.ts';
import { drawMessages } from './dots.ts';
import { useLasso } from './lasso.ts';
import { Legend } from './legend.tsx';
import { Panel } from '../../components/panel.tsx';

interface RingProps {
  readonly dashboard: DashboardState;
  readonly selection: Selection | null;
  readonly groups: Groups;
  readonly onSelect: (selection: Selection) => void;
  /** Null: groups may not be drawn. */
  readonly onGroups: ((groups: Groups) => void) | null;
  /** The button that applies the drawn groups. */
  readonly children: JSX.Element;
}

export function Ring({ dashboard, selection, groups, onSelect, onGroups, children }: RingProps): JSX.Element {
  const canvas = useRef<HTMLCanvasElement>(null);
  const ids = dashboard.nodes.map(({ id }) => id);
  const places = placeNodes(ids);
  const lasso = useLasso({ places, groups, onGroups });
  useEffect(() => (canvas.current === null ? undefined : drawMessages(canvas.current)), []);
  const split = isSplit(groups, ids);
  const regions = regionsOf(dashboard);
  return (
    <Panel
      title="Ring"
      aside={
        onGroups !== null && (
          <div class="actions">
            <span class="note">draw around nodes to group them</span>
            {children}
          </div>
        )
      }
    >
      <div class="ring">
        <svg
          viewBox={`0 0 ${RING.width} ${RING.height}`}
          role="img"
          aria-label={ringText(dashboard)}
          {...lasso.handlers}
        >
          {regions.map((members, position) => (
            <RegionArea
              key={members.join()}
              position={position}
              points={members.flatMap((id) => places.get(id) ?? [])}
            />
          ))}
          {dashboard.links.map((link) => (
            <LinkLines
              key={link.ends.join('-')}
              link={link}
              places={places}
              selection={selection}
              onSelect={onSelect}
            />
          ))}
          <LinkLabels dashboard={dashboard} places={places} />
          {dashboard.nodes.map((node) => (
            <NodeMark
              key={node.id}
              node={node}
              place={places.get(node.id) ?? { x: 0, y: 0 }}
              dashboard={dashboard}
              group={split ? groupOf(groups, node.id) : null}
            />
          ))}
          {lasso.outline !== '' && <path class="lasso" d={lasso.outline} />}
        </svg>
        <canvas ref={canvas} aria-hidden="true" />
      </div>
      {regions.length > 0 && <RegionLegend dashboard={dashboard} regions={regions} />}
      <Legend />
    </Panel>
  );
}

function RegionLegend({
  dashboard,
  regions,
}: Pick<RingProps, 'dashboard'> & { readonly regions: number[][] }): JSX.Element {
  return (
    <ul class="legend regions" aria-label="Regions">
      {regions.map((members, position) => (
        <li key={members.join()} class={`term-${termTone(position)}`}>
          Region {dashboard.nodes.find(({ id }) => id === members[0])?.region ?? position + 1}:{' '}
          {members.length === 1 ? 'node' : 'nodes'} {members.join(', ')}
        </li>
      ))}
    </ul>
  );
}

function captionOf(dashboard: DashboardState, node: DashboardNode): string {
  return hasDiverged(dashboard, node.id) ? `${roleText(node)}, diverged` : roleText(node);
}

function ringText(dashboard: DashboardState): string {
  const { nodes, links } = dashboard;
  const texts = nodes.map((node) => `node ${node.id} ${captionOf(dashboard, node)} in term ${node.term}`);
  const faulty = links
    .filter(({ state }) => state !== 'connected')
    .map(({ ends, state }) => `link ${ends.join('–')} ${state}`);
  return [...texts, ...faulty].join(', ');
}

/** A shaded area around the nodes of one region. */
function RegionArea({
  position,
  points,
}: {
  readonly position: number;
  readonly points: readonly Point[];
}): JSX.Element {
  return (
    <path class={`region term-${termTone(position)}`} d={`M${points.map(({ x, y }) => `${x} ${y}`).join('L')}Z`} />
  );
}

/** At most one label for each link. Those of faults get their room first. */
function LinkLabels({ dashboard, places }: Pick<LinkLinesProps, 'places'> & Pick<RingProps, 'dashboard'>): JSX.Element {
  const nodes = dashboard.nodes.map((node) => ({
    x: 0,
    y: 0,
    ...places.get(node.id),
    role: captionOf(dashboard, node),
  }));
  const links = dashboard.links.flatMap(({ ends, directions }) => {
    const [start, end] = ends.map((id) => places.get(id));
    const text = linkLabel(directions);
    if (start === undefined || end === undefined) return [];
    return [{ name: ends.join('-'), text, line: { start, end }, isFault: directions.some(isFaulty) }];
  });
  const wanted = links.filter(({ text }) => text !== '');
  const lines = links.map(({ line }) => line);
  wanted.sort((one, other) => Number(other.isFault) - Number(one.isFault));
  return (
    <>
      {placeLabels(wanted, nodes, lines).map(({ name, text, x, y, isFault }) => (
        <text key={name} class={`link-label ${isFault ? 'fault' : ''}`} x={x} y={y + 4}>
          {text}
        </text>
      ))}
    </>
  );
}

interface LinkLinesProps {
  readonly link: DashboardLink;
  readonly places: ReadonlyMap<number, Point>;
  readonly selection: Selection | null;
  readonly onSelect: (selection: Selection) => void;
}

function LinkLines({ link, places, selection, onSelect }: LinkLinesProps): JSX.Element {
  const [a, b] = link.ends;
  const directions = [
    { from: a, to: b },
    { from: b, to: a },
  ];
  return (
    <>
      {directions.map(({ from, to }) => {
        const start = places.get(from);
        const end = places.get(to);
        if (start === undefined || end === undefined) return null;
        return (
          <DirectionLine
            key={from}
            line={directionLine(start, end)}
            report={link.directions.find((direction) => direction.from === from)}
            isDown={link.state !== 'connected'}
            isSelected={selection?.from === from && selection.to === to}
            onPick={() => onSelect({ from, to })}
          />
        );
      })}
    </>
  );
}

interface DirectionLineProps {
  readonly line: Line;
  readonly report: DirectionReport | undefined;
  readonly isDown: boolean;
  readonly isSelected: boolean;
  readonly onPick: () => void;
}

function DirectionLine({ line, report, isDown, isSelected, onPick }: DirectionLineProps): JSX.Element {
  const isCut = report?.cut === true;
  const middle = pointOn(line, 0.36);
  const ends = { x1: line.start.x, y1: line.start.y, x2: line.end.x, y2: line.end.y };
  const kind = isCut ? 'cut' : isDown ? 'down' : report !== undefined && isFaulty(report) ? 'faulty' : '';
  return (
    <g class={`direction ${kind} ${isSelected ? 'selected' : ''}`}>
      <line {...ends} class="wire" />
      <line {...ends} class="wire-target" onClick={onPick} />
      {isCut && <path class="cross" d={cross(middle)} />}
    </g>
  );
}

function cross({ x, y }: Point): string {
  return `M${x - 5} ${y - 5}l10 10m0-10l-10 10`;
}

interface NodeMarkProps {
  readonly node: DashboardNode;
  readonly place: Point;
  readonly dashboard: DashboardState;
  /** The node's network partition group. Null if all nodes are in one. */
  readonly group: string | null;
}

function NodeMark({ node, place: { x, y }, dashboard, group }: NodeMarkProps): JSX.Element {
  const { nodeRadius } = RING;
  const leads = node.id === dashboard.leader;
  const diverged = hasDiverged(dashboard, node.id) ? 'diverged' : '';
  const kind = node.role === 'stopped' ? 'stopped' : node.paused ? 'paused' : '';
  return (
    <g class={`mark-node term-${termTone(node.term)} ${kind} ${diverged} ${leads ? 'leads' : ''}`}>
      {leads && <circle cx={x} cy={y} r={nodeRadius + 4} class="halo" />}
      <circle cx={x} cy={y} r={nodeRadius} class="disc" />
      <text x={x} y={y + 1} class="mark-id">
        {node.id}
      </text>
      <text x={x} y={y + 15} class="mark-term">
        t{node.term}
      </text>
      <text x={x} y={rolePlace({ x, y }).y + 4} class="mark-role">
        {captionOf(dashboard, node)}
      </text>
      {group !== null && (
        <text x={x + nodeRadius - 2} y={y - nodeRadius + 6} class="mark-group">
          {group}
        </text>
      )}
    </g>
  );
}
