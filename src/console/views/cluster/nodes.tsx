/** One row per Raft node: its role, its position in the log, and its actions. */
import type { JSX, RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { post, remove } from '../../api.ts';
import type { DashboardNode, DashboardState } from '../../../service/live/dashboard-state.ts';
import { logWindow, type LogWindow } from '../../state/log-window.ts';
import {
  canBecomeLeader,
  hasDiverged,
  riskOfStopping,
  roleText,
  termTone,
  transferNote,
  type Transfer,
} from '../../state/node-text.ts';
import { whole } from '../../state/numbers.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { ConfirmedButton } from '../../components/confirmed-button.tsx';
import { useAction, type Action } from '../../components/action.ts';
import { LogEntries } from './log-entries.tsx';
import { LogStrip } from './log-strip.tsx';
import { Panel } from '../../components/panel.tsx';
import { Dialog, DialogButton } from '../../components/dialog.tsx';
import { SelectField } from '../../components/fields.tsx';
import { regionsToJoin } from '../../state/regions.ts';
import { ActionNotes } from '../../components/action-notes.tsx';

const MAJORITY = 'a majority of the nodes to commit the change';

export function Nodes({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const action = useAction();
  const [transfer, setTransfer] = useState<Transfer | null>(null);
  const note = transfer === null ? null : transferNote(dashboard, transfer);
  const window = logWindow(dashboard.nodes);
  const scale = `entries ${whole(window.from + 1)} to ${whole(window.to)}`;
  const aside = (
    <div class="actions">
      <span class="note">{scale}</span>
      {!dashboard.readOnly && <StopAll dashboard={dashboard} />}
      {!dashboard.readOnly && <AddNode dashboard={dashboard} action={action} />}
    </div>
  );
  return (
    <Panel title="Nodes" aside={aside}>
      <ul class="nodes">
        {dashboard.nodes.map((node) => (
          <NodeRow
            key={node.id}
            node={node}
            dashboard={dashboard}
            window={window}
            action={action}
            onTransfer={setTransfer}
          />
        ))}
      </ul>
      {note !== null && (
        <p class="banner" role="status">
          {note}
        </p>
      )}
      <ActionNotes attempts={action.attempts} />
      <LogEntries />
    </Panel>
  );
}

/** The advice on a divergence asks for this. Unlike a kill, a clean stop saves the acknowledged state. */
function StopAll({ dashboard: { nodes, soundNodes } }: Pick<NodeRowProps, 'dashboard'>): JSX.Element | null {
  const running = nodes.filter(({ role }) => role !== 'stopped');
  if (soundNodes === undefined || running.length === 0) return null;
  const stopAll = async (): Promise<void> => {
    for (const { id } of running.filter(({ paused }) => paused)) await post(`/v1/nodes/${id}/resume`);
    await Promise.all(running.map(({ id }) => post(`/v1/nodes/${id}/stop`)));
  };
  const risk =
    'No call is served until you restart the nodes. A sound node first saves its state, from which all of them then continue.';
  return <ConfirmedButton verb="Stop all" object="nodes" risk={risk} waitsFor="the nodes" onConfirm={stopAll} />;
}

/** Asks for the region if the cluster has some. */
function AddNode({ dashboard, action }: Pick<NodeRowProps, 'dashboard' | 'action'>): JSX.Element {
  const [chosen, setChosen] = useState<string | null>(null);
  const regions = regionsToJoin(dashboard).map((ids) => [String(ids[0]), `with node ${ids.join(', ')}`] as const);
  const regionOf = chosen ?? (regions.length === 1 ? (regions[0]?.[0] ?? '') : '');
  const add = (): Promise<void> => post('/v1/nodes', regionOf === '' ? {} : { regionOf: Number(regionOf) });
  if (regions.length === 0)
    return <ActionButton text="Add a node" label="Add a node" waitsFor={MAJORITY} action={action} request={add} />;
  return (
    <DialogButton
      text="Add a node"
      dialog={(onClose) => (
        <Dialog title="Add a node" verb="Add" waitsFor={MAJORITY} onSubmit={add} onClose={onClose}>
          <SelectField name="Region" choices={[['', 'a new one'], ...regions]} value={regionOf} onValue={setChosen} />
          <p class="note">
            The node stays in this region until the cluster stops. For the next start, list its id in{' '}
            <code>--regions</code> or in the option <code>regions</code>.
          </p>
        </Dialog>
      )}
    />
  );
}

interface NodeRowProps {
  readonly node: DashboardNode;
  readonly dashboard: DashboardState;
  readonly window: LogWindow;
  readonly action: Action;
  readonly onTransfer: (transfer: Transfer | null) => void;
}

function NodeRow({ node, dashboard, window, ...controls }: NodeRowProps): JSX.Element {
  const { id, term, role } = node;
  const leads = id === dashboard.leader;
  return (
    <li class={role === 'stopped' ? 'node stopped' : 'node'} aria-label={`Node ${id}`}>
      <div class="node-name">
        <span class={`node-id term-${termTone(term)}`}>{id}</span>
        <span>
          <strong class={leads ? 'leads' : ''}>{roleText(node)}</strong>
          <br />
          <span class="note">
            term {term}
            {role !== 'stopped' && !node.voter ? ', no vote' : ''}
            {dashboard.preferredLeaders.includes(id) && <span class="preferred">preferred leader</span>}
          </span>
          {hasDiverged(dashboard, id) && <strong class="diverged bad">! diverged</strong>}
        </span>
      </div>
      <LogStrip node={node} window={window} />
      {!dashboard.readOnly && <NodeActions node={node} dashboard={dashboard} {...controls} />}
    </li>
  );
}

/** An action replaces its button, such as Pause by Resume, which would drop the focus. */
function useKeptFocus(): RefObject<HTMLDivElement | null> {
  const box = useRef<HTMLDivElement>(null);
  const position = [...(box.current?.querySelectorAll(':scope > button') ?? [])].findIndex(
    (button) => button === document.activeElement || button.nextElementSibling?.matches('dialog:focus-within'),
  );
  useLayoutEffect(() => {
    if (position !== -1 && document.activeElement === document.body)
      box.current?.querySelectorAll<HTMLElement>(':scope > button')[position]?.focus();
  });
  return box;
}

function NodeActions({ node, dashboard, action, onTransfer }: Omit<NodeRowProps, 'window'>): JSX.Element {
  const { id, role, paused } = node;
  const box = useKeptFocus();
  const request = (verb: string): Promise<void> => post(`/v1/nodes/${id}/${verb}`);
  const transfer = (): Promise<void> => {
    onTransfer({ to: id, term: dashboard.term, startedAt: dashboard.startedAt });
    return request('transfer').catch((error: unknown) => {
      onTransfer(null);
      throw error;
    });
  };
  const button = (text: string, verb = text.toLowerCase()): JSX.Element => (
    <ActionButton
      key={verb}
      text={text}
      label={verb === 'transfer' ? `Make node ${id} the leader` : `${text} node ${id}`}
      isDanger={verb === 'kill'}
      isDisabled={verb === 'transfer' && !canBecomeLeader(dashboard, node)}
      waitsFor={`node ${id}`}
      action={action}
      request={verb === 'transfer' ? transfer : () => request(verb)}
    />
  );
  const risk = riskOfStopping(dashboard, id);
  const stopButton = (text: 'Kill' | 'Pause'): JSX.Element =>
    risk !== null ? (
      <ConfirmedButton
        key={text}
        verb={text}
        object={`node ${id}`}
        risk={risk}
        onConfirm={() => request(text.toLowerCase())}
      />
    ) : (
      button(text)
    );
  // Without keys, an open dialog would pass from Remove to Kill when the latter begins to ask.
  const removal = dashboard.nodes.length > 1 && (
    <ConfirmedButton
      key="remove"
      verb="Remove"
      object={`node ${id}`}
      risk="The node leaves the cluster for good, and its data is deleted."
      waitsFor={MAJORITY}
      onConfirm={() => remove(`/v1/nodes/${id}`)}
    />
  );
  if (role === 'stopped') {
    return (
      <div class="actions" ref={box}>
        {button('Restart')}
        {removal}
      </div>
    );
  }
  return (
    <div class="actions" ref={box}>
      {stopButton('Kill')}
      {paused ? button('Resume') : stopButton('Pause')}
      {button('Make leader', 'transfer')}
      {removal}
    </div>
  );
}
