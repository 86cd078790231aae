/**
 * Every direction of every link as a table of senders and receivers, and what can be done to the one that is picked.
 */
import type { JSX } from 'preact';
import { post } from '../../api.ts';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import { faultText } from '../../../cluster/faults/link-fault-text.ts';
import { conditionsOf, isFaulty, type Selection } from '../../state/link-text.ts';
import { compact } from '../../state/numbers.ts';
import { directionKey, type DirectionTraffic } from '../../state/traffic.ts';
import { useAction } from '../../components/action.ts';
import { LinkEditor } from './link-editor.tsx';
import { Panel } from '../../components/panel.tsx';
import { ActionButton } from '../../components/action-button.tsx';
import { ActionNotes } from '../../components/action-notes.tsx';

interface LinksProps {
  readonly dashboard: DashboardState;
  readonly traffic: ReadonlyMap<string, DirectionTraffic>;
  readonly selection: Selection | null;
  readonly onSelect: (selection: Selection | null) => void;
}

export function Links({ dashboard, traffic, selection, onSelect }: LinksProps): JSX.Element {
  const action = useAction();
  const ids = dashboard.nodes.map(({ id }) => id);
  const heal = !dashboard.readOnly && (
    <ActionButton text="Heal all links" label="Heal all links" action={action} request={() => post('/v1/heal')} />
  );
  return (
    <Panel title="Links" aside={heal}>
      <div class="scroll">
        <table class={ids.length > 6 ? 'matrix dense' : 'matrix'}>
          <caption class="hidden">Messages per second from the node of the row to the node of the column</caption>
          <thead>
            <tr>
              <td class="note">from&nbsp;↓ to&nbsp;→</td>
              {ids.map((id) => (
                <th key={id} scope="col">
                  {id}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {ids.map((from) => (
              <tr key={from}>
                <th scope="row">{from}</th>
                {ids.map((to) => (
                  <td key={to}>
                    {from !== to && (
                      <Cell
                        direction={{ from, to }}
                        dashboard={dashboard}
                        traffic={traffic.get(directionKey(from, to))}
                        selected={selection?.from === from && selection.to === to}
                        onSelect={onSelect}
                      />
                    )}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <ActionNotes attempts={action.attempts} />
      {selection === null ? (
        <p class="note">Select a direction for details{dashboard.readOnly ? '' : ', or to cut it or add faults'}.</p>
      ) : (
        <LinkEditor
          key={directionKey(selection.from, selection.to)}
          selection={selection}
          dashboard={dashboard}
          traffic={traffic.get(directionKey(selection.from, selection.to))}
          onClose={() => onSelect(null)}
        />
      )}
    </Panel>
  );
}

interface CellProps {
  readonly direction: Selection;
  readonly dashboard: DashboardState;
  readonly traffic: DirectionTraffic | undefined;
  readonly selected: boolean;
  readonly onSelect: (selection: Selection | null) => void;
}

function Cell({ direction, dashboard, traffic, selected, onSelect }: CellProps): JSX.Element {
  const { from, to } = direction;
  const state = stateOf(direction, dashboard, traffic);
  const rate = compact(traffic?.deliveredPerSecond ?? 0);
  const condition = state.text === '' ? 'connected' : state.text;
  return (
    <button
      type="button"
      class={`cell ${state.kind}`}
      title={condition}
      aria-pressed={selected}
      aria-label={`From node ${from} to node ${to}: ${condition}, ${rate} messages per second`}
      onClick={() => onSelect(selected ? null : direction)}
    >
      <span>{rate}/s</span>
      <span class="cell-state">{state.text}</span>
    </button>
  );
}

/** Describes a direction's faults and its delay, or returns '' if it has neither. */
function stateOf(
  { from, to }: Selection,
  { links }: DashboardState,
  traffic: DirectionTraffic | undefined,
): { kind: '' | 'cut' | 'down' | 'faulty'; text: string } {
  if (traffic?.report.cut === true)
    return { kind: 'cut', text: ['✕ cut', faultText(traffic.report.faults)].filter(Boolean).join(', ') };
  const link = links.find(({ ends }) => ends.includes(from) && ends.includes(to));
  if (link?.state === 'connecting') return { kind: 'down', text: 'down' };
  if (traffic === undefined) return { kind: '', text: '' };
  return { kind: isFaulty(traffic.report) ? 'faulty' : '', text: faultText(conditionsOf(traffic.report)) };
}
