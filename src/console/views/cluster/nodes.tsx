/** One row per Raft node: its role, its position in the log, and its actions. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { post, remove } from '../../api.js';
import type { DashboardNode, DashboardState } from '../../../service/live/dashboard-state.js';
import { logWindow, type LogWindow } from '../../state/log-window.js';
import { leavesNoMajority, roleText, termTone } from '../../state/node-text.js';
import { whole } from '../../state/numbers.js';
import { ActionButton } from '../../components/action-button.js';
import { ConfirmedButton } from '../../components/confirmed-button.js';
import { useAction, type Action } from '../../components/action.js';
import { LogEntries } from './log-entries.js';
import { LogStrip } from './log-strip.js';
import { Panel } from '../../components/panel.js';
import { Dialog, DialogButton } from '../../components/dialog.js';
import { SelectField } from '../../components/fields.js';
import { regionsOf } from '../../state/regions.js';
import { ActionNotes } from '../../components/action-notes.js';

const MAJORITY = 'a majority of the nodes to commit the change';

export function Nodes({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const action = useAction();
  const window = logWindow(dashboard.nodes);
  const scale = `entries ${whole(window.from + 1)} to ${whole(window.to)}`;
  const aside = (
    <div class="actions">
      <span class="note">{scale}</span>
      {!dashboard.readOnly && <AddNode dashboard={dashboard} action={action} />}
    </div>
  );
  return (
    <Panel title="Nodes" aside={aside}>
      <ul class="nodes">
        {dashboard.nodes.map((node) => (
          <NodeRow key={node.id} node={node} dashboard={dashboard} window={window} action={action} />
        ))}
      </ul>
      <ActionNotes attempts={action.attempts} />
      <LogEntries />
    </Panel>
  );
}

/** Asks for the region if the cluster has some. */
function AddNode({ dashboard, action }: Pick<NodeRowProps, 'dashboard' | 'action'>): JSX.Element {
  const [regionOf, setRegionOf] = useState('');
  const add = (): Promise<void> => post('/v1/nodes', regionOf === '' ? {} : { regionOf: Number(regionOf) });
  const regions = regionsOf(dashboard).map((ids) => [String(ids[0]), `with node ${ids.join(', ')}`] as const);
  if (regions.length === 0)
    return <ActionButton text="Add a node" label="Add a node" waitsFor={MAJORITY} action={action} request={add} />;
  return (
    <DialogButton
      text="Add a node"
      dialog={(onClose) => (
        <Dialog title="Add a node" verb="Add" waitsFor={MAJORITY} onSubmit={add} onClose={onClose}>
          <SelectField name="Region" choices={[['', 'a new one'], ...regions]} value={regionOf} onValue={setRegionOf} />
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
}

function NodeRow({ node, dashboard, window, action }: NodeRowProps): JSX.Element {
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
        </span>
      </div>
      <LogStrip node={node} window={window} />
      {!dashboard.readOnly && <NodeActions node={node} dashboard={dashboard} action={action} />}
    </li>
  );
}

function NodeActions({ node, dashboard, action }: Omit<NodeRowProps, 'window'>): JSX.Element {
  const { id, role, paused } = node;
  const button = (text: string, verb = text.toLowerCase()): JSX.Element => (
    <ActionButton
      key={verb}
      text={text}
      label={verb === 'transfer' ? `Make node ${id} the leader` : `${text} node ${id}`}
      isDanger={verb === 'kill'}
      isDisabled={verb === 'transfer' && (id === dashboard.leader || paused)}
      waitsFor={`node ${id}`}
      action={action}
      request={() => post(`/v1/nodes/${id}/${verb}`)}
    />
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
      <div class="actions">
        {button('Restart')}
        {removal}
      </div>
    );
  }
  return (
    <div class="actions">
      {leavesNoMajority(dashboard, id) ? (
        <ConfirmedButton
          key="kill"
          verb="Kill"
          object={`node ${id}`}
          risk="The cluster loses its majority without this node."
          onConfirm={() => post(`/v1/nodes/${id}/kill`)}
        />
      ) : (
        button('Kill')
      )}
      {button(paused ? 'Resume' : 'Pause')}
      {button('Make leader', 'transfer')}
      {removal}
    </div>
  );
}
