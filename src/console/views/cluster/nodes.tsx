/** One row per Raft node: its role, its position in the log, and its actions. */
import type { JSX } from 'preact';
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
import { FailureNote, Panel } from '../../components/panel.js';

export function Nodes({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const action = useAction();
  const window = logWindow(dashboard.nodes);
  const scale = `entries ${whole(window.from + 1)} to ${whole(window.to)}`;
  const aside = (
    <div class="actions">
      <span class="note">{scale}</span>
      {!dashboard.readOnly && (
        <ActionButton text="Add a node" label="Add a node" action={action} request={() => post('/v1/nodes')} />
      )}
    </div>
  );
  return (
    <Panel title="Nodes" aside={aside}>
      <ul class="nodes">
        {dashboard.nodes.map((node) => (
          <NodeRow key={node.id} node={node} dashboard={dashboard} window={window} action={action} />
        ))}
      </ul>
      <FailureNote failure={action.failure} onDismiss={action.dismiss} />
      <LogEntries />
    </Panel>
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
  const ask = (verb: string) => (): void => {
    void action.run(`${verb} ${id}`, () => post(`/v1/nodes/${id}/${verb}`));
  };
  const isBusy = (verb: string): boolean => action.busy === `${verb} ${id}`;
  const removal = dashboard.nodes.length > 1 && (
    <ConfirmedButton
      verb="Remove"
      object={`node ${id}`}
      risk="The node leaves the cluster for good, and its data is deleted."
      onConfirm={() => remove(`/v1/nodes/${id}`)}
    />
  );
  if (role === 'stopped') {
    return (
      <div class="actions">
        <button type="button" onClick={ask('restart')} aria-busy={isBusy('restart')} aria-label={`Restart node ${id}`}>
          Restart
        </button>
        {removal}
      </div>
    );
  }
  return (
    <div class="actions">
      {leavesNoMajority(dashboard.nodes, id) ? (
        <ConfirmedButton
          verb="Kill"
          object={`node ${id}`}
          risk="The cluster loses its majority without this node."
          onConfirm={() => post(`/v1/nodes/${id}/kill`)}
        />
      ) : (
        <button
          type="button"
          class="danger"
          onClick={ask('kill')}
          aria-busy={isBusy('kill')}
          aria-label={`Kill node ${id}`}
        >
          Kill
        </button>
      )}
      {paused ? (
        <button type="button" onClick={ask('resume')} aria-busy={isBusy('resume')} aria-label={`Resume node ${id}`}>
          Resume
        </button>
      ) : (
        <button type="button" onClick={ask('pause')} aria-busy={isBusy('pause')} aria-label={`Pause node ${id}`}>
          Pause
        </button>
      )}
      <button
        type="button"
        onClick={ask('transfer')}
        disabled={id === dashboard.leader || paused}
        aria-busy={isBusy('transfer')}
        aria-label={`Make node ${id} the leader`}
      >
        Make leader
      </button>
      {removal}
    </div>
  );
}
